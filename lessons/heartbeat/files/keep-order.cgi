#!/bin/bash
# Stores an order, and responds once it is on disk.
printf 'Content-Type: text/plain\n\n'
[[ $QUERY_STRING =~ ^[0-9]+$ ]] || exit 0
echo "$QUERY_STRING" >> /srv/data/www/records/all.txt &&
    sync /srv/data/www/records/all.txt && echo "kept $QUERY_STRING"
