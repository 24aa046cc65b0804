#!/bin/bash
# Checks that sbd watches the multipath device, and feeds a hardware watchdog.
fail() { echo "$1"; exit 1; }
. /etc/default/sbd
[ "${SBD_DEVICE%;}" -ef /dev/mapper/sbd ] || fail "SBD_DEVICE is not the multipath device sbd."
[[ $SBD_DEVICE != /dev/dm-* ]] || fail "The name $SBD_DEVICE can change at a reboot."
read -r _ _ _ device _ < <(pgrep --list-full --full '^sbd: watcher: /.* slot: ')
[ "$device" -ef /dev/mapper/sbd ] || fail "No sbd process watches a slot on the device."
[[ $(sbd -d "$device" dump) =~ \(watchdog\)\ *:\ ([0-9]+) ]] || fail "sbd cannot read the header."
for watchdog in /sys/class/watchdog/*; do
    [[ -e $watchdog && $(< $watchdog/state) == active && $(< $watchdog/identity) != Software* ]] || continue
    echo "$(< $watchdog/identity) has a timeout of $(< $watchdog/timeout) s, and the disk asks for ${BASH_REMATCH[1]} s."
    exit $(($(< $watchdog/timeout) != BASH_REMATCH[1]))
done
fail "No hardware watchdog is active."
