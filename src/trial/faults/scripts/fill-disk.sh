#!/bin/bash
# Fills a file system, including the blocks reserved for root.
#
# Input:
#   path  a directory on the file system
: "${path:?}"

cd -- "$path" || exit
free=$(( $(stat -f -c '%f * %S' .) ))
# fallocate may refuse the full amount, so leave some MiB and let dd fill the rest.
for spare in 0 4 16 64; do
  fallocate -l $(( free - spare * 1048576 )) halab-fault-fill && break
done
dd if=/dev/zero of=halab-fault-rest bs=64k 2>/dev/null || true
[ -s halab-fault-fill ] && sync halab-fault-fill
