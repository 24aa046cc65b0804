#!/bin/bash
# Checks that the site has every record that it acknowledged to send-record.
all=$(curl -fs --max-time 3 http://{{vname}}/records/all.txt) ||
    { echo "http://{{vname}}/records/all.txt cannot be read."; exit 1; }
[ -s /run/records-acknowledged ] || { echo "No record was acknowledged."; exit 1; }
missing=$(comm -23 <(sort /run/records-acknowledged) <(sort <<< "$all") | head -n 5 | xargs)
[ -z "$missing" ] && echo "All acknowledged records are there." || echo "Records are missing: $missing."
