#!/bin/bash
# Prints the first reason why this machine has not recovered, or nothing.
#
# Inputs:
#   units    the services that must run, separated by spaces
#   healthy  a command that must succeed, or empty
: "${units?}" "${healthy?}"

read -r -a names <<< "$units"
mapfile -t states < <(systemctl is-active "${names[@]}")
for index in "${!names[@]}"; do
  [ "${states[index]}" != active ] || continue
  echo "${names[index]} is ${states[index]:-not running} on $HOSTNAME."
  exit
done
[ -z "$healthy" ] || output=$(bash -ec "$healthy" 2>&1 < /dev/null) ||
  echo "The command \"healthy\" fails on $HOSTNAME. ${output##*$'\n'}"
