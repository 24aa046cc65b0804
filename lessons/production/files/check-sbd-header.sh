#!/bin/bash
# Checks the timeouts on the SBD disk.
sbd -d /dev/mapper/sbd dump 2>&1 | awk '/\(watchdog\)/ { watchdog = $NF } /\(msgwait\)/ { msgwait = $NF }
    END {
        print watchdog ? "The watchdog timeout is " watchdog " s, and msgwait is " msgwait " s." : "sbd cannot read a header from /dev/mapper/sbd."
        exit !(watchdog >= 20 && msgwait >= 2 * watchdog)
    }'
