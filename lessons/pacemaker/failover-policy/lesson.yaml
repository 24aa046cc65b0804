# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: failover-policy
title: Automatic and manual failover
minutes: 30
machines: 2
requires: [web-server]
start:
  description: Removing the print server, if present, because this lesson uses only Apache
  steps:
    - on: node1
      run: "{{run delete-resource.sh}} cups"
entry:
  - online: { nodes: all, dc: true }
  - use: drbd-in-sync
  - use: data-mounted
  - use: vip-running
  - use: apache-running
  - resource-default: { name: resource-stickiness, at-least: 1 }
tasks:
  - id: variables
    title: Make Apache fail over after one failure
    timeout: 60
    checks:
      - resource: { agent: "ocf:heartbeat:apache", started: once, on: one-node, monitor: true, monitor-at-most: 10, meta: { migration-threshold: "1", failure-timeout: "600s" } }
      - colocated: { resource: &apache { agent: "ocf:heartbeat:apache" }, with: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" } } }
      - resource-default: { name: resource-stickiness, at-least: 1 }
    hints:
      - |
        Both settings are meta attributes, which control how Pacemaker treats a resource. They are not agent parameters.
        <!-- pcs -->
        `sudo pcs resource config apache` shows the current values.
        <!-- crmsh -->
        `sudo crm configure show apache` shows the current values.
        <!-- end -->
      - migration-threshold is a number of failures, and failure-timeout is a duration. Set both on the apache resource. Setting them on the group also works, because members inherit them.
    undo:
      - description: a short enough monitor interval (it is 60 s)
        on: node1
        run: "{{run set-operation.sh}} apache monitor interval 60s"
        redo: configuration
      - description: the migration-threshold
        on: node1
        run: |
          cibadmin --delete-all --force --xpath "//nvpair[@name='migration-threshold']"
        redo: configuration
      - description: the failure-timeout
        on: node1
        run: |
          cibadmin --delete-all --force --xpath "//nvpair[@name='failure-timeout']"
        redo: configuration

  - id: kill
    title: Kill Apache and watch the failover
    syllabus: [lpic/recovery]
    timeout: 240
    exercise: true
    checks:
      - use: apache-running
      - command:
          description: The monitor has noticed the crash (allow 10 seconds), and Apache has moved to the other node
          on: one-node
          run: "{{run check-apache-moved.sh}} 1"
      - use: page-served
    hints:
      - On the active node, kill the Apache processes directly. Do not use systemd or the cluster tools.
      - "`sudo crm_mon -1` shows where Apache is running. On that node, give pkill the signal and the process name. Then wait until the next monitor operation detects the failure."
      - If the cluster restarts Apache in place, the threshold from the previous task is not set. Clean up the resource, set the threshold, and kill Apache again.

  - id: clean-up
    title: Clean up after the failure
    timeout: 60
    exercise: true
    checks:
      - no-leftovers: *apache
      - use: apache-running
    hints:
      - Apache is banned from the node until its fail count is cleared. A cleanup clears it.
      - Run crm_resource with `--cleanup`, and name apache in `--resource`.

  - id: move
    title: Move the service manually
    timeout: 240
    exercise: true
    checks:
      - command:
          description: the service has a location constraint from a manual move or ban
          on: nodes
          run: |
            cibadmin --query | xmllint --xpath "//rsc_location[starts-with(@id, 'cli-')][
                @rsc = //group[primitive[@type='apache']]/@id or
                @rsc = //group[primitive[@type='apache']]/primitive/@id]" - 2> /dev/null ||
                echo "No constraint from a manual move is in force."
          matches: id="cli-(prefer|ban)-
      - use: apache-running
      - command:
          description: The service has moved to the other node
          on: one-node
          run: "{{run check-apache-stopped-elsewhere.sh}}"
    hints:
      - crm_resource has two options for this. Search `man crm_resource` for `--move` and `--ban`.
      - Specify the group as the resource. With `--move`, give the destination in `--node`. With `--ban`, omit `--node`.
    undo:
      - description: the move (only the constraint is on record)
        on: node1
        run: |
          [ "$(crm_resource --quiet --locate --resource apache)" = node1 ] && idle=node2 || idle=node1
          crm_resource --refresh --resource apache --node $idle
          crm_resource --wait --timeout 240
        redo: |
          [ "$(crm_resource --quiet --locate --resource apache)" = node1 ] && idle=node2 || idle=node1
          crm_resource --move --resource web --node $idle
          crm_resource --wait --timeout 240

  - id: clear
    title: Clear the constraint
    timeout: 60
    exercise: true
    checks:
      - no-leftovers: *apache
      - use: apache-running
      - colocated: { resource: *apache, with: { agent: "ocf:linbit:drbd", with: { drbd_resource: r0 } }, role: Promoted }
      - use: data-after-drbd
    hints:
      - Another crm_resource option removes the constraint that `--move` created. Keep the other constraints, because the group must still follow DRBD.
      - Search `man crm_resource` for `--clear`.
    undo:
      - description: clearing the constraint (the service is banned from the other node)
        on: node1
        run: |
          [ "$(crm_resource --quiet --locate --resource apache)" = node1 ] && idle=node2 || idle=node1
          crm_resource --ban --node $idle --resource web
        redo: configuration
      - description: the order constraint that starts the group after DRBD is promoted
        on: node1
        run: |
          cibadmin --delete-all --force --xpath "//rsc_order"
        redo: configuration

  - id: hands-off
    title: Unmanage the service, then kill Apache
    timeout: 60
    exercise: true
    checks:
      - managed: { agent: "ocf:heartbeat:apache", is: false }
      - managed: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/data }, is: false }
      - managed: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" }, is: false }
      - managed: &disk-left-alone { agent: "ocf:linbit:drbd", with: { drbd_resource: r0 }, is: false }
      - use: apache-stopped
      - command:
          description: The monitor has noticed that Apache is not running (allow 10 seconds)
          on: node1
          run: |
            status=$(crm_mon --one-shot --inactive --output-as=xml) || exit
            healthy="//resource[@resource_agent='ocf:heartbeat:apache' and @active='true' and @failed='false']"
            id=$(xmllint --xpath "string($healthy/@id)" - <<< "$status") || exit
            [ -z "$id" ] || { echo "crm_mon still shows $id as started."; exit 1; }
            echo "crm_mon does not show Apache as started."
      - address: { ip: "{{vip}}", on: one-node }
      - mount: { target: /srv/data, source: /dev/drbd0, on: one-node }
      - command:
          description: No resource is in maintenance mode, which would pause its monitor
          on: node1
          run: |
            status=$(crm_mon --one-shot --inactive --output-as=xml) || exit
            id=$(xmllint --xpath "string(//resource[@maintenance='true']/@id)" - <<< "$status")
            [ -z "$id" ] || { echo "$id is in maintenance mode. Unmanage the resources, and then end that mode."; exit 1; }
            echo "No resource is in maintenance mode."
      - command:
          description: No monitor is disabled
          on: node1
          run: |
            resources=$(cibadmin --query --scope resources) || exit
            disabled="contains(' false no n off 0 ', concat(' ', translate(@enabled, 'FALSENO', 'falseno'), ' '))"
            id=$(xmllint --xpath "string(//primitive[operations/op[@name='monitor' and $disabled]]/@id)" - <<< "$resources")
            [ -z "$id" ] || { echo "A monitor of $id is disabled. Enable it again."; exit 1; }
            echo "All monitors are enabled."
    hints:
      - Unmanage the resources before you kill Apache. Otherwise the cluster recovers it.
      - The subcommand is `resource unmanage`. Unmanaging only Apache is not enough, so use it for the whole group and for the DRBD clone.
    undo:
      - description: is-managed=false on the group
        on: nodes
        run: |
          # crmsh sets this on the group, pcs on each member.
          cibadmin --delete-all --force --xpath "//group[primitive[@type='apache']]//nvpair[@name='is-managed']"
        redo: |
          crm_resource --resource web --meta --set-parameter is-managed --parameter-value false > /dev/null
          pkill -x -KILL apache2 || true
      - description: is-managed=false on the DRBD clone
        on: node1
        run: |
          cibadmin --delete-all --force --xpath "//clone//nvpair[@name='is-managed']"
      - description: the running monitors (the group is in maintenance mode)
        on: node1
        run: |
          crm_resource --resource web --meta --set-parameter maintenance --parameter-value true > /dev/null
      - description: the monitor of DRBD (it is disabled)
        on: node1
        run: "{{run set-operation.sh}} drbd monitor enabled false"
        redo: configuration
      - description: killing Apache (it has been started again)
        on: nodes
        run: |
          [ ! -e /srv/data/apache/apache2.conf ] || (. /etc/apache2/envvars && mkdir -p /run/apache2 && apache2 -DSTATUS -f /srv/data/apache/apache2.conf)
        redo: pkill -x -KILL apache2 || true

  - id: hands-on
    title: Start Apache manually, then manage it again
    syllabus: [lpic/resources]
    timeout: 240
    exercise: true
    checks:
      - managed: { agent: "ocf:heartbeat:apache", is: true, role: Started }
      - managed: { agent: "ocf:linbit:drbd", with: { drbd_resource: r0 }, is: true }
      - no-leftovers: *apache
      - resource: { agent: "ocf:heartbeat:apache", started: once, meta: { migration-threshold: "1", failure-timeout: "600s" } }
      - use: data-with-drbd
      - use: data-after-drbd
      - use: drbd-synchronous
      - use: page-served
      - command:
          description: The cluster has neither moved nor restarted the Apache that you started
          on: one-node
          run: "{{run check-apache-started-by-hand.sh}}"
    hints:
      - Start Apache first, then refresh the resource, and only then manage it again. In any other order, the cluster acts on the old failure.
      - crm_resource can run the resource agent on the local node, bypassing the cluster. The option begins with `--force`.
      - Use `--force-start` and then `--refresh`. The subcommand `resource manage` returns control to the cluster.
      - If the cluster has already moved or restarted Apache, unmanage the group and the DRBD clone again. Kill Apache on the node where it runs now, and repeat the steps there.
    undo:
      - description: the handover in place (the cluster has moved the service)
        on: nodes
        run: |
          # Only the redo script needs both nodes.
          [ "$(uname -n)" = node1 ] || exit 0
          [ "$(crm_resource --quiet --locate --resource apache)" = node1 ] && idle=node2 || idle=node1
          crm_resource --move --resource web --node $idle
          crm_resource --wait --timeout 240
          crm_resource --clear --resource web
        # These are the steps with which a learner tries again.
        redo: |
          mountpoint --quiet /srv/data || exit 0
          {{run unmanage-web-service.sh}}
          while pkill -x -KILL apache2; do sleep 1; done
          crm_resource --force-start --resource apache
          crm_resource --refresh --resource apache
          crm_resource --wait --timeout 240
          cibadmin --delete-all --force --xpath "//nvpair[@name='is-managed']"
