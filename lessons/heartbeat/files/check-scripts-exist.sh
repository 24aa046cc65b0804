#!/bin/bash
# Checks that Heartbeat can find the script of every resource in haresources.
# A trailing backslash continues a line. The first word of a line is a node, and a bare address means IPaddr.
for script in $(sed ':a; /\\$/{N; s/\\\n/ /; ba}; s/#.*//; s/^\s*\S*//; s/::\S*//g' /etc/ha.d/haresources); do
    [[ $script =~ ^[0-9]+\. ]] || [ -x "/etc/ha.d/resource.d/$script" ] || [ -x "/etc/init.d/$script" ] ||
        { echo "Neither /etc/ha.d/resource.d nor /etc/init.d has an executable script named $script."; exit 1; }
done
echo "Every resource has a script."
