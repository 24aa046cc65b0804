#!/bin/bash
# Checks that Apache on node1 has logged a request from node1 itself within the last minute.
# The timestamps in the access log have the form [23/Dec/2026:09:52:30 +0000].
last=$(tail -n 500 /var/log/apache2/access.log 2> /dev/null | tr -d '\0' |
    awk '($1 ~ /^127\./ || $1 == "::1" || $1 == "{{node1_ip}}") && $6 ~ /GET|HEAD/ { last = $4 " " $5 } END { print last }' |
    tr -d '[]' | sed 's,/, ,g; s/:/ /')
if [ -z "$last" ] || (($(date +%s) - $(date --date="$last" +%s) > 60)); then
    echo "Apache has logged no request from node1 in the last minute. The daemon must request a page before it feeds the watchdog."
    exit 1
fi
echo "Apache has logged a recent request from node1."
