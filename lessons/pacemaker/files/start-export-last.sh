#!/bin/bash
# Moves the NFS export to the end of its group.
cibadmin --query --scope resources > /run/halab-resources.xml
python3 - /run/halab-resources.xml <<END
import sys, xml.etree.ElementTree as tree
file = tree.parse(sys.argv[1])
for group in file.iter("group"):
    group[:] = sorted(group, key=lambda member: member.get("type") == "exportfs")
file.write(sys.argv[1])
END
cibadmin --replace --scope resources --xml-file /run/halab-resources.xml
