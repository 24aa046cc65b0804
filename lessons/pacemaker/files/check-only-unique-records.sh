#!/bin/bash
# Fails on a passive node where /var/tmp/only-here has a record that the service has too.
file=/var/tmp/only-here
! findmnt --source /dev/drbd0 --target /srv/data > /dev/null || { echo "This node has the service."; exit 0; }
[ -s $file ] || { echo "No records are saved here."; exit 0; }
there=$(curl -fs --max-time 3 http://{{vname}}/records/all.txt) || { echo "The service does not answer."; exit 1; }
shared=$(comm -12 <(grep -a . $file | sort) <(sort <<< "$there") | wc -l)
[ "$shared" = 0 ] || { echo "The service already has $shared of the records in $file."; exit 1; }
echo "The service has none of the records in $file."
