# Moves the resources with the agent type $1, such as IPaddr2, to the front of their groups.
set -e
resources=$(cibadmin --query --scope resources | python3 -c '
import sys, xml.etree.ElementTree as tree
resources = tree.parse(sys.stdin).getroot()
for group in resources.iter("group"):
    group[:] = sorted(group, key=lambda member: member.get("type") != sys.argv[1])
tree.dump(resources)' "$1")
cibadmin --replace --scope resources --xml-text "$resources"
