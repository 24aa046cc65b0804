#!/bin/bash
# Checks that each write permission of oncall selects the target-role of vip. This also finds a
# permission for an element that does not exist yet, such as the constraint of a move.
meta='<meta_attributes id="vip-meta_attributes">'
for role in Started Stopped; do
    meta+="<nvpair id=\"vip-meta_attributes-target-role\" name=\"target-role\" value=\"$role\"/>"
done
cib=$(cibadmin --query) || exit 1
cib=$(sed "/<primitive .*id=\"vip\"/a $meta</meta_attributes>" <<< "$cib")
query() { xmllint --xpath "$1" - <<< "$cib"; }
groups=" $(id --name --groups oncall 2> /dev/null) " || { echo "There is no user oncall."; exit 1; }
permissions="//acl_role[@id = (//acl_target[@name = 'oncall' or (not(@name) and @id = 'oncall')] |
    //acl_group[contains('$groups', concat(' ', @name, ' ')) or (not(@name) and contains('$groups', concat(' ', @id, ' ')))]
    )/role/@id]/acl_permission[@kind = 'write']"
count=$(query "count($permissions)")
for ((i = 1; i <= count; i++)); do
    permission="($permissions)[$i]"
    IFS=';' read -r id type reference xpath < <(query "concat($permission/@id, ';', $permission/@object-type, ';',
        $permission/@reference, ';', normalize-space($permission/@xpath))")
    xpath=${xpath:-//${type:-*}${reference:+[@id=\'$reference\']}}
    [ "$(query "boolean(($xpath)/ancestor-or-self::*[1]/descendant-or-self::nvpair[@name = 'target-role'][../../@id = 'vip'])")" = true ] ||
        { echo "The write permission $id does not select the target-role of vip."; exit 1; }
done
echo "No write permission has another purpose."
