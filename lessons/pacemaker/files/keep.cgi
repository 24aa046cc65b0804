#!/bin/bash
# Responds once the record is on disk. With DRBD protocol C, that means both disks.
printf 'Content-Type: text/plain\n\n'
[[ $QUERY_STRING =~ ^[0-9]+$ ]] || exit 0
echo "$QUERY_STRING" >> /srv/data/records/all.txt &&
    sync /srv/data/records/all.txt && echo "kept $QUERY_STRING"
