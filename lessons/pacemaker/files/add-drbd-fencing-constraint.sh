# On the active node, adds the constraint that crm-fence-peer.sh would add.
findmnt /srv/data > /dev/null || exit 0
clone=$(cibadmin --query | xmllint --xpath "string(//clone[primitive/@type='drbd']/@id)" -)
cibadmin --create --scope constraints --xml-text "
    <rsc_location id='drbd-fence-by-handler-r0-$clone' rsc='$clone'>
      <rule id='leftover-rule' role='Promoted' score='-INFINITY'>
        <expression id='leftover-expression' attribute='#uname' operation='ne' value='$(uname -n)'/>
      </rule>
    </rsc_location>"
