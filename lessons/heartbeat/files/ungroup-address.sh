#!/bin/bash
# Takes the resource vip out of its group. Stickiness keeps the address on its node.
set -e
crm_resource --resource vip --meta --set-parameter resource-stickiness --parameter-value 100
resources=$(cibadmin --query --scope resources | python3 -c '
import sys, xml.etree.ElementTree as tree
resources = tree.parse(sys.stdin).getroot()
group = resources.find("group")
address = next(member for member in group if member.get("id") == "vip")
group.remove(address)
resources.append(address)
tree.dump(resources)')
cibadmin --replace --scope resources --xml-text "$resources"
