#!/bin/bash
# Checks that the LUN no longer has the key that this node registered since its boot.
key=$(awk 'END { print $2 }' /run/cluster/mpath.devices 2> /dev/null)
[ -n "$key" ] || { echo "node3 has not been unfenced since it booted."; exit 1; }
keys=$(sg_persist --no-inquiry --read-keys /dev/mapper/reserved) || exit 1
! grep -qix " *0x$key" <<< "$keys" || { echo "The key 0x$key is still registered."; exit 1; }
echo "The key 0x$key is no longer registered."
