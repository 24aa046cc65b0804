#!/bin/bash
# Checks that this node can read the file $1 within five seconds.
# A process that waits for a GFS2 lock cannot be killed, so it must not hold this script's output.
read -r -t 5 status < <(exec < /dev/null 2> /dev/null; head -c 1 "$1" > /dev/null; echo $?) ||
    { echo "A read of $1 did not return within 5 seconds."; exit 1; }
[ "$status" = 0 ] || { echo "A read of $1 failed."; exit 1; }
echo "$1 is readable."
