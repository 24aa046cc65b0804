#!/bin/bash
# Checks that the user $1 can read the whole CIB, except the contents of the resources of the
# optional class $2.
denied="(//* | //@*)[contains(namespace-uri(), 'denied')]
    [not(ancestor::*[local-name() = 'primitive'][@*[local-name() = 'class'] = '$2'])]"
read -r count name id < <({{run print-access.sh}} "$1" |
    xmllint --xpath "concat(count($denied), ' ', local-name($denied), ' ', ($denied)[1]/@*[local-name() = 'id'])" - 2> /dev/null)
[ -n "$count" ] || { echo "cibadmin could not evaluate the ACLs of $1."; exit 1; }
[ "$count" = 0 ] || { echo "$1 may not read $name${id:+ $id}."; exit 1; }
echo "No ${2:+other }part of the CIB is hidden."
