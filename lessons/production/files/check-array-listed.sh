#!/bin/bash
# Checks that mdadm.conf has the UUID of /dev/md/san under no other name.
uuid=$(mdadm --detail --export /dev/md/san | sed -n 's/^MD_UUID=//p')
line=$(grep -hsi "^[^#]*UUID=${uuid:-missing}" /etc/mdadm/mdadm.conf /etc/mdadm/mdadm.conf.d/*.conf)
[ -n "$line" ] || { echo "No line has the UUID of /dev/md/san."; exit 1; }
[[ $line != */dev/md* || $line == */dev/md/san[[:space:]]* ]] || { echo "This line gives the array another name: $line"; exit 1; }
echo "mdadm.conf lists the array."
