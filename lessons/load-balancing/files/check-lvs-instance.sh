#!/bin/bash
# Succeeds if the VRRP instance of {{vip2}} follows neither HAProxy nor the instance of {{vip}}.
dump=/tmp/keepalived.data
exec 9> /run/vrrp-status.lock && flock 9
rm -f $dump
{ read -r pid < /run/vrrp.pid && kill -USR1 "$pid"; } 2> /dev/null ||
    { echo "keepalived runs no VRRP instance."; exit 1; }
until grep -qs '< Interfaces >' $dump; do
    ((SECONDS < 3)) || { echo "keepalived does not report its state."; exit 1; }
    sleep 0.1
done
awk '
    function fail(problem) { print problem; exit 1 }
    /< Interfaces >/ { exit }
    /^ [^ ]/ { block = $0; sub(/^[^=]*= /, "", block); list = ""; next }
    /^   (Command|Process) = .*(haproxy|\/alive|127\.0\.0\.1|localhost)/ { tests_haproxy[block] = 1 }
    /^   [^ ]/ { list = $0; next }
    !/^     [^ ]/ { next }
    list ~ /Virtual IP/ { sub(/\/.*/, "", $1); instance[$1] = block }
    list ~ /member instances/ { group[$1] = block }
    # Without preemption, a script or process that has a weight moves nothing.
    list ~ /Tracked (scripts|processes)/ && $3 == 0 { sub(/,$/, "", $1); tracker[block, ++count[block]] = $1 }
    END {
        web = instance["{{vip}}"]; lvs = instance["{{vip2}}"]
        if (lvs == "") fail("No VRRP instance has {{vip2}}.")
        if (lvs == web) fail("The instance " lvs " has both addresses.")
        if (group[lvs] != "" && group[lvs] == group[web]) fail("A sync group moves " lvs " together with " web ".")
        # If the other instance tracks only one script, that is its test of HAProxy.
        if (count[web] == 1) tests_haproxy[tracker[web, 1]] = 1
        for (i = 1; i <= count[lvs]; i++)
            if (tests_haproxy[tracker[lvs, i]]) fail("The instance " lvs " tracks " tracker[lvs, i] ", which tests HAProxy.")
        print "The instance " lvs " does not track HAProxy."
    }' $dump
