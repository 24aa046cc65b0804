#!/bin/bash
# Lets Corosync validate corosync.conf. On success, prints the settings that all nodes must share,
# as sorted "SECTION.KEY=VALUE" lines. The key file is represented by a part of its hash.
#
# Inputs: none.

output=$(corosync -t 2>&1) || { grep -i -m 1 error <<< "$output" || tail -n 1 <<< "$output"; exit 1; }
awk '
  { sub(/^[ \t]+/, ""); sub(/[ \t]+$/, "") }
  /^(#|$)/ { next }
  /\{$/ { sub(/[ \t]*\{$/, ""); path = path $0 "."; next }
  /^\}/ { sub(/[^.]*\.$/, "", path); next }
  path ~ /^(totem|quorum|nodelist)\./ { sub(/[ \t]*:[ \t]*/, "="); print path $0 }
' /etc/corosync/corosync.conf | grep -v '^totem\.key=' | sort
if grep -qE '^\s*(crypto_(hash|cipher):\s*[^n ]|secauth:\s*on)' /etc/corosync/corosync.conf; then
  key_file=$(sed -n 's/^\s*keyfile:\s*//p' /etc/corosync/corosync.conf)
  echo "authkey=$(sha256sum "${key_file:-/etc/corosync/authkey}" 2> /dev/null | cut -c 1-8)"
fi
