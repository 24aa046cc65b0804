#!/bin/bash
# Prints the sampler's log between two readings of the clock, "requested TIME" and "now TIME".
#
# Inputs:
#   log_file   the sampler's log
#   stop_unit  the sampler's systemd unit if it should be stopped first, or empty
: "${log_file:?}" "${stop_unit?}"

echo "requested $EPOCHREALTIME"
[ -z "$stop_unit" ] || systemctl stop "$stop_unit"
cat "$log_file"
echo "now $EPOCHREALTIME"
