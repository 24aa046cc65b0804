#!/bin/bash
# Starts an installed client as a transient unit.
#
# Inputs:
#   dir              the client's directory, whose name becomes the name of the unit
#   runtime_seconds  the time after which systemd stops the client, or "infinity"
: "${dir:?}" "${runtime_seconds:?}"

: > "$dir/log"
systemd-run --quiet --collect --unit="${dir##*/}" --property="RuntimeMaxSec=$runtime_seconds" \
  --property=KillSignal=SIGKILL --property="StandardOutput=append:$dir/log" \
  --property=StandardError=journal python3 -IS "$dir/client.py" write
