# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: web-server
title: Apache in a resource group
minutes: 35
machines: 2
requires: [drbd]
start:
  description: Installing a CGI script that stores test records, and removing the cluster's NFS server, if present
  steps:
    - on: storage
      run: "{{run stop-clerks.sh}}"
    - on: node1
      run: "{{run remove-nfs-server.sh}}"
    - on: nodes
      run: "{{run install-keep.sh}}"
    - on: all
      run: "{{install send-record}} /usr/local/sbin/send-record"
entry:
  - membership: { nodes: all, quorate: true }
  - online: { nodes: all, dc: true }
  - use: drbd-in-sync
  - use: drbd-promoted
  - use: data-mounted
  - use: vip-running
  - hosts: { name: "{{vname}}", ip: "{{vip}}", on: all }
tasks:
  - id: site
    title: Put the site on the replicated disk
    timeout: 60
    wait: false
    checks:
      - use: apache-unit-disabled
      - command:
          description: /srv/data/apache/apache2.conf and the pages that it serves are on the replicated disk
          on: one-node
          run: &site "{{run describe-site.sh}}"
          matches: configuration is on /dev/drbd0, the pages of \S+ on /dev/drbd0
      - command:
          description: the configuration's ServerName is {{vname}}
          on: one-node
          run: |
            conf=/srv/data/apache/apache2.conf
            [ -f $conf ] || { echo "There is no $conf here."; exit 1; }
            grep -ihw ServerName $conf || { echo "There is no ServerName in $conf."; exit 1; }
          matches: ^\s*[Ss]erver[Nn]ame\s+"?(http://)?{{vname}}
    hints:
      - Run `findmnt /srv/data` on both nodes, and create the files on the node where it prints a result. On the passive node, /srv/data is an empty directory on the local disk.
      - Create /srv/data/www/index.html and /srv/data/apache/apache2.conf. The lesson text has a complete apache2.conf. `sudo apache2ctl -t -f /srv/data/apache/apache2.conf` reports any syntax errors.
    undo:
      - description: apache2.service disabled at boot
        on: node2
        run: |
          systemctl enable --quiet --no-reload apache2.service
        redo: systemctl disable --quiet --no-reload apache2.service
      - description: the pages on the replicated disk (they are on each node's local disk)
        on: nodes
        run: |
          {{run edit-file.sh}} /srv/data/apache/apache2.conf s,/srv/data/www,/var/www/html,
        redo: |
          {{run restore-file.sh}} /srv/data/apache/apache2.conf
      - description: the virtual host name
        on: nodes
        run: |
          {{run edit-file.sh}} /srv/data/apache/apache2.conf /ServerName/d
        redo: |
          {{run restore-file.sh}} /srv/data/apache/apache2.conf

  - id: group
    title: Group the file system and the virtual IP
    timeout: 240
    checks:
      - use: data-after-drbd
      - ordered: { first: &data { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/data } }, then: &vip { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" } } }
      - use: data-with-drbd
      - colocated: { resource: *vip, with: *data }
      - use: data-mounted
      - use: vip-running
      - command:
          description: The file system and the virtual IP are in one group
          on: node1
          run: "{{run check-in-data-group.sh}} IPaddr2"
      - command:
          description: No constraint refers to a member instead of the group
          on: node1
          run: "{{run check-group-constraints.sh}}"
    hints:
      - Create the group first, and then list the constraints. You need one colocation and one order constraint, and both must refer to the group.
      - |
        The colocation needs the clone's Promoted role, and the order constraint needs its promote action.
        <!-- pcs -->
        Repeat the two constraint commands of the DRBD lesson with `web` in place of `data`. Then give the ids of the old constraints to `sudo pcs constraint delete`.
        <!-- crmsh -->
        crmsh keeps both when it rewrites the constraints, so you need only `sudo crm configure group`, followed by the name of the group and its members.
        <!-- end -->
    undo:
      - description: constraints on the group (they refer to the file system)
        on: node1
        run: |
          cibadmin --query --scope constraints | sed 's/="web"/="data"/' |
              cibadmin --replace --scope constraints --xml-pipe
        redo: configuration
      - description: the order constraint that starts the group after DRBD is promoted
        on: node1
        run: |
          cibadmin --delete-all --force --xpath "//rsc_order"
        redo: configuration
      - description: the colocation of the group with the promoted DRBD instance
        on: node1
        run: |
          cibadmin --delete-all --force --xpath "//rsc_colocation"
        redo: configuration
      - description: the virtual IP in the group
        on: node1
        run: |
          vip=$(cibadmin --query --xpath "//primitive[@type='IPaddr2']")
          cibadmin --delete --xpath "//primitive[@type='IPaddr2']"
          cibadmin --create --scope resources --xml-text "$vip"
        redo: configuration

  - id: apache
    title: Add Apache as a cluster resource
    syllabus: [cfs/apache, lpic/architectures, lpic/pcs, lpic/crmsh]
    timeout: 240
    checks:
      - resource: { agent: "ocf:heartbeat:apache", with: { configfile: /srv/data/apache/apache2.conf }, started: once, on: one-node, monitor: true }
      - ordered: { first: *data, then: &apache { agent: "ocf:heartbeat:apache" } }
      - ordered: { first: *vip, then: *apache }
      - colocated: { resource: *apache, with: *vip }
      - command:
          description: Apache is a member of the group
          on: node1
          run: "{{run check-in-data-group.sh}} apache"
      - operation: { agent: "ocf:heartbeat:apache", name: monitor, interval-at-most: 10 }
      - command:
          description: the monitor's statusurl points to localhost, and the status page responds
          on: one-node
          run: |
            url=$(cibadmin --query --xpath "//primitive[@type='apache']//nvpair[@name='statusurl']" 2> /dev/null | sed -n 's/.* value="\([^"]*\)".*/\1/p')
            [ -n "$url" ] || { echo "The resource has no statusurl."; exit 1; }
            pgrep -x apache2 > /dev/null || { echo "Apache is not running here."; exit 1; }
            echo "$url: $(curl -s -o /dev/null --max-time 2 -w '%{http_code}' "$url")"
          matches: "^http://(localhost|127\\.0\\.0\\.1|\\[::1\\])(:\\d+)?/\\S*: 200$"
      - command:
          description: /srv/data/apache/apache2.conf and the pages that it serves are on the replicated disk
          on: one-node
          run: *site
          matches: configuration is on /dev/drbd0, the pages of \S+ on /dev/drbd0
      - use: apache-unit-disabled
      - use: page-served
      - failover: {}
    hints:
      - Use the agent ocf:heartbeat:apache. It needs the path of the configuration file and the URL of the status page. Add the resource to the end of the group.
      - Set configfile=/srv/data/apache/apache2.conf and statusurl=http://127.0.0.1/server-status. Do not use {{vname}} in statusurl, or every network problem will count as an Apache failure. If Apache does not start, `sudo crm_mon -1` shows where it failed, and `sudo journalctl -u pacemaker -g apache` on that node shows why.
      - |
        <!-- pcs -->
        End `pcs resource create --future` with `group web`.
        <!-- crmsh -->
        In `sudo crm configure`, enter `primitive` and `modgroup` before you commit.
        <!-- end -->
    undo:
      - description: Apache in the group
        on: node1
        run: "{{run remove-last-from-group.sh}} apache"
        redo: configuration
      - description: a short enough monitor interval (it is 60 s)
        on: node1
        run: "{{run set-operation.sh}} apache monitor interval 60s"
        redo: configuration
      - description: the monitor operation
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@type='apache']/operations/op[@name='monitor']"
        redo: configuration
      - description: a statusurl on localhost (the monitor uses the virtual host name)
        on: node1
        run: |
          crm_resource --resource apache --set-parameter statusurl --parameter-value http://{{vname}}/server-status > /dev/null
        redo: configuration
      - description: the start order within the group
        on: node1
        run: |
          crm_resource --resource web --meta --set-parameter ordered --parameter-value false > /dev/null
        redo: configuration
      - description: apache2.service disabled at boot
        on: node2
        run: |
          systemctl enable --quiet --no-reload apache2.service
        redo: systemctl disable --quiet --no-reload apache2.service

  - id: handover
    title: Switch the service over to the other node
    timeout: 240
    exercise: true
    checks:
      - standby: { nodes: one }
      - use: apache-running
      - use: page-served
    hints:
      - "`sudo crm_mon -1` shows which node runs the group. In the virtual IP lesson, you learned how to move all resources off a node."
      - Put the active node in standby. All of its resources move to the other node, including DRBD's promoted role.

  - id: return
    title: Bring the node back
    timeout: 240
    exercise: true
    checks:
      - standby: { nodes: none }
      - online: { nodes: all, dc: true }
      - use: drbd-in-sync
      - use: drbd-promoted
      - use: apache-running
      - use: data-with-drbd
      - use: data-after-drbd
      - use: drbd-synchronous
      - use: apache-unit-disabled
    hints:
      - A node in standby cannot take over. `sudo crm_mon -1` shows which node is in standby.
      - |
        <!-- pcs -->
        The opposite of `standby` is `unstandby`.
        <!-- crmsh -->
        The opposite of `standby` is `online`.
        <!-- end -->
        Give DRBD a few seconds to resynchronise.
drills:
  - id: apache-killed
    title: Apache crashes
    question:
      text: Recovery begins with a stop, but Apache is already dead. What happens?
      choices:
        - The stop fails, and Apache stays down
        - The cluster starts Apache again
        - The cluster waits until you clean up
      answer: The cluster starts Apache again
    compare: apache crashes
    active: *apache
    fault: { stop-resource: { agent: "ocf:heartbeat:apache" } }
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: storage, maxSeconds: 90, minSeconds: 0 }
    timeout: 90
    then:
      - use: apache-running
      - { use: page-served, with: { from: nodes } }
    after:
      - online: { nodes: all, dc: true }
      - use: apache-running
  - id: power-cut
    title: Cut the power to the active node
    question:
      text: The old node cannot confirm that it has stopped. What does the survivor do?
      choices:
        - It waits for that confirmation
        - It serves Debian's default page
        - It takes over and serves your site
      answer: It takes over and serves your site
    compare: power cut, apache on DRBD
    active: *apache
    fault: { power-off: "{{active}}" }
    outage: { command: send-record, from: storage, maxSeconds: 300, minSeconds: 0 }
    timeout: 240
    then:
      - command: &kept
          description: every record that was acknowledged to the client is present
          on: storage
          run: "{{run check-sent-records.sh}}"
          matches: All acknowledged records
        machines: 3
        proves: data-kept
      - use: data-mounted
      - use: apache-running
      - command:
          description: the survivor serves the same site from the replicated disk
          on: one-node
          run: *site
          matches: configuration is on /dev/drbd0, the pages of \S+ on /dev/drbd0
      - command:
          description: the page is available again
          on: one-node
          run: curl -fsS --max-time 2 http://{{vname}}/
          matches: \S
    after:
      - membership: { nodes: all, quorate: true }
      - online: { nodes: all, dc: true }
      - use: drbd-in-sync
      - use: apache-unit-disabled
      - use: apache-running
      - use: page-served
      - command: *kept
        machines: 3
