#!/bin/bash
# Prints "NAME SHA256" for each parameter of a resource, after Pacemaker has applied the rules for
# one node. Values are hashed, because they can be secret.
#
# Inputs:
#   resource  the resource's ID
#   node      the name of the node

: "${resource:?}" "${node:?}"
digests=$(crm_resource --digests --resource "$resource" --node "$node" --output-as=xml) || exit
parameters=$(xmllint --xpath '//digest[@type="all"]/parameters' - <<< "$digests") || exit
grep -o '[^ ]*="[^"]*"' <<< "$parameters" | while read -r pair; do
  hash=$(sha256sum <<< "$pair")
  echo "${pair%%=*} ${hash:0:16}"
done
