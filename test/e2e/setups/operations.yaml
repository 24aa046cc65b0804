- name: acl-covers-all-meta-attributes
  task: acl
  expected: failed
  why: oncall can also change is-managed and every other meta attribute of vip.
  apply:
  - 'on':
    - node1
    run: |
      cibadmin --query --xpath "//acl_permission[@kind='write']" > /var/tmp/acl-covers-all-meta-attributes.xml
      cp -p /var/tmp/acl-covers-all-meta-attributes.xml /var/tmp/blind-acl-covers-all-meta-attributes.xml
      old=$(cat /var/tmp/acl-covers-all-meta-attributes.xml)
      sed -i -E 's|//nvpair\[[^]]*\]|/meta_attributes|' /var/tmp/acl-covers-all-meta-attributes.xml
      test "$old" != "$(cat /var/tmp/acl-covers-all-meta-attributes.xml)"
      cibadmin --replace --xpath "//acl_permission[@kind='write']" --xml-file /var/tmp/acl-covers-all-meta-attributes.xml
  - 'on':
    - node1
    run: |
      if [ -e /var/tmp/blind-acl-covers-all-meta-attributes.xml ]; then cat /var/tmp/blind-acl-covers-all-meta-attributes.xml > /var/tmp/acl-covers-all-meta-attributes.xml; rm /var/tmp/blind-acl-covers-all-meta-attributes.xml; fi
      cibadmin --replace --xpath "//acl_permission[@kind='write']" --xml-file /var/tmp/acl-covers-all-meta-attributes.xml
      rm /var/tmp/acl-covers-all-meta-attributes.xml
- name: log-writable-through-group
  task: alert
  expected: passed
  why: hacluster can write to the root-owned log through its group haclient.
  apply:
  - 'on':
    - node1
    - node2
    - node3
    run: |
      test "$(stat -c %U /var/log/cluster-events.log)" = hacluster
      chown root:haclient /var/log/cluster-events.log
      chmod 664 /var/log/cluster-events.log
      runuser -u hacluster -- test -w /var/log/cluster-events.log
  - 'on':
    - node1
    - node2
    - node3
    run: |
      chown hacluster:root /var/log/cluster-events.log
      chmod 644 /var/log/cluster-events.log
