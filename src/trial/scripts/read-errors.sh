#!/bin/bash
# Prints the distinct journal lines of this boot that report a problem. The first lines usually name
# the cause, and the last lines the consequence.

# keepalived and many resource scripts log their errors with the priority "info".
pattern='\b(error|crit|alert|fatal|fail(ed|ure)|invalid|cannot|unable|denied|unknown keyword|not a regular|strict)\b'
journalctl --all --boot --quiet --no-hostname --case-sensitive=false --grep="$pattern" | awk '
  /^ / || $4 ~ /^(sshd|sudo)/ || ($4 == "kernel:" && !/drbd|dlm|gfs2|bond|EXT4|XFS|nfs/) { next }
  {
    gsub(/\r/, "\\r")
    key = $0
    gsub(/[0-9]+/, "", key)
    if (!seen[key]++) lines[++count] = substr($0, 8, 240)
  }
  END {
    for (i = 1; i <= count; i++)
      if (i <= 6 || i > count - 4) print lines[i]
      else if (i == 7) print "..."
  }'
