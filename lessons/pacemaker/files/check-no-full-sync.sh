#!/bin/bash
# Checks that DRBD has not read most of the backing device, as the source of a full sync does.
# The counter "dr" is in KiB, and starts again at 0 when r0 is brought up. The disk has 256 MiB.
read_kib=$(grep -soP -m 1 ' dr:\K\d+' /proc/drbd) || { echo "DRBD is not up here."; exit 1; }
if [ "$read_kib" -ge $((128 * 1024)) ]; then
    echo 'DRBD has copied this disk. To try again, run "sudo drbdadm down r0" on both nodes. Then repeat create-md and up on both nodes.'
    exit 1
fi
echo "DRBD has not copied this disk."
