action: inject
mode: container
warnings: []
