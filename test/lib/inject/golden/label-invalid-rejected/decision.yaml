action: reject
reason: invalid-label
detail: peer-discovery.stellar.org/injection is "yes", and must be enabled or disabled
warnings: []
