action: skip
reason: not-a-validator
detail: label stellar.org/node-type is "Horizon", not "Validator"
warnings: []
