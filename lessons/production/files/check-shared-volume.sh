#!/bin/bash
# Checks that the volume $1 (VG/LV) is on the multipath device $2, and is active with a shared lock.
volume=$1 disk=$2
fail() { echo "$1"; exit 1; }
[ -b /dev/$volume ] || fail "$volume is not active."
lsblk --inverse --raw --output NAME /dev/$volume | grep -qx $disk || fail "$volume is not on /dev/mapper/$disk."
[ -d /sys/kernel/dlm/lvm_${volume%/*} ] || fail "This node is in no lockspace for the volume group."
device=$(readlink -f /dev/$volume)
uuid=$(< /sys/block/${device##*/}/dm/uuid)
locks=$(lvmlockctl --info 2>&1)
[[ ${locks//-/} == *"LK LV sh ${uuid: -32}"* ]] || fail "lvmlockd holds no shared lock for $volume."
echo "$volume is active with a shared lock."
