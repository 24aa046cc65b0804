#!/bin/bash
# Prints the records that the service has, and no other lines. Fails if they cannot be read.
#
# Inputs:
#   dir     the client's directory
#   server  the server to read from, or empty
: "${dir:?}" "${server?}"
set -o pipefail

server=$server bash "$dir/read" | tr -d '\0\r' | sed -nE '/^[0-9]{13}$/p'
