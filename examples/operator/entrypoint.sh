#!/bin/sh
# Completes the operator's configuration, and runs Core. The operator passes the seed and the passphrase as variables,
# which Core does not read. Its file holds the text of validatorConfig.quorumSet, followed by CATCHUP_ settings.
set -eu
: "${STELLAR_CORE_SEED:?is not in the Secret that validatorConfig.seedSecretSource names}"
given=/config/stellar-core.cfg
if ! grep -Eq '^ *\[(QUORUM_SET|\[VALIDATORS)' $given; then
  echo "validatorConfig.quorumSet of this StellarNode needs [QUORUM_SET] or [[VALIDATORS]]" | tee /dev/termination-log
  exit 1
fi
cd /opt/stellar/data

# Without an archive in that text, the validator publishes its own history and reads that of its peers.
history=
grep -Eq '^ *(\[HISTORY\.|HISTORY *=)' $given || history='
[HISTORY.own]
get="cp history/{0} {1}"
put="cp {0} history/{1}"
mkdir="mkdir -p history/{0}"
[HISTORY.peers]
get="/get-history.sh {0} {1}"'

# Standard input keeps the seed off the volume. The CATCHUP_ settings move up, out of the last table.
exec_core() {
  exec stellar-core --conf stdin --console "$@" <<END
NETWORK_PASSPHRASE="$NETWORK_PASSPHRASE"
NODE_SEED="$STELLAR_CORE_SEED"
NODE_IS_VALIDATOR=true
DATABASE="sqlite3://stellar.db"
LOG_FILE_PATH=""
$(grep '^CATCHUP_' $given)
$(grep -v '^CATCHUP_' $given)
$history
END
}

[ -f stellar.db ] || (exec_core new-db)
if [ -n "$history" ]; then
  [ -f history/.well-known/stellar-history.json ] || (exec_core new-hist own)
  busybox httpd -p 1570 -h history
fi
exec_core run
