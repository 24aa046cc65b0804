#!/bin/bash
# Lets Apache parse its configuration. On success, prints the directives that decide what it serves
# and to whom. A Listen directive is reduced to its port, and omitted if clients cannot reach it.
#
# Inputs:
#   config_file  Apache's main configuration file
#   config_text  if not empty, the text to test in place of that file

: "${config_file:?}" "${config_text?}"
if [ -n "$config_text" ]; then
  config_file=$(mktemp -p /run)
  trap 'rm "$config_file"' EXIT
  echo "$config_text" > "$config_file"
fi
# -T skips the test for DocumentRoot, which may be on a disk that only the active node has mounted.
output=$(apache2ctl -f "$config_file" -T -t -D DUMP_INCLUDES 2>&1) || {
  grep -vE 'AH00558|AH00112|^Included| \([0-9*]+\) |^Action|error log may' <<< "$output" | head -n 2
  exit 1
}
# shellcheck disable=SC2016  # this is an awk program
sed -n 's/^ *([0-9*]*) //p' <<< "$output" | xargs -d '\n' awk '
  { gsub(/"/, ""); sub(/\/$/, "") }
  $1 == "Listen" && $2 ~ /^(127\.|\[::1\]|localhost)/ { next }
  $1 == "Listen" { sub(/.*:/, "", $2) }
  $1 == "LoadModule" { NF = 2 }
  $1 ~ /^(Listen|LoadModule|DocumentRoot|Alias|ScriptAlias|SetHandler|Require)$/ { $1 = $1; print }
' | sort -u
