#!/bin/bash
# Stops the clerks and removes their NFS mounts, even if the server is gone.
systemctl stop 'clerk@*'
for place in /mnt/share /mnt/second; do
    if grep -q " $place nfs" /proc/mounts; then umount --force --lazy $place; fi
done
