# Replaces all resources with a group on node1 that has the virtual IP address and the wiki.
set -e
{{run keep-only-vip.sh}}
# The calculations in the lesson text assume this value.
crm_attribute --type rsc_defaults --name resource-stickiness --update 100
# Fix the placement, so that the lesson text can name the nodes.
crm_standby --node node2 --update on
vip=$(cibadmin --query --scope resources | xmllint --xpath //primitive -)
cibadmin --replace --scope resources --xml-pipe <<END
<resources><group id="wiki">
    $vip
    <primitive id="wiki-server" class="systemd" type="wiki"><operations>
        <op id="wiki-server-monitor-10s" name="monitor" interval="10s" timeout="20s"/>
    </operations></primitive>
</group></resources>
END
crm_resource --wait --timeout 240
crm_standby --node node2 --delete
