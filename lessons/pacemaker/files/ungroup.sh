# Removes every group but keeps its members, provided that no constraint refers to a group.
set -e
resources=$(cibadmin --query --scope resources)
sed -E '/<\/?group/d' <<< "$resources" | cibadmin --replace --scope resources --xml-pipe
