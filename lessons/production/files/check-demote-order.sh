#!/bin/bash
# Checks that the database's address stops after the demotion.
db="//clone[.//primitive[@type='pgsqlms']]/@id"
ip="//primitive[.//nvpair[@name='ip' and @value='{{vip2}}']]/ancestor-or-self::*/@id"
select_order() {
    echo "//rsc_order[not(@kind='Serialize')][
        (@first=$db and @first-action='$1' and @then=$ip and @then-action='$2') or
        resource_set[@action='$1' and */@id=$db]/following-sibling::*[@action='$2' and */@id=$ip]]"
}
stop=$(select_order demote stop) start=$(select_order promote start)
symmetrical="not(contains(' false no n off 0 ', concat(' ', translate(@symmetrical, 'FALSENO', 'falseno'), ' ')))"
case $(cibadmin --query --scope configuration |
    xmllint --xpath "concat(boolean($stop), ' ', boolean(($stop | $start)[$symmetrical]))" -) in
    'true false') echo "The address stops after the demotion." ;;
    'true true') echo "Both order constraints need symmetrical=false, or they contradict each other."; exit 1 ;;
    false*) echo "No constraint orders the demotion before the stop of the address."; exit 1 ;;
    *) echo "The CIB cannot be read."; exit 1 ;;
esac
