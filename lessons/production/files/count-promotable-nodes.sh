#!/bin/bash
# Prints how many nodes have a positive promotion score for the database.
count=$(cibadmin --query --scope configuration | xmllint --xpath "count(//nodes/node[
    .//nvpair[@name=concat('master-', //primitive[@type='pgsqlms']/@id) and @value > 0]])" -) || exit 1
echo "$count of 3 nodes can be the primary."
