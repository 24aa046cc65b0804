# Succeeds if drbdadm reads far as a resource on top of r0 that replicates to storage.
dump=$(drbdadm dump far 2>&1) || { echo "drbdadm cannot read the resource far: $dump"; exit 1; }
dump=$(grep -v '^#' <<< "$dump" | tr -s ' \n' ' ')
require() { grep -qP "$1" <<< "$dump" || { echo "$2"; exit 1; }; }
require ' protocol A;' "far does not use protocol A."
require ' stacked-on-top-of r0 \{[^}]*\{?[^}]*\}?[^}]* {{vip2}}:\d+;' "far is not stacked on r0 with the address {{vip2}}."
require ' on storage \{.* /dev/vdb;' "far does not use /dev/vdb on storage."
echo "far is defined as required."
