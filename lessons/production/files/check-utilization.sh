#!/bin/bash
# Checks the utilization of the nodes and the reports, and prints the placement strategy.
fail() { echo "$1"; exit 1; }
memory="utilization/nvpair[@name='memory']/@value"
read -r nodes reports strategy < <(cibadmin --query --scope configuration | xmllint --xpath "concat(
    count(//nodes/node[$memory = 4096]), ' ',
    count(//primitive[@id='report1' or @id='report2'][$memory = 3072 or (not($memory) and @template = //template[$memory = 3072]/@id)]), ' ',
    //crm_config//nvpair[@name='placement-strategy']/@value)" -)
[ "$nodes" = 3 ] || fail "The utilization memory=4096 is set on $nodes of 3 nodes."
[ "$reports" = 2 ] || fail "The utilization memory=3072 is set on $reports of 2 reports."
echo "placement-strategy is ${strategy:-default}."
