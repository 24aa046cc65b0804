#!/bin/bash
# The collector: prints the state of one machine. halab prepends each stack's collect.sh and
# appends a call to collect_state. See docs/design/state-collection.md.
#
# Input variables:
#   stack_collectors       the names of the stacks' collector functions, separated by spaces
#   query_timeout_seconds  how long the stacks' collectors wait for one answer from a daemon
# Arguments of collect_state (a flag is on when it is not empty):
#   $1  a random token for the section markers
#   $2  the time limit for one command, in seconds
#   $3  the time limit for all commands together, in seconds
#   $4  the time to set the clock to, in seconds since the epoch, or empty
#   $5  flag: query the Corosync membership
#   $6  flag: skip the Pacemaker queries if this node follows a DC
#   $7  flag: query the fencing history
#   $8  flag: run only the extra commands
#   $9  the number of systemd units that follow; all remaining arguments are extra commands
#
# Each section of the output ends with the line "MARKER NAME EXIT-CODE". The token keeps file
# contents from being mistaken for a marker. A failed command's section is its error message.
#
# Starting a process costs 20 ms or more under emulation. The script therefore reads files with
# builtins, queries only running daemons, and uses one timer process instead of timeout(1). It
# prints with echo, because printf writes line by line and sshd sends each write separately.
: "${stack_collectors:?}" "${query_timeout_seconds:?}"

