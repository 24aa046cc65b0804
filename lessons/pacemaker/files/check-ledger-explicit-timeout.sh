#!/bin/bash
# Checks that the files of ledger.service set a stop timeout, and that systemd has loaded it.
span=$(systemctl cat ledger.service 2> /dev/null | awk -F = '
    /^[ \t]*\[/ { in_service = /\[Service\]/ }
    in_service && /^[ \t]*Timeout(Stop)?Sec[ \t]*=/ { span = $2 }
    END { print span }')
[ -n "$span" ] || { echo "No [Service] section of ledger.service sets TimeoutStopSec here."; exit 1; }
configured=$(systemd-analyze timespan "$span" 2> /dev/null | sed -n 's/^ *Human: //p')
[ -n "$configured" ] || { echo "systemd cannot read \"$span\" as a duration."; exit 1; }
loaded=$(systemctl show ledger.service --property TimeoutStopUSec --value)
[ "$configured" = "$loaded" ] ||
    { echo "The unit sets $configured, but systemd still uses $loaded. Run systemctl daemon-reload."; exit 1; }
echo "The unit sets a stop timeout of $loaded."
