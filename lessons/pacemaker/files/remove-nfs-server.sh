#!/bin/bash
# Removes the NFS server and its export from the cluster, but keeps DRBD, the file system and the address.
set -e
cibadmin --query > /run/halab-cib.xml
nfs=$(xmllint --xpath "//primitive[@type='nfsserver' or @type='exportfs']/@id" /run/halab-cib.xml 2> /dev/null | sed 's/.*="\(.*\)"/\1/')
if [ -z "$nfs" ]; then exit 0; fi
# Stop them before deleting them: an orphan gets only 20 seconds to stop.
for id in $nfs; do
    crm_resource --resource "$id" --meta --set-parameter target-role --parameter-value Stopped > /dev/null
done
crm_resource --wait --timeout 240
cibadmin --query > /run/halab-cib.xml
python3 - /run/halab-cib.xml <<END
import sys, xml.etree.ElementTree as tree
file = tree.parse(sys.argv[1])
resources, constraints = file.find(".//resources"), file.find(".//constraints")
# Restore the end state of the lesson drbd: the file system follows the promoted disk, and the address is unconstrained.
disk = resources.find("clone/primitive[@type='drbd']/..")
data = resources.find(".//primitive[@type='Filesystem']")
vip = resources.find(".//primitive[@type='IPaddr2']")
resources[:] = [disk, data, vip]
disk, data = disk.get("id"), data.get("id")
constraints[:] = [
    tree.Element("rsc_colocation", {
        "id": f"colocation-{data}-{disk}-INFINITY", "score": "INFINITY",
        "rsc": data, "with-rsc": disk, "with-rsc-role": "Promoted"}),
    tree.Element("rsc_order", {
        "id": f"order-{disk}-{data}-mandatory", "kind": "Mandatory",
        "first": disk, "first-action": "promote", "then": data, "then-action": "start"}),
]
file.write(sys.argv[1])
END
cibadmin --replace --scope configuration --xml-file /run/halab-cib.xml
crm_resource --wait --timeout 240
