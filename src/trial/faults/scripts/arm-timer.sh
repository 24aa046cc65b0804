#!/bin/bash
# Arms a systemd timer that reverts a fault when it expires. On failure it exits the shell, so that
# the fault is never injected without its timer.
#
# Inputs:
#   timer_unit        the name of the transient unit, without a suffix
#   duration_seconds  the time until the fault expires
#   revert_script     the bash script that reverts the fault
: "${timer_unit:?}" "${duration_seconds:?}" "${revert_script:?}"

systemctl stop "$timer_unit.timer" 2>/dev/null
systemd-run --quiet --unit="$timer_unit" --on-active="$duration_seconds" \
  --timer-property=AccuracySec=1s bash -c "$revert_script" || exit 1
