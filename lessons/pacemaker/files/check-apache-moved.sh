#!/bin/bash
# Checks that Apache runs here, and has failed at least $1 times on the other node.
pgrep -x apache2 > /dev/null || { echo "Apache is not running here."; exit 1; }
count=$(crm_mon --one-shot --output-as=xml | xmllint --xpath "string(//node_history/node[@name!='$(uname -n)']
    /resource_history[@id=//resource[@resource_agent='ocf:heartbeat:apache']/@id]/@fail-count)" -) || exit
echo "Apache runs here, and has a fail count of ${count:-0} on the other node."
[ "$count" = INFINITY ] || [ "${count:-0}" -ge "$1" ]
