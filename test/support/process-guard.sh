#!/bin/bash
# Usage: process-guard.sh MARK VITEST_PID
# Waits for the end of standard input. Then kills every process whose soft limit on file locks is
# MARK, and prints the command lines. See process-guard.ts.
mark=$1 vitest=$2
# Nobody reads the output if Vitest was killed.
trap '' PIPE

# Leaves out zombies, Vitest, and its direct children, which are the workers that it stops itself.
list_marked() {
  local pid
  grep -ls "^Max file locks  *$mark " /proc/[0-9]*/limits | while IFS=/ read -r _ _ pid _; do
    grep -qsE "^(State:\sZ|P?Pid:\s$vitest$)" "/proc/$pid/status"
    [ $? -ne 1 ] || echo "$pid"
  done
}

# A line of input means that the run ended normally. Processes may then still be shutting down.
if read -r; then
  SECONDS=0
  while [ -n "$(list_marked)" ] && ((SECONDS < 10)); do sleep 0.2; done
else
  # Standard input closes shortly before the kernel gives the workers a new parent.
  vitest=none
fi

# A process can start another one before the signal arrives.
for _ in {1..50}; do
  pids=$(list_marked)
  [ -n "$pids" ] || break
  for pid in $pids; do
    echo "$pid $(tr '\0\n' '  ' < "/proc/$pid/cmdline")"
    kill -KILL "$pid"
  done
  sleep 0.1
done
