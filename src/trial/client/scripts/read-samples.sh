#!/bin/bash
# Prints the time, the new part of a client's log, and "end". Fails if the client has exited.
#
# Inputs:
#   dir           the client's directory
#   offset_bytes  how much of the log to skip
: "${dir:?}" "${offset_bytes:?}"

if [ ! -d "/sys/fs/cgroup/system.slice/${dir##*/}.service" ]; then
  echo "The client has exited. $(tail -n 1 "$dir/log" 2>&1)" >&2
  exit 1
fi
echo "$EPOCHREALTIME"
tail -c "+$((offset_bytes + 1))" "$dir/log" && echo end
