#!/bin/bash
# Sends a signal to all processes of a service. Fails if the service is not running.
#
# Inputs:
#   signal   the name of the signal
#   unit     the service's systemd unit, unless process is set
#   process  the name of the service's processes
: "${signal:?}" "${unit=}" "${process=}"

if [ -n "$process" ]; then
  pkill "-$signal" -x -- "$process" && exit
elif cgroup=$(systemctl show --property=ControlGroup --value -- "$unit") && [ -n "$cgroup" ]; then
  # "systemctl kill" also succeeds for a unit without processes.
  mapfile -t pids < <(find "/sys/fs/cgroup$cgroup" -name cgroup.procs -exec cat {} +)
  kill "-$signal" "${pids[@]}" 2> /dev/null && exit
fi
echo "$process$unit has no running process." >&2
exit 1
