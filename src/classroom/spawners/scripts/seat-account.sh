#!/bin/bash
# Confines one seat of a classroom to a Unix account, a file system, a temporary directory and a
# cgroup of its own. Runs as root. Every operation can be repeated.
#
# Usage: seat-account.sh prepare | run COMMAND... | kill | unmount | remove
# "run" must be called in a new mount namespace.
#
# Inputs:
#   account     the name of the Unix account, and of the cgroup or systemd slice
#   group       the group of all seats, which alone may enter the parent of $dir
#   dir         a directory that belongs to root; the seat's file system is mounted on $dir/home
#   memory_mib, cpus, tasks, disk_mib   the limits
#   uses_kvm    "true" to add the account's processes to the group of /dev/kvm
# shellcheck disable=SC2154
set -euo pipefail

home=$dir/home
parent=$(dirname "$dir")
slice=$account.slice
# Without systemd, this directory has a symbolic link to each of the seat's cgroups.
cgroups=$dir/cgroups

# This is the test of sd_booted(3).
has_systemd() { [ -d /run/systemd/system ]; }

# The limits belong to a slice, because the VMs of a crashed seat stay in their old scope.
limit_slice() {
  if ! grep -qsw memory /sys/fs/cgroup/cgroup.controllers && [ ! -d /sys/fs/cgroup/memory ]; then
    echo 'The kernel has no memory controller, so systemd would ignore the memory limit.' >&2
    return 1
  fi
  systemctl set-property --runtime "$slice" "MemoryMax=${memory_mib}M" MemorySwapMax=0 \
    "CPUQuota=$((cpus * 100))%" "TasksMax=$tasks"
}

# Keeps an existing cgroup, because the seat's VMs may still be in it.
create_cgroup() {
  local link=$cgroups/$1 cgroup=$2
  [ ! -d "$link" ] || return 0
  mkdir -p "$cgroups" "$cgroup"
  ln -sfn "$cgroup" "$link"
}

# A cgroup with processes cannot delegate controllers, so the seat's is a child of the root cgroup.
limit_cgroup_v2() {
  local cgroup=$cgroups/unified
  echo '+memory +cpu +pids' > /sys/fs/cgroup/cgroup.subtree_control
  create_cgroup unified "/sys/fs/cgroup/$account"
  echo "${memory_mib}M" > "$cgroup/memory.max"
  # A kernel without swap accounting lacks this file.
  if [ -f "$cgroup/memory.swap.max" ]; then echo 0 > "$cgroup/memory.swap.max"; fi
  echo "$((cpus * 100000)) 100000" > "$cgroup/cpu.max"
  echo "$tasks" > "$cgroup/pids.max"
}

# Creates the seat's cgroup below this process's own in one v1 hierarchy, and sets one limit.
limit_cgroup_v1() {
  local controller=$1 file=$2 limit=$3 own
  own=$(awk -F : -v name="$controller" '$2 ~ "(^|,)" name "(,|$)" { print $3 }' /proc/self/cgroup)
  create_cgroup "$controller" "/sys/fs/cgroup/$controller${own%/}/$account"
  echo "$limit" > "$cgroups/$controller/$controller.$file"
}

set_limits() {
  if has_systemd; then
    limit_slice
  elif [ -f /sys/fs/cgroup/cgroup.controllers ]; then
    limit_cgroup_v2
  else
    limit_cgroup_v1 memory limit_in_bytes "${memory_mib}M"
    limit_cgroup_v1 memory swappiness 0
    limit_cgroup_v1 cpu cfs_quota_us "$((cpus * 100000))"
    limit_cgroup_v1 pids max "$tasks"
  fi
}

# A login would run outside the seat's limits. The account is therefore expired, and cannot write
# an SSH key to its registered home directory.
create_account() {
  # These tools fail instead of waiting while another seat changes /etc/passwd.
  flock "$parent" groupadd --system --force "$group"
  id "$account" &> /dev/null ||
    flock "$parent" useradd --system --user-group --groups "$group" --no-create-home \
      --home-dir "$dir" --shell /bin/sh "$account"
  # useradd ignores the expiry date of a system account.
  [ "$(getent shadow "$account" | cut -d : -f 8)" = 1 ] ||
    flock "$parent" chage --expiredate 1 "$account"
}

