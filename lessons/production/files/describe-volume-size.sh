#!/bin/bash
# Prints the size of the logical volume $1 (VG/LV) on this node.
[ -b "/dev/$1" ] || { echo "$1 is not active."; exit 1; }
echo "$1 has $(($(lsblk --noheadings --nodeps --bytes --output SIZE "/dev/$1") >> 20)) MiB."
