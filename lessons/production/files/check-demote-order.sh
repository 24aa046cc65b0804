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
# Pacemaker reads the older score only if the constraint has no kind.
mandatory="not(@kind='Optional' or (not(@kind) and @score='0'))"
case $(cibadmin --query --scope configuration |
    xmllint --xpath "concat(boolean($stop), ' ', boolean(($stop | $start)[$symmetrical]), ' ', boolean(($stop)[$mandatory]))" -) in
    'true false false') echo "The address stops after the demotion." ;;
    'true false true') echo "The order of the demotion and the stop is mandatory, which can block a shutdown. Make it optional."; exit 1 ;;
    'true true '*) echo "Both order constraints need symmetrical=false, or they contradict each other."; exit 1 ;;
    false*) echo "No constraint orders the demotion before the stop of the address."; exit 1 ;;
    *) echo "The CIB cannot be read."; exit 1 ;;
esac
