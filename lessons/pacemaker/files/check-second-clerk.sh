#!/bin/bash
# Reports when the second clerk was last refused the lock, provided that it is a separate NFS client.
version() { awk -v on="/mnt/$1" '$2 == on { print $4 }' /proc/mounts | grep -o 'vers=[0-9.]*'; }
[ -n "$(version second)" ] || { echo "No NFS share is mounted on /mnt/second."; exit 1; }
[ "$(version share)" != "$(version second)" ] || { echo "Both mounts have $(version second): to the server they are one client."; exit 1; }
[ "$(systemctl is-active clerk@second)" = active ] || { echo "No clerk is running on /mnt/second."; exit 1; }
when() { tail -n 1 "/run/clerk/$1" 2> /dev/null | cut -d . -f 1; }
had=$(when second.lock) first=$(when share.lock)
if [ -n "$had" ] && [ "$had" -ge "${first:-0}" ]; then
    [ "$(systemctl is-active clerk@share)" = active ] && meanwhile=", while the first was running"
    echo "The second clerk got the lock at $(date --date="@$had" +%T)$meanwhile."
    exit 1
fi
echo "The second clerk was refused $(($(date +%s) - $(when second.refused))) s ago."
