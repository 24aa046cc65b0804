#!/bin/bash
# The change watcher: prints "changed" when the machine's state has changed, and otherwise "alive"
# on every third check. It runs until its output is closed. It uses only bash builtins, because
# under emulation starting one process costs more than a complete check.
#
# Inputs:
#   root              a prefix for all paths, empty except in tests
#   interval_seconds  the time between two checks
: "${root?}" "${interval_seconds:?}"

watch_changes() {
  local current previous='' file names lines state roles disks unchanged=0 qnetd=0000 sleep_fd
  shopt -s nullglob
  # This descriptor never has data, so reading it with a timeout sleeps without a process.
  exec {sleep_fd}<> <(:)
  while :; do
    names=("$root"/sys/fs/cgroup/system.slice/{*.service,*.socket,*.slice/*.service}
      "$root"/etc/systemd/system/*.wants/*)
    current=${names[*]}
    # Reading the carrier of a device that is down fails. Every Pacemaker event creates a scheduler
    # input (*.last), and Corosync saves the ID of each new membership (ringid_*).
    for file in "$root"/etc/{hosts,corosync/corosync.conf,ha.d/{ha.cf,haresources,authkeys}} \
      "$root"/proc/{net/fib_trie,self/mounts} "$root"/var/lib/nfs/etab \
      "$root"/var/lib/corosync/ringid_* "$root"/sys/class/net/*/carrier \
      "$root"/var/lib/pacemaker/pengine/*.last; do
      mapfile lines < "$file" && current+=${lines[*]}
    done 2> /dev/null
    # Leave out DRBD's counters, which change with every write.
    [ ! -e "$root/proc/drbd" ] || while read -r _ state roles disks _; do
      case $state in cs:*) current+="$state $roles $disks " ;; esac
    done < "$root/proc/drbd"
    # The quorum device's vote follows the connection to qnetd: port 5403 (151B), established (01).
    # The vote changes a few seconds later, so the change is reported again three checks later.
    if [ -d "$root/sys/fs/cgroup/system.slice/corosync-qdevice.service" ]; then
      case $(< "$root/proc/net/tcp") in *':151B 01 '*) qnetd+=1 ;; *) qnetd+=0 ;; esac
      qnetd=${qnetd: -4}
      current+=${qnetd:0:1}${qnetd:3}
    fi
    if [ "$current" != "$previous" ]; then
      echo changed
      unchanged=0
    elif ((++unchanged % 3 == 0)); then
      echo alive
    fi
    previous=$current
    read -r -t "$interval_seconds" -u "$sleep_fd"
  done
}

watch_changes
