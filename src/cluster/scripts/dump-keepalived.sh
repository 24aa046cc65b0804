#!/bin/bash
# Defines a function that prints keepalived's loaded configuration and its state. SIGUSR1 makes
# keepalived write them to files (keepalived(8)). The function fails if keepalived does not answer.

dump_keepalived() (
  # The load-balancing course takes the same lock.
  exec 9> /run/vrrp-status.lock && flock 9
  rm -f /tmp/keepalived{,_check}.data
  kill -USR1 "$(< /run/keepalived.pid)" || exit
  for _ in {1..20}; do
    sleep 0.2
    grep -qs '< Interfaces >' /tmp/keepalived.data || continue
    cat /tmp/keepalived{,_check}.data 2> /dev/null
    exit 0
  done
  exit 1
)
