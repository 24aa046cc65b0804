#!/bin/bash
# Waits for the resource and fence agents that Pacemaker is running now on this node. Agents that
# start later are ignored. No process is started unless there is something to wait for.
# Exits with 1 if an agent is still running at the deadline.
#
# Inputs:
#   timeout_seconds  how long to wait
: "${timeout_seconds:?}"

procs=/sys/fs/cgroup/system.slice/pacemaker.service/cgroup.procs
[ -e "$procs" ] || exit 0

executors=' '
declare -A parents=()
while read -r pid; do
  # The process may have exited since it was listed.
  { read -r stat < "/proc/$pid/stat"; } 2> /dev/null || continue
  # The kernel truncates process names to 15 characters.
  case $stat in
    *'(pacemaker-execd)'* | *'(pacemaker-fence)'*) executors+="$pid " ;;
  esac
  # The name is followed by the state and the parent's pid; see proc(5).
  stat=${stat##*) ? }
  parents[$pid]=${stat%% *}
done < "$procs"

for pid in "${!parents[@]}"; do
  [[ $executors == *" ${parents[$pid]} "* ]] || continue
  while [ -d "/proc/$pid" ]; do
    ((SECONDS < timeout_seconds)) || exit 1
    sleep 0.3
  done
done
exit 0
