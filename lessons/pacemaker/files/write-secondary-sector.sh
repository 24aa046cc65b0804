#!/bin/bash
# Writes the text $1 to the secondary's backing device, in a sector that ext4 has not used.
drbdadm role r0 | grep -q ^Secondary || exit 0
echo "$1" | dd of=/dev/vdb bs=512 seek=512000 count=1 conv=sync,fsync oflag=direct status=none
