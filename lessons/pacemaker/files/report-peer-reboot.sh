# Prints how the other node last left, from what Pacemaker has logged here since the lesson started.
tail --bytes="+$(cat /var/lib/halab/log-before)" /var/log/pacemaker/pacemaker.log | awk '
    /pacemakerd .*Starting Pacemaker [0-9]/ { seen = ""; left = shot = 0 }
    /pacemaker-controld .* was terminated / { shot = 1 }
    /pacemaker-controld .* state is now lost/ { left = 1 }
    /pacemaker-controld .* state is now member/ && left { seen = shot ? "shot" : "in order"; left = shot = 0 }
    END {
        if (seen == "in order") print "The other node left cleanly and rejoined."
        else if (seen == "shot") print "The other node was fenced."
        else print "The other node has not left and rejoined since this node started."
    }'
