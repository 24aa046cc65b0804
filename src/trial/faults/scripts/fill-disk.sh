#!/bin/bash
# Fills the root filesystem, including the blocks reserved for root. It has no inputs.
free=$(( $(stat -f -c '%f * %S' /) ))
# fallocate may refuse the full amount, so leave some MiB and let dd fill the rest.
for spare in 0 4 16 64; do
  fallocate -l $(( free - spare * 1048576 )) /var/halab-fault-fill && break
done
dd if=/dev/zero of=/var/halab-fault-rest bs=64k 2>/dev/null || true
[ -s /var/halab-fault-fill ]
