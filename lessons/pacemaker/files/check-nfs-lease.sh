#!/bin/bash
# Checks that the grace period lasts long enough for every client to notice a restart.
# Both settings default to 90 seconds.
lease_seconds=$(nfsconf --get nfsd lease-time) || lease_seconds=90
grace_seconds=$(nfsconf --get nfsd grace-time) || grace_seconds=90
echo "The lease time is $lease_seconds s, and the grace period is $grace_seconds s."
[ "$lease_seconds" -le "$grace_seconds" ]