prepare() {
  mkdir -p "$home" "$dir/tmp"
  create_account
  chgrp "$group" "$parent"
  chmod 710 "$parent"
  chmod 711 "$dir"
  if [ ! -f "$dir/disk" ]; then
    truncate --size "${disk_mib}M" "$dir/disk.new"
    chmod 600 "$dir/disk.new"
    mkfs.ext4 -q -F -m 0 -E lazy_itable_init=1,lazy_journal_init=1 "$dir/disk.new"
    mv "$dir/disk.new" "$dir/disk"
  fi
  mountpoint --quiet "$home" || mount -o loop,discard,nosuid,nodev,noinit_itable "$dir/disk" "$home"
  # After a restore on another host, the account may have another user ID.
  [ "$(stat -c %U "$home")" = "$account" ] || chown -R --no-dereference "$account:" "$home"
  chmod 700 "$home"
  # This holds the sockets of the VMs, so it must outlive the seat's process. It is not below $home,
  # where the seat could replace it with a symbolic link for root to mount.
  mountpoint --quiet "$dir/tmp" ||
    mount -t tmpfs -o "nosuid,nodev,size=64M,mode=700,uid=$(id -u "$account")" tmpfs "$dir/tmp"
  set_limits
}

run() {
  local path groups scope=()
  for path in /tmp /var/tmp /dev/shm; do mount --bind "$dir/tmp" "$path"; done
  groups=$(stat -c %g "$parent")
  if [ "$uses_kvm" = true ] && [ "$(stat -c %g /dev/kvm)" != 0 ]; then
    groups+=,$(stat -c %g /dev/kvm)
  fi
  if has_systemd; then
    # Before= makes a shutdown wait until the hub has saved the VMs. Delegate= keeps systemd from
    # ending the whole scope after an OOM kill, also in versions that reject OOMPolicy= for scopes.
    scope=(systemd-run --quiet --scope --collect --slice "$slice" --description "Seat $account"
      --property Before=halab-classroom.service --property Delegate=yes
      --property "RequiresMountsFor=\"$home\" \"$dir/tmp\"")
  else
    for path in "$cgroups"/*; do echo $$ > "$path/cgroup.procs"; done
  fi
  cd "$home"
  exec "${scope[@]}" setpriv --reuid "$account" --regid "$account" --groups "$groups" \
    --no-new-privs "$@"
}

# kill(2) with the PID -1 reaches all processes of an account at once, even during a fork bomb.
kill_processes() {
  id "$account" &> /dev/null || return 0
  # The command fails if the account has no other process.
  setpriv --reuid "$account" --regid "$account" --clear-groups sh -c 'kill -KILL -1' 2> /dev/null ||
    true
  for _ in $(seq 100); do
    # A zombie (Z) holds no resources.
    [[ $(ps -L -u "$account" -o state=) == *[A-Y]* ]] || return 0
    sleep 0.1
  done
  echo "Some processes of $account have survived SIGKILL." >&2
  return 1
}

# Leaves only the account and the file with the seat's disk.
unmount() {
  local path
  kill_processes
  if has_systemd; then
    systemctl stop "$slice"
    systemctl revert --quiet "$slice"
  fi
  for path in "$cgroups"/*; do
    if [ -d "$path" ]; then rmdir "$(readlink "$path")"; fi
  done
  rm -rf "$cgroups"
  for path in "$dir/tmp" "$home"; do
    if mountpoint --quiet "$path"; then umount "$path"; fi
    # This also detaches the copies of the mount in other namespaces (mount_namespaces(7)).
    if [ -d "$path" ]; then rmdir "$path"; fi
  done
}

remove() {
  unmount
  if id "$account" &> /dev/null; then flock "$parent" userdel --force "$account"; fi
  rm -rf "$dir"
}

case $1 in
  prepare) prepare ;;
  run) run "${@:2}" ;;
  kill) kill_processes ;;
  unmount) unmount ;;
  remove) remove ;;
esac
