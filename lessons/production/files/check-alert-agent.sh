#!/bin/bash
# Checks that hacluster can run the alert agent and write to its recipient.
fail() { echo "$1"; exit 1; }
log=/var/log/cluster-events.log
agent=$(cibadmin --query --scope configuration | xmllint --xpath "string(//alert[recipient/@value='$log']
    [not(select/*) or select/select_resources]
    [not(.//meta_attributes/nvpair[@name='enabled'][contains(' false no n off 0 ', concat(' ', @value, ' '))])]/@path)" -)
[ -n "$agent" ] || fail "No enabled alert sends resource events to $log."
as_hacluster() { setpriv --reuid=hacluster --regid=haclient --init-groups "$@"; }
as_hacluster test -s "$agent" -a -x "$agent" || fail "hacluster cannot run $agent."
as_hacluster test -w $log || fail "hacluster cannot write to $log."
echo "hacluster can run $agent and write to the file."
