#!/bin/bash
# Polls the DC until it is idle or the time is up. One query costs a fifth of an observation.
# crm_resource --wait is no alternative: with the record of a recurring operation that failed in
# another role, it waits forever although the DC is idle.
#
# Inputs:
#   timeout_seconds        how long to wait
#   query_timeout_seconds  how long to wait for one answer from a controller
#   dc                     the last known DC, or empty
#   not_running_exit_code  the exit code for a node where Pacemaker is not running
: "${timeout_seconds:?}" "${query_timeout_seconds:?}" "${dc?}" "${not_running_exit_code:?}"

[ -d /sys/fs/cgroup/system.slice/pacemaker.service ] ||
  [ -d /sys/fs/cgroup/systemd/system.slice/pacemaker.service ] ||
  exit "$not_running_exit_code"
# The first sleep gives the cluster time to notice the latest change.
while sleep 1 && ((SECONDS < timeout_seconds)); do
  if [ -z "$dc" ]; then
    dc=$(crmadmin --dc_lookup --timeout="${query_timeout_seconds}s" 2> /dev/null) || continue
    dc=${dc##*: }
  fi
  state=$(crmadmin --status "$dc" --timeout="${query_timeout_seconds}s" 2> /dev/null)
  case $state in
    *S_IDLE*) exit 0 ;;
    # The DC has changed, or there is none.
    '' | *S_NOT_DC*) dc= ;;
  esac
done
