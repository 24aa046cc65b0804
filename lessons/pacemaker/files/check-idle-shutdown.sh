#!/bin/bash
# Checks that Pacemaker had no resource to stop when it last shut down here during the lesson.
# pacemakerd can log "Shutting down Pacemaker" several times during one shutdown.
tail --bytes="+$(cat /var/lib/halab/log-before)" /var/log/pacemaker/pacemaker.log | awk '
    /pacemakerd .*Starting Pacemaker [0-9]/ { stopping = 0 }
    /pacemakerd .*Shutting down Pacemaker/ && !stopping { stopping = seen = 1; busy = 0 }
    /pacemaker-controld .*Result of stop operation/ && stopping { busy = 1 }
    END {
        if (!seen) print "Pacemaker has not shut down cleanly here since the lesson started."
        else if (busy) print "Pacemaker still had to stop resources when it last shut down here. Stop them first, and reboot again."
        else print "No resource was running when Pacemaker last shut down here."
        exit !seen || busy
    }'