drills:
  - id: by-itself
    title: Apache crashes while it is managed
    question:
      text: Where will Apache run after this crash?
      choices:
        - On the other node
        - On the same node
        - On neither node
      answer: On the other node
    active: *apache
    fault:
      on: "{{active}}"
      description: Apache on {{active}} was killed while the service was managed
      run: |
        pkill -x -KILL apache2
      undo: |
        crm_resource --cleanup --resource "$({{run print-resource-id.sh}} apache)"
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: storage, maxSeconds: 300, minSeconds: 0 }
    timeout: 240
    then:
      - use: apache-running
      - command:
          description: Apache is running on one node and has a fail count on the other
          on: one-node
          run: "{{run check-apache-moved.sh}} 1"
      - use: data-mounted
    after:
      - use: apache-running
      - no-leftovers: *apache
  - id: by-hand
    title: Apache crashes while it is unmanaged
    question:
      text: What does a client find after the crash?
      choices:
        - The page, served by the other node
        - No node that has the virtual IP
        - The virtual IP, but no web server
      answer: The virtual IP, but no web server
    active: *apache
    fault:
      on: "{{active}}"
      description: The service was set to unmanaged, and Apache on {{active}} was killed
      run: |
        {{run unmanage-web-service.sh}} && touch /run/halab-drill && pkill -x -KILL apache2
      undo: |
        apache=$({{run print-resource-id.sh}} apache)
        rm -f /run/halab-drill
        pgrep -x apache2 > /dev/null || crm_resource --force-start --resource "$apache"
        # For an unmanaged resource, --cleanup resets only the fail count.
        crm_resource --refresh --resource "$apache"
        cibadmin --delete-all --force --xpath "//nvpair[@name='is-managed']"
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: storage, persists: true }
    timeout: 60
    hold: 40
    then:
      - managed: { agent: "ocf:heartbeat:apache", is: false }
      - managed: *disk-left-alone
      - use: apache-stopped
      - command:
          description: the virtual IP and the file system are still on the node where Apache was killed
          on: one-node
          run: |
            [ -e /run/halab-drill ] || { echo "apache did not die here."; exit 1; }
            echo "address: $(ip -brief address | grep -c '{{vip}}/'), disk: $(findmnt --noheadings --output SOURCE /srv/data)"
          matches: "^address: 1, disk: /dev/drbd0$"
    after:
      - managed: { agent: "ocf:heartbeat:apache", is: true, role: Started }
      - use: apache-running
      - no-leftovers: *apache
      - use: page-served
