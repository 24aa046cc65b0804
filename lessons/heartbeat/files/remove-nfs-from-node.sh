#!/bin/bash
# Removes a node's NFS mount and NFS server, and keeps the virtual IP address.
if ! grep -q drbddisk /etc/ha.d/haresources; then
  echo 'node1 IPaddr2::{{vip}}/{{prefix}}/{{device}}' > /etc/ha.d/haresources
fi
if grep -q ' /srv/web nfs' /proc/mounts; then umount --force --lazy /srv/web; fi
rm -f /etc/exports.d/halab.exports
systemctl disable --quiet --now nfs-server
