#!/bin/bash
# Confines one seat of a classroom to a Unix account, a file system and a cgroup of its own. Runs as
# root. Every operation can be repeated.
#
# Usage: seat-account.sh prepare | run COMMAND... | kill | remove
#
# Inputs:
#   account     the name of the Unix account and of the cgroup
#   dir         a directory that belongs to root; the seat's file system is mounted on $dir/home
#   memory_mib, cpus, tasks, disk_mib   the limits
#   uses_kvm    "true" to add the account's processes to the group of /dev/kvm
# shellcheck disable=SC2154
set -euo pipefail

home=$dir/home
# Lists the directories of the seat's cgroups, one on each line.
cgroup_list=$dir/cgroups

# Keeps an existing cgroup, because the seat's VMs may still be in it.
has_cgroups() { [ -s "$cgroup_list" ] && [ -d "$(head -n 1 "$cgroup_list")" ]; }

# A cgroup with processes cannot delegate controllers, so the seat's is a child of the root cgroup.
create_cgroup_v2() {
  local cgroup=/sys/fs/cgroup/$account
  echo '+memory +cpu +pids' > /sys/fs/cgroup/cgroup.subtree_control
  mkdir -p "$cgroup"
  echo "${memory_mib}M" > "$cgroup/memory.max"
  echo "$((cpus * 100000)) 100000" > "$cgroup/cpu.max"
  echo "$tasks" > "$cgroup/pids.max"
  echo "$cgroup"
}

# Creates the seat's cgroup below this process's own in one v1 hierarchy, and sets one limit.
create_cgroup_v1() {
  local controller=$1 file=$2 limit=$3 parent cgroup
  parent=$(awk -F : -v name="$controller" '$2 ~ "(^|,)" name "(,|$)" { print $3 }' /proc/self/cgroup)
  cgroup=/sys/fs/cgroup/$controller${parent%/}/$account
  mkdir -p "$cgroup"
  echo "$limit" > "$cgroup/$controller.$file"
  echo "$cgroup"
}

create_cgroups() {
  if [ -f /sys/fs/cgroup/cgroup.controllers ]; then
    create_cgroup_v2
  else
    create_cgroup_v1 memory limit_in_bytes "${memory_mib}M"
    create_cgroup_v1 cpu cfs_quota_us "$((cpus * 100000))"
    create_cgroup_v1 pids max "$tasks"
  fi
}

prepare() {
  mkdir -p "$home"
  # useradd and userdel fail instead of waiting while another seat changes /etc/passwd.
  id "$account" &> /dev/null ||
    flock "$(dirname "$dir")" useradd --system --user-group --no-create-home --home-dir "$home" \
      --shell /bin/sh "$account"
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
  if ! has_cgroups; then
    create_cgroups > "$cgroup_list.new"
    mv "$cgroup_list.new" "$cgroup_list"
  fi
}

as_account() {
  local groups=--clear-groups
  if [ "$uses_kvm" = true ] && [ "$(stat -c %g /dev/kvm)" != 0 ]; then
    groups=--groups=$(stat -c %g /dev/kvm)
  fi
  exec setpriv --reuid "$account" --regid "$account" "$groups" --no-new-privs "$@"
}

run() {
  local cgroup
  while read -r cgroup; do echo $$ > "$cgroup/cgroup.procs"; done < "$cgroup_list"
  cd "$home"
  as_account "$@"
}

# kill(2) with the PID -1 reaches all processes of an account at once, even during a fork bomb.
kill_processes() {
  id "$account" &> /dev/null || return 0
  # The command fails if the account has no other process.
  (as_account sh -c 'kill -KILL -1' 2> /dev/null) || true
  has_cgroups || return 0
  for _ in $(seq 100); do
    [ -n "$(cat "$(head -n 1 "$cgroup_list")/cgroup.procs")" ] || return 0
    sleep 0.1
  done
  echo "Some processes of $account have survived SIGKILL." >&2
  return 1
}

remove() {
  kill_processes
  if has_cgroups; then xargs -d '\n' rmdir < "$cgroup_list"; fi
  if mountpoint --quiet "$home"; then umount "$home"; fi
  if id "$account" &> /dev/null; then
    # A later account may get the same user ID, and must not inherit these files.
    find /tmp /var/tmp /dev/shm -mindepth 1 -maxdepth 1 -user "$account" -exec rm -rf {} +
    flock "$(dirname "$dir")" userdel --force "$account"
  fi
  rm -rf "$dir"
}

case $1 in
  prepare) prepare ;;
  run) run "${@:2}" ;;
  kill) kill_processes ;;
  remove) remove ;;
esac
