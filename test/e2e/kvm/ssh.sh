#!/bin/bash
# Runs a command on the emulated host. A user's commands share one SSH connection, and therefore one
# logind session.
#
#   ssh.sh DIR USER COMMAND [ARGUMENT ...]
set -euo pipefail
dir=$1 user=$2
shift 2
exec ssh -F "$dir/ssh_config" "$user@kvm-host" "${*@Q}"
