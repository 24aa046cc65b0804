#!/bin/bash
# Writes a file and its parent directories.
#
# Inputs:
#   path    the absolute path
#   mode    the permissions, in octal
#   base64  the content
: "${path:?}" "${mode:?}" "${base64?}"

base64 --decode <<< "$base64" | install -D --no-target-directory --mode="$mode" /dev/stdin "$path"
