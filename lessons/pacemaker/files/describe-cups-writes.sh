#!/bin/bash
# Prints the two settings that decide when cups.service writes a job to disk.
line=$(systemctl show --property ExecStart --value cups.service)
option() { sed -n "s/.*argv\[\]=[^;]* -$1 *\([^ ;]*\).*/\1/p" <<< "$line"; }
files=$(option s); conf=$(option c)
[ -f "$files" ] && [ -f "$conf" ] || { echo "There is no ${conf:-configuration on the disk} here."; exit 1; }
delay=$(sed -n 's/^ *DirtyCleanInterval  *//p' "$conf" | tail -n 1)
sync=$(sed -n 's/^ *SyncOnClose  *//p' "$files" | tail -n 1)
echo "DirtyCleanInterval ${delay:-is not set: 30}, SyncOnClose ${sync:-is not set: No}"
