#!/bin/bash
# Asks multipathd for how long each map queues I/O without a path.
{ multipathd show config; multipathd show maps raw format 'map %n %Q'; } | awk '
    $1 == "polling_interval" { interval = $2 }
    $1 == "map" && $2 ~ /^(sbd|data|reserved)$/ {
        seconds = $4 == "chk" ? $3 * interval : $3 + 0
        print $2 " queues " ($3 == "on" ? "without a limit." : "for " seconds " s.")
        correct += $3 != "on" && ($2 == "sbd" ? seconds == 0 : seconds >= 120 && seconds <= 600)
    }
    END { exit correct != 3 }'