challenge:
  title: Implement a failover policy
  timeout: 240
  setup:
    - on: node1
      run: crm_resource --cleanup && crm_resource --wait --timeout 240
  checks:
    - resource: { agent: "ocf:heartbeat:apache", started: once, meta: { migration-threshold: "2", failure-timeout: "3600s" } }
    - operation: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/data }, name: monitor, on-fail: standby }
    - command:
        description: Apache has left a node after failing there twice
        on: one-node
        run: "{{run check-apache-moved.sh}} 2"
    - online: { nodes: all, dc: true }
    - use: page-served
  hints:
    - The table at the start of the lesson has a setting for each rule. Two belong to a resource, and one to an operation.
    - Set `on-fail` on the monitor of `data`. Which value takes all resources off a node without powering it off?
    - Wait until the cluster has restarted Apache before you kill it again. `sudo crm_mon -1 --failcounts` shows the count.
  undo:
    - description: the file system's failure policy
      on: node1
      run: "{{run set-operation.sh}} Filesystem monitor on-fail restart"
      redo: configuration
takeaways:
  - migration-threshold sets how many failures force a resource off its node. failure-timeout sets when those failures expire.
  - A manual move creates a location constraint, which stays in effect until you clear it.
  - Pacemaker monitors an unmanaged resource but never acts on it. Unmanage everything that the resource depends on, too.
  - Before you manage a resource again, restore the state that the cluster expects, and refresh the resource.
manPages: ["crm_resource(8)", "crm_mon(8)", "pacemaker-schedulerd(7)", "ocf_heartbeat_apache(7)", "pcs(8)", "crm(8)"]
