#!/bin/bash
# The Heartbeat part of the collector. It runs inside collect_state
# (src/cluster/scripts/collect.sh), uses its functions and has no other inputs. It starts no
# process on a machine without Heartbeat's files, and runs cl_status only while Heartbeat runs.

collect_heartbeat() {
  print_file ha.cf /etc/ha.d/ha.cf
  print_file haresources /etc/ha.d/haresources
  print_file authkeys /etc/ha.d/authkeys
  [ ! -e /etc/ha.d/authkeys ] || run authkeys.mode stat --format=%a /etc/ha.d/authkeys
  if is_running heartbeat; then
    # Heartbeat rewrites its PID file whenever it reads ha.cf, including after "heartbeat -r".
    if [ /etc/ha.d/ha.cf -nt /run/heartbeat.pid ]; then echo yes; fi
    end_section heartbeat.outdated 0
    run heartbeat cl_status hbstatus -v
    run heartbeat.holds cl_status rscstatus
  fi
}