coldStart:
  start: [{ on: nodes, run: systemctl start corosync pacemaker }]
  tasks: [group, apache, return]
  client: { command: "curl -fsS --max-time 3 http://{{vname}}/", from: storage }
challenge:
  title: Serve a second site
  timeout: 120
  setup:
    - on: nodes
      run: |
        mountpoint --quiet /srv/data || exit 0
        echo 'Staff only' | install -D -m 644 /dev/stdin /srv/data/staff/index.html
  checks:
    - { use: vip-running, with: { ip: "{{vip2}}" } }
    - colocated: { resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip2}}" } }, with: *data }
    - use: apache-running
    - http: { url: "http://{{vip2}}/", from: all, contains: Staff only }
    - command:
        description: "{{vname}} still serves the original page"
        on: node1
        run: |
          page=$(curl -fs --max-time 3 http://{{vname}}/) || { echo "{{vname}} serves no page."; exit 1; }
          [[ $page = *'Staff only'* ]] && echo "{{vname}} serves the staff's page." || echo "{{vname}} has its own page."
        matches: its own page
    - command:
        description: The second site is configured on the replicated disk
        on: one-node
        run: |
          grep -rqsE '^[^#]*/srv/data/staff' /srv/data/apache || { echo "No file in /srv/data/apache refers to /srv/data/staff."; exit 1; }
          echo "The configuration in /srv/data/apache refers to /srv/data/staff."
    - failover: {}
  hints:
    - The new site needs all three layers. Its data is in place. Where do the address and the configuration belong?
    - Add a second IPaddr2 resource to the group, and a virtual host with its own `DocumentRoot` to your apache2.conf. Let the cluster restart Apache.
    - The status 403 means that no `<Directory>` section grants access to the new directory.
  undo:
    - description: the original page (both addresses serve the staff's page)
      on: nodes
      run: |
        {{run edit-file.sh}} /srv/data/www/index.html 's/.*/Staff only/'
      redo: |
        {{run restore-file.sh}} /srv/data/www/index.html
takeaways:
  - The members of a resource group run on the same node. They start in the order listed and stop in reverse order.
  - Constraints should refer to the group, not to its members.
  - systemd must never start a service that the cluster manages.
  - Monitor a service on localhost. A monitor that uses the virtual IP also fails when the network does.
manPages: ["ocf_heartbeat_apache(7)", "apache2(8)", "ocf_heartbeat_Filesystem(7)", "crm_resource(8)", "pcs(8)", "crm(8)", "curl(1)"]
