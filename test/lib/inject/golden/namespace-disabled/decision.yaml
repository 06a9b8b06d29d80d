action: skip
reason: namespace-not-enabled
detail: label peer-discovery.stellar.org/injection on namespace validators is "disabled"
warnings: []
