#!/bin/bash
# Runs a command in a loop and prints "yes|no BEGIN END" for each run.
#
# Inputs:
#   $1                the command
#   interval_seconds  the pause between two runs
: "${interval_seconds:?}"

while :; do
  begin=$EPOCHREALTIME
  if (eval "$1") > /dev/null 2>&1 < /dev/null; then result=yes; else result=no; fi
  echo "$result $begin $EPOCHREALTIME"
  sleep "$interval_seconds"
done
