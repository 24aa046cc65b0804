#!/bin/bash
# Checks that the book has every number that the server acknowledged to the first clerk.
notes=$(cat /run/clerk/share.acknowledged) || { echo "No number was acknowledged."; exit 1; }
# Read from the server, not from the local page cache.
book=$(timeout 3 dd if=/mnt/second/book iflag=direct bs=64k status=none) || { echo "The book cannot be read."; exit 1; }
missing=$(comm -23 <(sed 's/.* /share /' <<< "$notes" | sort) <(sort <<< "$book") | head -n 5 | xargs)
[ -z "$missing" ] || { echo "Numbers are missing: $missing."; exit 1; }
awk '{ wait = $1 - last; if (NR > 1 && wait > most) most = wait; last = $1 }
    END { printf "No numbers are missing. The longest wait for a write was %.1f s.\n", most }' <<< "$notes"
