#!/bin/bash
# Checks that the PROGRAM in mdadm.conf is executable.
read -r _ program _ < <(grep -hsi '^PROGRAM' /etc/mdadm/mdadm.conf /etc/mdadm/mdadm.conf.d/*.conf)
[ -n "$program" ] || { echo "There is no PROGRAM line."; exit 1; }
[[ -f $program && -x $program ]] || { echo "$program is not an executable file."; exit 1; }
echo "$program receives the events."
