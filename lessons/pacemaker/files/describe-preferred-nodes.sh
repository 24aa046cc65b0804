#!/bin/bash
# Names the nodes that location constraints prefer for each service. The scheduler's scores cannot
# show this, because they include stickiness.
cib=$(cibadmin --query --scope configuration)

list_preferred_nodes() { # unit, address
    local ids="//primitive[@type='$1' or .//nvpair[@value='$2']]/ancestor-or-self::*/@id"
    local positive="[@score > 0 or @score = 'INFINITY' or @score = '+INFINITY']"
    local by_node="//rsc_location[@rsc = $ids]$positive/@node"
    local by_rule="//rsc_location[@rsc = $ids]/rule$positive/expression[@attribute='#uname'][@operation='eq']/@value"
    xmllint --xpath "$by_node | $by_rule" - <<< "$cib" 2> /dev/null |
        sed 's/.*="\(.*\)"/\1/' | sort -u | xargs
}

wiki=$(list_preferred_nodes wiki '{{vip}}')
tickets=$(list_preferred_nodes tickets '{{vip2}}')
echo "Location constraints prefer the wiki on ${wiki:-no node}, and the ticket system on ${tickets:-no node}."
