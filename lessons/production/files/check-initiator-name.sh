#!/bin/bash
# Checks that the file and all sessions have this node's initiator name.
name=iqn.2026-11.test.halab:$HOSTNAME
grep -qx "\s*InitiatorName=$name\s*" /etc/iscsi/initiatorname.iscsi ||
    { echo "initiatorname.iscsi does not set $name."; exit 1; }
shopt -s nullglob
for file in /sys/class/iscsi_session/*/initiatorname; do
    [ "$(< "$file")" = "$name" ] || { echo "A session still uses $(< "$file")."; exit 1; }
done
echo "$name"
