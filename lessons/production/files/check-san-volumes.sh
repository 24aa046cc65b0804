#!/bin/bash
# Checks the size and the location of the cluster's three volumes.
fail() { echo "$1"; exit 1; }
for wanted in sbd:8 data:700 reserved:16; do
    volume=/dev/san/${wanted%:*}
    device=$(readlink -e "$volume") || fail "$volume is missing or inactive."
    cd "/sys/block/${device##*/}" || exit 1
    size=$(($(< size) / 2048))
    ((size >= ${wanted#*:})) || fail "$volume has only $size MiB."
    for below in slaves/*; do
        [ "/dev/${below#*/}" -ef /dev/md/san ] || fail "$volume is not directly on /dev/md/san."
    done
done
echo "All three volumes are active."
