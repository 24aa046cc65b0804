#!/bin/bash
# Checks that the user $1 can write nothing in the CIB, except the meta attributes of the optional
# resource $2.
writable="(//* | //@*)[contains(namespace-uri(), 'writable')]
    [not(ancestor-or-self::*[local-name() = 'meta_attributes']/parent::*[@id='$2'])]"
read -r count name id < <({{run print-access.sh}} "$1" |
    xmllint --xpath "concat(count($writable), ' ', local-name($writable), ' ', $writable/@id)" - 2> /dev/null)
[ -n "$count" ] || { echo "cibadmin could not evaluate the ACLs of $1."; exit 1; }
[ "$count" = 0 ] || { echo "$1 may write to $name${id:+ $id}."; exit 1; }
echo "No ${2:+other }part of the CIB is writable."
