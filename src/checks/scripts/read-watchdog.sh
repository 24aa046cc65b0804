#!/bin/bash
# Prints SBD's settings, then the identity, state and timeout of each kernel watchdog device.
# Succeeds even if any of the files is missing.
#
# Inputs: none.

grep -hs '^SBD_' /etc/default/sbd
grep -Hs . /sys/class/watchdog/watchdog*/{identity,state,timeout}
true
