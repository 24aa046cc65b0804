#!/bin/bash
# Checks that SBD_DELAY_START covers msgwait, and that the unit's start timeout covers both the
# delay and the wait for the disk. That wait is 120 s by default (sbd(8), option -s).
. /etc/default/sbd
[[ $(sbd -d /dev/mapper/sbd dump) =~ \(msgwait\)\ *:\ ([0-9]+) ]] || exit 1
echo "SBD_DELAY_START is ${SBD_DELAY_START:-not set}, and msgwait is ${BASH_REMATCH[1]} s."
case ${SBD_DELAY_START,,} in
    y | yes | true | on | 1) seconds=${BASH_REMATCH[1]} ;;
    *m | *min) seconds=$((${SBD_DELAY_START%m*} * 60)) ;;
    *) seconds=${SBD_DELAY_START//[^0-9]/} ;;
esac
((seconds >= BASH_REMATCH[1])) || exit 1
read -r _ limit < <(busctl get-property org.freedesktop.systemd1 /org/freedesktop/systemd1/unit/sbd_2eservice \
    org.freedesktop.systemd1.Service TimeoutStartUSec)
# bash reads the value for "infinity" as -1.
needed=$((seconds + 120))
((limit < 0 || limit >= needed * 10**6)) || {
    echo "TimeoutStartSec is $((limit / 10**6)) s, but the wait for the disk and the delay can take $needed s."
    exit 1
}
