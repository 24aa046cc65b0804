#!/bin/bash
# Derives the same password on each node from Corosync's key, so that no secret crosses the network.
if [ ! -s ~postgres/.pgpass ]; then
    set -o pipefail
    key=$(sed -n 's/^\s*keyfile\s*:\s*//p' /etc/corosync/corosync.conf)
    hash=$(cat - "${key:-/etc/corosync/authkey}" <<< replicator | sha256sum)
    install -m 600 -o postgres -g postgres /dev/null ~postgres/.pgpass
    echo "*:*:*:replicator:${hash:0:32}" > ~postgres/.pgpass
fi
