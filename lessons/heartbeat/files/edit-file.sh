#!/bin/bash
# Edits the file $1 with sed and the remaining arguments, and keeps a copy for restore-file.sh.
cp --preserve "$1" /run/halab-kept && sed -i "${@:2}" "$1"
