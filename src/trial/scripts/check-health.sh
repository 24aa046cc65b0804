#!/bin/bash
# Prints the first reason why this machine has not recovered, or nothing.
#
# Inputs:
#   units      the services that must run, separated by spaces
#   processes  the names of the processes that must exist, one per line
#   healthy    a command that must succeed, or empty
: "${units?}" "${processes?}" "${healthy?}"

read -r -a names <<< "$units"
mapfile -t states < <(systemctl is-active "${names[@]}")
for index in "${!names[@]}"; do
  [ "${states[index]}" != active ] || continue
  echo "${names[index]} is ${states[index]:-not running} on $HOSTNAME."
  exit
done
while read -r name; do
  [ -z "$name" ] || pgrep -x -- "$name" > /dev/null || { echo "$name is not running on $HOSTNAME."; exit; }
done <<< "$processes"
[ -z "$healthy" ] || output=$(bash -o pipefail -ec "$healthy" 2>&1 < /dev/null) ||
  echo "The command \"healthy\" fails on $HOSTNAME. ${output##*$'\n'}"
