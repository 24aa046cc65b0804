# Gives an empty cluster a virtual IP address that prefers node1, and disables fencing.
set -e
for _ in {1..90}; do
    if crm_mon -1 2> /dev/null | grep -q 'Online: \[ node1 node2 \]'; then break; fi
    sleep 2
done
crm_attribute --name stonith-enabled --update false
# Prefer node1: each reset of that node moves the address to node2 and back.
cibadmin --create --scope resources --xml-text '
    <primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2">
        <instance_attributes id="vip-parameters">
            <nvpair id="vip-ip" name="ip" value="{{vip}}"/>
            <nvpair id="vip-netmask" name="cidr_netmask" value="{{prefix}}"/>
            <nvpair id="vip-nic" name="nic" value="{{device}}"/>
        </instance_attributes>
        <operations><op id="vip-monitor" name="monitor" interval="10s" timeout="20s"/></operations>
    </primitive>'
cibadmin --create --scope constraints --xml-text '<rsc_location id="vip-home" rsc="vip" node="node1" score="100"/>'
crm_resource --wait --timeout 120
