#!/bin/bash
# Adds a rule that gives the resource nfsd another server scope on the idle node.
set -e
active=$(crm_resource --quiet --locate --resource nfsd)
cibadmin --modify --scope resources --xml-text "<primitive id='nfsd'>
  <instance_attributes id='idle-scope' score='100'>
    <rule id='idle-scope-rule'>
      <expression id='idle-scope-node' attribute='#uname' operation='ne' value='$active'/>
    </rule>
    <nvpair id='idle-scope-value' name='nfs_server_scope' value='other'/>
  </instance_attributes>
</primitive>"
