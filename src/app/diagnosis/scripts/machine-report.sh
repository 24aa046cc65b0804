#!/bin/bash
# Prints a machine's cluster state, configuration and logs for a support report.
# A command that fails leaves its error and exit code in its section.
#
# Input:
#   timeout_seconds  the time limit for one command
: "${timeout_seconds:?}"

section() {
  printf '\n===== %s\n' "$*"
  timeout "$timeout_seconds" "$@" 2>&1 || printf '(exit code %d)\n' $?
}

section date --iso-8601=ns
section uptime
section uname -a
section df -h
section ps -eo pid,ppid,stat,etime,rss,args --width 200
section ip address
section cat /etc/hosts
section cat /etc/corosync/corosync.conf
section corosync-quorumtool -s
section crm_mon -1 --inactive --failcounts --show-detail
section cibadmin --query
section cat /etc/ha.d/ha.cf
section cat /etc/ha.d/haresources
section cl_status hbstatus -v
section cl_status rscstatus
section cat /proc/drbd
section cat /proc/mounts
section systemctl list-units --all --no-pager 'corosync*' 'pacemaker*' 'heartbeat*' \
  'pcsd*' 'sbd*' 'drbd*' 'nfs*' 'apache2*' 'cups*'
section ls -la /var/lib/pacemaker/cores
section tail -n 2000 /var/log/pacemaker/pacemaker.log
section tail -n 1000 /var/log/corosync/corosync.log
section journalctl --boot --no-pager --lines 2000