# The stacks' collectors use some of these variables and functions.
# shellcheck disable=SC2034,SC2317
collect_state() {
  export LC_ALL=C
  local marker="@@halab-$1" command_seconds=$2 total_seconds=$3
  local membership=$5 follower=$6 fencing=$7 commands_only=$8
  local output code timer_fd unit lines units commands index time_limit collector unit_states=''
  local -A enabled_units
  # Set the clock before anything reads it.
  [ -z "$4" ] || date --set="@$4" > /dev/null
  # Let the cluster's own operations run first: against one busy service, this leaves the collector
  # a quarter of the CPU. The kernel divides the CPU between sessions, so nice(1) would have no
  # effect (sched(7), "The autogroup feature"). Tests run this script outside a lab's VM too.
  [ ! -e /etc/halab/provisioned ] || echo 5 > /proc/self/autogroup
  units=("${@:10:$9}")
  commands=("${@:10+$9}")
  SECONDS=0
  shopt -s nullglob

  # end_section NAME EXIT-CODE [TEXT]: prints the marker, after TEXT if that is not printed yet.
  end_section() { echo "$3"$'\n'"$marker $1 $2"; }

  print_clock() { end_section "$1" 0 "${EPOCHREALTIME:-$(date +%s.%N)}"; }

  # Reads "PID SECONDS" when a command starts and an empty line when it ends. Kills a command that
  # takes too long, so that a hung daemon costs only its own section.
  enforce_timeouts() {
    local pid seconds
    while read -r pid seconds; do
      [ -z "$pid" ] || read -r -t "$seconds" || kill -KILL "$pid"
    done
  }

  # Sets time_limit to the number of seconds that the next command may take.
  set_time_limit() {
    time_limit=$((total_seconds - SECONDS))
    ((time_limit > command_seconds)) && time_limit=$command_seconds
    ((time_limit > 0)) || time_limit=0.2
  }

  # start_timer PID
  start_timer() {
    set_time_limit
    printf '%s %s\n' "$1" "$time_limit" >&"$timer_fd"
  }

  # run NAME COMMAND...: prints the command's output as a section and sets code.
  run() {
    local name=$1; shift
    "$@" 2>&1 &
    start_timer $!
    wait $!
    code=$?
    echo >&"$timer_fd"
    end_section "$name" "$code"
  }

  # capture NAME COMMAND...: like run, and also sets output.
  capture() {
    local name=$1; shift
    # mapfile would read the pipe byte by byte.
    output=$(start_timer "$BASHPID"; exec "$@" 2>&1)
    code=$?
    echo >&"$timer_fd"
    end_section "$name" "$code" "$output"
  }

  # print_file NAME FILE: prints the file as a section and sets lines. Skips a missing file.
  print_file() {
    [ -e "$2" ] || return 0
    local IFS=
    lines=()
    mapfile lines < "$2"
    end_section "$1" $? "${lines[*]}"
  }

  # systemd keeps a service's control group (v2 or v1) for as long as the service has a process.
  is_running() {
    [ -d "/sys/fs/cgroup/system.slice/$1.service" ] ||
      [ -d "/sys/fs/cgroup/systemd/system.slice/$1.service" ]
  }

  # get_unit_file_state UNIT: sets output to the UnitFileState, using only the unit files. Querying
  # systemd takes seconds, because it loads every unit that is not in memory.
  get_unit_file_state() {
    local file=$1 dir text
    case $1 in *@?*.*) file=${1%%@*}@.${1##*.} ;; esac
    output=
    for dir in /etc/systemd/system /run/systemd/system /usr/local/lib/systemd/system \
      /usr/lib/systemd/system /lib/systemd/system /run/systemd/generator \
      /run/systemd/generator.late; do
      [ -e "$dir/$file" ] || continue
      case $dir in /run/systemd/generator*) output=generated; return ;; esac
      # A masked unit is a link to /dev/null.
      if [ -c "$dir/$file" ]; then
        case $dir in /run/*) output=masked-runtime ;; *) output=masked ;; esac
        return
      fi
      output=${enabled_units[$1]}
      [ -z "$output" ] || return
      IFS= read -r -d '' text < "$dir/$file"
      case $text in *'[Install]'*) output=disabled ;; *) output=static ;; esac
      return
    done
  }

  # timeout(1) gives each command its own process group, so no child survives the time limit.
  run_extra_commands() {
    for index in "${!commands[@]}"; do
      [ -n "${commands[index]}" ] || continue
      set_time_limit
      timeout --signal=KILL "$time_limit" bash -c "${commands[index]}" 2>&1
      end_section "command.$index" $?
    done
  }

  # The timer lives as long as any stuck command, so it must keep no copy of the SSH session's output.
  exec {timer_fd}> >(exec > /dev/null 2>&1; enforce_timeouts)
  print_clock clock.start
  print_file hostname /proc/sys/kernel/hostname
  if [ -n "$commands_only" ]; then run_extra_commands; print_clock clock.end; return; fi
  run addresses ip -j addr
  print_file hosts /etc/hosts
  print_file mounts /proc/self/mounts
  # etab survives a power cut, so it is only valid while the kernel's NFS server has threads.
  output=0
  if [ -e /proc/fs/nfsd/threads ]; then read -r output < /proc/fs/nfsd/threads; fi
  if [ "$output" -gt 0 ]; then print_file exports /var/lib/nfs/etab; fi

  for unit in /run/systemd/system/*.{wants,requires,upholds}/*; do
    enabled_units[${unit##*/}]=enabled-runtime
  done
  for unit in /etc/systemd/system/*.{wants,requires,upholds}/*; do
    enabled_units[${unit##*/}]=enabled
  done
  for unit in "${units[@]}"; do
    get_unit_file_state "$unit"
    unit_states+="$unit $output"$'\n'
  done
  end_section units.enabled 0 "$unit_states"
  # This lists only the units in systemd's memory. All others are inactive.
  run units.loaded systemctl list-units --all --full --plain --no-legend --no-pager "${units[@]}"

  for collector in $stack_collectors; do "$collector"; done

  lines=()
  print_file drbd.proc /proc/drbd
  # DRBD 8.4 has no JSON output, and needs no query while it has no device.
  case ${lines[*]} in
    'version: 8.'*cs:*) run drbd.text drbdsetup status --verbose ;;
    'version: 8.'*) ;;
    'version: '*) run drbd.json drbdsetup status --json ;;
  esac

  run_extra_commands
  print_clock clock.end
}
