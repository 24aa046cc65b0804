- name: ban-with-and
  task: connectivity
  expected: failed
  why: With and instead of or, a node whose pingd is 0 is not banned.
  apply:
  - 'on':
    - node1
    run: |
      cibadmin --query --xpath "//rsc_location[.//expression[@attribute='pingd']]" > /var/tmp/ban-with-and.xml
      cp -p /var/tmp/ban-with-and.xml /var/tmp/blind-ban-with-and.xml
      old=$(cat /var/tmp/ban-with-and.xml)
      sed -i -E 's/boolean-op="or"/boolean-op="and"/' /var/tmp/ban-with-and.xml
      test "$old" != "$(cat /var/tmp/ban-with-and.xml)"
      cibadmin --replace --xpath "//rsc_location[.//expression[@attribute='pingd']]" --xml-file /var/tmp/ban-with-and.xml
  - 'on':
    - node1
    run: |
      if [ -e /var/tmp/blind-ban-with-and.xml ]; then cat /var/tmp/blind-ban-with-and.xml > /var/tmp/ban-with-and.xml; rm /var/tmp/blind-ban-with-and.xml; fi
      cibadmin --replace --xpath "//rsc_location[.//expression[@attribute='pingd']]" --xml-file /var/tmp/ban-with-and.xml
      rm /var/tmp/ban-with-and.xml
- name: ban-with-integer-lte-zero
  task: connectivity
  expected: passed
  why: An integer comparison with lte 0 bans the same nodes as lt 1.
  apply:
  - 'on':
    - node1
    run: |
      cibadmin --query --xpath "//rsc_location//expression[@attribute='pingd' and @value]" > /var/tmp/ban-with-integer-lte-zero.xml
      cp -p /var/tmp/ban-with-integer-lte-zero.xml /var/tmp/blind-ban-with-integer-lte-zero.xml
      old=$(cat /var/tmp/ban-with-integer-lte-zero.xml)
      sed -i -E 's/ type="[^"]*"//;s/operation="lt"/operation="lte" type="integer"/' /var/tmp/ban-with-integer-lte-zero.xml
      test "$old" != "$(cat /var/tmp/ban-with-integer-lte-zero.xml)"
      old=$(cat /var/tmp/ban-with-integer-lte-zero.xml)
      sed -i -E 's/value="1"/value="0"/' /var/tmp/ban-with-integer-lte-zero.xml
      test "$old" != "$(cat /var/tmp/ban-with-integer-lte-zero.xml)"
      cibadmin --replace --xpath "//rsc_location//expression[@attribute='pingd' and @value]" --xml-file /var/tmp/ban-with-integer-lte-zero.xml
  - 'on':
    - node1
    run: |
      if [ -e /var/tmp/blind-ban-with-integer-lte-zero.xml ]; then cat /var/tmp/blind-ban-with-integer-lte-zero.xml > /var/tmp/ban-with-integer-lte-zero.xml; rm /var/tmp/blind-ban-with-integer-lte-zero.xml; fi
      cibadmin --replace --xpath "//rsc_location//expression[@attribute='pingd' and @value]" --xml-file /var/tmp/ban-with-integer-lte-zero.xml
      rm /var/tmp/ban-with-integer-lte-zero.xml
