#!/bin/bash
# Runs Pacemaker's scheduler on a copy of the CIB in which one node has failed. Prints the first
# transition graph, a line "---", and the final status in crm_mon's XML format.
#
# Inputs:
#   failed_node  the name of the node that fails
#   has_quorum   "true" if the remaining nodes have quorum, or "false"

: "${failed_node:?}" "${has_quorum:?}"
set -e
dir=$(mktemp -d -p /run)
trap 'rm -rf "$dir"' EXIT
cd "$dir"
simulate() {
  crm_simulate --xml-file cib --simulate --save-graph graph --save-output next "$@" > log 2>&1 ||
    { tail -n 3 log; exit 1; }
  mv next cib
}
cibadmin --query > cib
simulate --node-fail "$failed_node" --quorum "$has_quorum"
# The attributes are large, and can contain the password of a fence device.
grep -v '^ *<attributes .*/>$' graph
echo ---
# Resources that depend on a promotion only start in a later transition.
for _ in 1 2 3; do
  grep -q ' operation="\(start\|promote\)"' graph || break
  simulate
done
CIB_file=cib crm_mon --output-as=xml --inactive
