#!/bin/bash
# Writes the files of a client.
#
# Inputs:
#   dir          the directory to create
#   program      the text of client.py
#   config       the text of config.json
#   read_script  prints every record that the service has, one per line
: "${dir:?}" "${program:?}" "${config:?}" "${read_script:?}"

mkdir -p "$dir"
printf '%s\n' "$program" > "$dir/client.py"
printf '%s\n' "$config" > "$dir/config.json"
printf '%s\n' "$read_script" > "$dir/read"
