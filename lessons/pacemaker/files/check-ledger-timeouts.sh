#!/bin/bash
# Checks that systemd's stop timeout lies between the ledger's shutdown time and Pacemaker's stop timeout.
seconds() {
    local micro
    micro=$(systemd-analyze timespan "$1" 2> /dev/null | sed -n 's/^ *[^ :]*s: \([0-9][0-9]*\)$/\1/p')
    echo $((${micro:-0} / 1000000))
}
span=$(systemctl show ledger.service --property TimeoutStopUSec --value)
[ "$span" != infinity ] || { echo "systemd waits for ever (TimeoutStopSec=infinity)."; exit 1; }
systemd=$(seconds "$span")
cluster=$(seconds "$(cibadmin --query --xpath "//primitive[@type='ledger']/operations/op[@name='stop']" | sed -n 's/.*timeout="\([^"]*\)".*/\1/p')")
echo "The ledger needs 40 s, systemd kills it after $systemd s, the cluster gives up after $cluster s."
[ $systemd -gt 45 ] && [ $((systemd + 15)) -le $cluster ]
