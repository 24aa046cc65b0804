- name: status-module-off-on-idle-node
  task: apache
  expected: passed
  why: >-
    The idle node does not load mod_status. A failover still works, because the agent's monitor
    accepts Apache's 404 page. This guide enables the status page on both nodes:
    https://clusterlabs.org/projects/pacemaker/doc/2.1/Clusters_from_Scratch/html/apache.html
  apply:
    - on: [node1, node2]
      run: |
        if mountpoint -q /srv/data; then exit 0; fi
        mkdir /root/status-links
        mv /etc/apache2/mods-enabled/status.* /root/status-links/
        [ ! -e /etc/apache2/mods-enabled/status.load ]

- name: log-directory-on-one-node
  task: apache
  expected: failed
  why: >-
    The shared configuration has an access log in a directory that exists only on the active node.
    Apache refuses to start on the other node. This report shows the same failure on a single
    server: https://github.com/railsmachine/moonshine/issues/129
  apply:
    - on: [node1, node2]
      run: |
        mountpoint -q /srv/data || exit 0
        f=/srv/data/apache/apache2.conf
        mkdir /var/log/apache2/site
        echo 'CustomLog /var/log/apache2/site/access.log "%h %r %>s"' >> $f
        grep -q site/access.log $f
        apache2ctl -t -f $f

- name: order-as-resource-sets
  task: group
  expected: passed
  why: >-
    Two resource sets order the group after the promotion, which has the same effect. Pacemaker
    Explained shows this layout for promotable clones:
    https://clusterlabs.org/projects/pacemaker/doc/3.0/Pacemaker_Explained/html/collective.html
  apply:
    - on: [node1]
      run: |
        cibadmin --create -o constraints -X '<rsc_order id="web-sets" kind="Mandatory">
          <resource_set id="web-sets-1" action="promote">
            <resource_ref id="disk-clone"/></resource_set>
          <resource_set id="web-sets-2" action="start">
            <resource_ref id="web"/></resource_set></rsc_order>'
        cibadmin --delete --xpath '//rsc_order[@then="web"]'
        if cibadmin -Q -o constraints | grep 'then="web"'; then exit 1; fi
