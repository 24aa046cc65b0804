#!/bin/bash
# Prints the RAID level of /dev/md/san, and counts its disks.
[ -b /dev/md/san ] || { echo "/dev/md/san does not exist."; exit 1; }
array=$(readlink -f /dev/md/san)
cd "/sys/block/${array##*/}/md" || exit 1
declare -A synced=() spare=()
# Count disks, because two partitions of one disk fail together.
for member in dev-vd*; do
    case $(< "$member/state") in
        *faulty*) ;;
        *in_sync*) synced[${member:4:3}]=1 ;;
        *spare*) spare[${member:4:3}]=1 ;;
    esac
done
for disk in "${!synced[@]}"; do unset "spare[$disk]"; done
echo "The $(< level) array has ${#synced[@]} disks in sync, $(< degraded) missing and ${#spare[@]} spare."
