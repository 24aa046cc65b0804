#!/bin/bash
# Checks that the PROGRAM in mdadm.conf writes a test event to /var/log/raid-events.
read -r _ program _ < <(grep -hsi '^PROGRAM' /etc/mdadm/mdadm.conf /etc/mdadm/mdadm.conf.d/*.conf)
[[ -f $program && -x $program ]] || { echo "mdadm.conf names no executable program."; exit 1; }
# The program gets an empty /var/log of its own, so the real log stays as it is.
unshare --mount bash -s "$program" <<'SCRIPT'
mount -n -t tmpfs tmpfs /var/log || exit 1
"$1" TestMessage /dev/md/san < /dev/null
grep -qs TestMessage /var/log/raid-events || { echo "$1 did not write the event's name to that file."; exit 1; }
echo "$1 wrote a test event to that file."
SCRIPT
