#!/bin/bash
# Prints keepalived's state dump, or nothing if keepalived runs no VRRP process. It needs
# cluster/scripts/dump-keepalived.sh.
#
# Inputs:
#   tests_scripts  if not empty, each track script runs once where it finds no port, no process and
#                  no systemd. The line "Isolated exit code = N" follows the script's command.

{ read -r pid < /run/vrrp.pid && kill -0 "$pid"; } 2> /dev/null || exit 0
dump=$(dump_keepalived) || { echo "keepalived does not report its state"; exit 1; }
output=
while IFS= read -r line; do
  [[ $line != *'< Interfaces >'* ]] || break
  [[ ${line,,} != *password* ]] || continue
  output+=$line$'\n'
  [[ ${tests_scripts?} && $line == '   Command = '* ]] || continue
  unshare --net --pid --fork --mount-proc sh &> /dev/null <<< "mount -n -t tmpfs none /run; ${line#*= }"
  output+="   Isolated exit code = $?"$'\n'
done <<< "$dump"
echo "$output"
