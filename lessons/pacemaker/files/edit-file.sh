#!/bin/bash
# Edits the file $1 with sed and the remaining arguments, and keeps a copy for restore-file.sh.
# A file on shared storage exists only on the active node, so the other nodes do nothing.
[ -f "$1" ] || exit 0
cp --preserve "$1" /run/halab-kept && sed -i "${@:2}" "$1"
