#!/bin/bash
# Starts Heartbeat once DRBD is connected, because Heartbeat does not retry a group that failed to start.
timeout 120 sh -c 'until grep -qs "cs:Connected .*UpToDate/UpToDate" /proc/drbd; do sleep 1; done' ||
    { echo "DRBD did not become Connected and UpToDate after the boot." >&2; exit 1; }
systemctl start heartbeat
