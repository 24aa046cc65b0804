#!/bin/bash
# Prints the running services that an administrator can enable. It leaves out those that start on
# demand, because they need not run after a reboot. It has no inputs.
shopt -s nullglob

# "systemctl show" would take half a minute under emulation.
for cgroup in /sys/fs/cgroup/system.slice/{,*.slice/}*.service; do
  unit=${cgroup##*/}
  for file in /{etc,usr/lib}/systemd/system/"${unit/@*./@.}"; do
    [ -f "$file" ] || continue
    text=$(< "$file")
    if [[ $file == /etc/* || ($text == *WantedBy=* && $unit != *getty* && ! -e ${file%.service}.socket) ]]; then
      echo "$unit"
    fi
    break
  done
done
