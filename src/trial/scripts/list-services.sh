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
    [[ $text != *Type=oneshot* ]] || break
    links=("${root-}"/etc/systemd/system/*.wants/"$unit")
    stem=${file%.service}
    # A link to /dev/null keeps a target from starting the service.
    if [ -f "${links[0]}" ]; then
      echo "$unit"
    elif [[ ! -e $stem.timer && ! -e $stem.socket && ! -e ${stem%@}.socket ]]; then
      # Someone may have forgotten to enable the service, or to give it a WantedBy line.
      if [[ $dir == */etc/systemd/system || $text == *WantedBy=* ]]; then echo "$unit"; fi
    fi
    break
  done
done
