#!/bin/bash
# Checks the disk and the timeout of the fence_sbd resource.
fail() { echo "$1"; exit 1; }
pair="//primitive[@type='fence_sbd']/instance_attributes/nvpair"
IFS='|' read -r device timeout default < <(cibadmin --query --scope configuration | xmllint --xpath "concat(
    ${pair}[@name='devices']/@value, '|', ${pair}[@name='pcmk_reboot_timeout']/@value, '|',
    //crm_config//nvpair[@name='stonith-timeout']/@value)" -)
[ "$device" -ef /dev/mapper/sbd ] || fail "No fence_sbd resource has that device."
[[ $device != /dev/dm-* ]] || fail "The name $device can differ between nodes."
timeout=${timeout:-${default:-60}}
seconds=${timeout//[^0-9]/}
case ${timeout,,} in
    *ms*) seconds=$((seconds / 1000)) ;;
    *m*) seconds=$((seconds * 60)) ;;
    *h*) seconds=$((seconds * 3600)) ;;
esac
[[ $(sbd -d "$device" dump) =~ \(msgwait\)\ *:\ ([0-9]+) ]] || fail "sbd cannot read the header."
echo "The fencing timeout is $seconds s, and msgwait is ${BASH_REMATCH[1]} s."
((seconds > BASH_REMATCH[1]))
