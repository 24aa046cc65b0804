#!/bin/bash
# Prints the running services that should also run after a reboot. It leaves out halab's own, and
# those that start on demand or end by themselves.
#
# Inputs:
#   root  optional: a directory to read in place of /
shopt -s nullglob

# "systemctl show" would take half a minute under emulation.
for cgroup in "${root-}"/sys/fs/cgroup/system.slice/{,*.slice/}*.service; do
  unit=${cgroup##*/}
  [[ $unit != halab-* && $unit != *getty* ]] || continue
  for dir in "${root-}"/{etc,usr/lib}/systemd/system; do
    file=$dir/${unit/@*./@.}
    [ -f "$file" ] || continue
    text=$(< "$file")
    stem=${file%.service}
    [[ $text != *Type=oneshot* && ! -e $stem.timer && ! -e $stem.socket && ! -e ${stem%@}.socket ]] || break
    # An administrator's unit counts even without WantedBy, because that omission is a finding.
    if [[ $dir == */etc/systemd/system || $text == *WantedBy=* ]]; then echo "$unit"; fi
    break
  done
done
