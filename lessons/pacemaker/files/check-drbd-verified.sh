#!/bin/bash
# Checks that r0 is configured for an online verify, and that one has finished since the boot.
drbdadm dump r0 | grep -q verify-alg || { echo "The configuration of r0 names no algorithm for the comparison."; exit 1; }
dmesg | grep -qi 'online verify.* done' || { echo "The kernel log shows no finished comparison."; exit 1; }
echo "An online verify has finished."
