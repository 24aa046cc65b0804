#!/bin/bash
# Prints the drbdsetup commands that would bring a running DRBD resource in line with its
# configuration files. Prints nothing if they agree, and changes nothing.
#
# Inputs:
#   resource  the name of the DRBD resource

: "${resource:?}"
set -o pipefail
# Keep the command and its object. The options can contain a shared secret.
drbdadm --dry-run adjust "$resource" | cut -d ' ' -f 1-3
