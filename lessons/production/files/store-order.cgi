#!/bin/sh
# Stores an order, and acknowledges it once it is on disk.
printf 'Content-Type: text/plain\r\n\r\n'
echo "$QUERY_STRING" | dd of=/srv/orders/all.txt oflag=append conv=nocreat,notrunc,fsync status=none &&
    echo "stored $QUERY_STRING"
