#!/bin/sh
# get-history.sh FILE TARGET: downloads a history file from the first of Core's peers that has it.
# Core verifies what it downloads against the ledger that its quorum agreed on.
hosts=$(busybox wget -qO- http://127.0.0.1:11626/peers | sed -n 's/.*"address" : "\(.*\):[0-9]*".*/\1/p')
for host in $hosts; do
  timeout 300 busybox wget -qO "$2" "http://$host:1570/$1" && exit
done
exit 1
