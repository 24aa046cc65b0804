#!/bin/bash
# Prints "PROBLEM FILE" for each configuration file that keepalived would not load as it did last
# time. PROBLEM is "missing", "executable" (keepalived skips such a file) or "changed". The script
# has no inputs.

file=/etc/keepalived/keepalived.conf
[ -e $file ] || { echo "missing $file"; exit; }
read -r loaded _ < <(journalctl --quiet --boot --unit keepalived --output short-unix --lines 1 \
  --grep '^Reloading \.\.\.|^Starting Keepalived')
[ -n "$loaded" ] || { echo "the journal shows no start of keepalived.service"; exit 1; }
find -L /etc/keepalived -type f -name '*.conf' \
  \( -perm /111 -printf 'executable %p\n' -o -newermt "@$loaded" -printf 'changed %p\n' \)
