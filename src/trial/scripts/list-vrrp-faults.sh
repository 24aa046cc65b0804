#!/bin/bash
# Prints a sentence for each VRRP instance or track script that has failed. It has no inputs, but
# needs cluster/scripts/dump-keepalived.sh.

dump=$(dump_keepalived) || echo "keepalived on $HOSTNAME does not report its state."
awk -v host="$HOSTNAME" '
  /^ VRRP (Instance|Script) = / { name = $NF }
  /^   State = FAULT/ { print "The VRRP instance " name " on " host " is in the state FAULT." }
  /^   Status = BAD/ { print "The track script " name " on " host " counts as failed." }' <<< "$dump"
