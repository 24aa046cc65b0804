#!/bin/bash
# Checks that a line of haresources has the service $1 to the right of $2, a node or a resource script.
# A trailing backslash continues a line. Heartbeat's own script for apache2 is named apache.
sed ':a; /\\$/{N; s/\\\n/ /; ba}; s/#.*//' /etc/ha.d/haresources |
    grep -qE "(^|\s)$2(::\S+)?\s(.*\s)?(\S+::)?(${1%2}|$1)(\.service)?(::\S+)?(\s|\$)" ||
    { echo "No line of haresources has $1 to the right of $2."; exit 1; }
echo "haresources has $1 to the right of $2."
