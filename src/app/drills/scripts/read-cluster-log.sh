#!/bin/bash
# Prints recent journal lines of the cluster's units, followed by "now TIME".
#
# Inputs:
#   units            the unit names, separated by spaces
#   pattern          an extended regular expression that selects the lines
#   max_age_seconds  how far back to read
: "${units:?}" "${pattern:?}" "${max_age_seconds:?}"

unit_options=()
for unit in $units; do unit_options+=("--unit=$unit"); done
journalctl --no-pager --output=short-unix --since="-${max_age_seconds}s" "${unit_options[@]}" |
  grep -E "$pattern"
echo "now $(date +%s.%N)"
