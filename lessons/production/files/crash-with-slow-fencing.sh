#!/bin/bash
# Delays power fencing by 30 seconds, and then powers this node off.
for id in $(cibadmin --query | xmllint --xpath "//primitive[@type='fence_virt']/@id" - | cut -d '"' -f 2); do
    cibadmin --modify --scope resources --xml-text "<primitive id='$id'><instance_attributes id='drill-delay-$id' score='1'>
        <nvpair id='drill-delay-$id-base' name='pcmk_delay_base' value='30s'/></instance_attributes></primitive>"
done
crm_resource --wait --timeout 60
# Recent changes to configuration files must survive the crash.
sync -f /
systemd-run --quiet --on-active=3 --timer-property=AccuracySec=100ms sh -c 'echo o > /proc/sysrq-trigger'
