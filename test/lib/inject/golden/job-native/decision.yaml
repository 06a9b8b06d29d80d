action: inject
mode: native
warnings: []
