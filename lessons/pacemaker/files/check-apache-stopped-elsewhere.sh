#!/bin/bash
# Checks that Apache runs here, and that the cluster's last action for it on the other node was a stop.
# After a cleanup, the other node's history has only a probe, until the service moves away from it.
pgrep -x apache2 > /dev/null || { echo "Apache is not running here."; exit 1; }
stops=$(cibadmin --query | xmllint --xpath "count(//node_state[@uname!='$(uname -n)']
    //lrm_resource[@type='apache']/lrm_rsc_op[@operation='stop'])" -) || exit
[ "$stops" != 0 ] || { echo "Apache runs here, but the cluster has no record of a move. Move the group to the other node."; exit 1; }
echo "Apache has moved here from the other node."
