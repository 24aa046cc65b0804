#!/bin/bash
# Checks that the NFS server runs here with a server scope, and would get the same scope on any node.
grep -qs '^NFS_SERVER_SCOPE=.' /run/sysconfig/nfs-server-scope ||
    { echo "No NFS server with a server scope is running here."; exit 1; }
scopes="//primitive[@type='nfsserver']/instance_attributes/nvpair[@name='nfs_server_scope']"
# In XPath, != is true if any two members of the sets differ.
varies=$(cibadmin --query --scope resources |
    xmllint --xpath "$scopes/@value != $scopes/@value or (count($scopes) = 1 and $scopes/../rule)" -) || exit
[ "$varies" = false ] ||
    { echo "nfs_server_scope has several values or depends on a rule. Set one value for both nodes."; exit 1; }
echo "The server scope is $(sed -n 's/^NFS_SERVER_SCOPE=//p' /run/sysconfig/nfs-server-scope)."
