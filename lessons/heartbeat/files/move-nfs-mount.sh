#!/bin/bash
# Moves the NFS mount to the node $1, without telling Heartbeat.
if [ "$(uname -n)" != "$1" ]; then umount /srv/web; exit; fi
mkdir -p /srv/web
mount -t nfs -o soft,timeo=30,retrans=1 storage:/srv/export /srv/web
