#!/bin/bash
# The liveness check: prints DRBD's connection states and Corosync's token statistics, and then
# the line "alive".
#
# Input:
#   clock_time  the time to set the clock to, in seconds since the epoch, or empty
: "${clock_time?}"

check_liveness() {
  export LC_ALL=C
  [ -z "$clock_time" ] || date --set="@$clock_time" > /dev/null
  if [ -e /proc/drbd ]; then
    while read -r minor state _; do
      case $state in cs:*) echo "drbd ${minor%:} ${state#cs:}" ;; esac
    done < /proc/drbd
  fi
  # Heartbeat has no counter that proves it never lost its peer. Omitting the last line makes the
  # caller fall back to a full observation.
  if [ -d /sys/fs/cgroup/system.slice/heartbeat.service ]; then return; fi
  if [ -d /sys/fs/cgroup/system.slice/corosync.service ]; then
    corosync-cmapctl -m stats stats.srp.
  fi
  echo alive
}

check_liveness < /dev/null
