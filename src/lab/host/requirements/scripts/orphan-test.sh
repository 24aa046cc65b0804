#!/bin/sh
# Creates a short-lived orphan process and waits for it to be reaped. If it still exists after five
# seconds, prints its State and PPid lines. The wait allows for an init that reaps periodically.
# Inputs: none.
pid=$(sh -c 'sleep 0.1 >/dev/null 2>&1 & echo $!')
for tenths in 1 1 1 1 1 1 1 1 1 1 5 5 5 5 5 5 5 5; do
  sleep "0.$tenths"
  [ -d "/proc/$pid" ] || exit 0
done
grep -E '^(State|PPid):' "/proc/$pid/status"
