action: skip
reason: not-a-validator
detail: label stellar.org/node-type is missing, not "Validator"
warnings: []
