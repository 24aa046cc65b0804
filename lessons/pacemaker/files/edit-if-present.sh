#!/bin/bash
# Applies the sed script $2 to the file $1, if this node has it, and keeps a copy for restore-if-present.sh.
[ -f "$1" ] || exit 0
cp "$1" /run/halab-kept && sed -i "$2" "$1"
