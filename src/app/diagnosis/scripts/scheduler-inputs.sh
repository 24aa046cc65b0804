#!/bin/bash
# Prints the 40 newest scheduler inputs, each after a line "===== FILE TIME".
# Each file is the CIB at the time of one decision (Pacemaker Administration, "Troubleshooting").
# Pacemaker compresses them, and they are printed as text so that halab can redact secrets.
#
# Input:
#   timeout_seconds  the time limit for one command
: "${timeout_seconds:?}"

cd /var/lib/pacemaker/pengine 2> /dev/null || exit 0
# Pacemaker chooses the file names, so they are safe to parse.
# shellcheck disable=SC2012
ls --sort=time pe-*.bz2 2> /dev/null | head -n 40 | while read -r file; do
    printf '\n===== %s %s\n' "$file" "$(date --reference "$file" --iso-8601=seconds)"
    timeout "$timeout_seconds" bunzip2 --stdout "$file" 2>&1
done
