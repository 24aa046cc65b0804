#!/bin/bash
# Mounts the export on /mnt/$1 again with the options $2, and restarts the clerks in order.
set -e
systemctl stop clerk@second clerk@share
umount "/mnt/$1"
mount -t nfs -o "$2" "{{vname}}:/srv/data/share" "/mnt/$1"
systemctl start clerk@share
systemctl start clerk@second
