#!/bin/bash
# Prints the id of the first resource with the agent type $1, such as apache, if there is one.
cibadmin --query | xmllint --xpath "string(//primitive[@type='$1']/@id)" -
