#!/bin/bash
# Succeeds if the file of kind $1 (netdev or network) for the device $2 sets the key $3 to the
# pattern $4.
if [ "$1" = netdev ]; then
    file=$(grep -lsE "^\s*Name\s*=\s*$2\s*$" /etc/systemd/network/*.netdev | head -n 1)
else
    file=$(sed -n 's/^NETWORK_FILE=//p' "/run/systemd/netif/links/$(< "/sys/class/net/$2/ifindex")")
fi 2> /dev/null
[[ $file == /etc/* && -f $file ]] && grep -qsE "^\s*$3\s*=\s*$4" "$file" "$file".d/*.conf
