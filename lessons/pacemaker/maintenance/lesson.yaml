# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: maintenance
title: Maintenance and rolling updates
minutes: 60
machines: 2
requires: [drbd-fencing]
start:
  description: Moving the service to node1 and replacing the C library on both nodes
  steps:
    - on: node1
      run: |
        # Fix the placement, so that the lesson text can name the nodes.
        if crm_mon -1 | grep -q 'Promoted: \[ node2 \]'; then
            crm_standby --node node2 --update on
            crm_resource --wait --timeout 240
            crm_standby --node node2 --delete
        fi
    - on: nodes
      run: |
        {{run replace-libc.sh}}
        mkdir -p /var/lib/halab
        stat --format=%s /var/log/pacemaker/pacemaker.log > /var/lib/halab/log-before
    - on: node1
      run: |
        rm -f /var/lib/halab/before-tidy-up.xml /var/tmp/what-if.xml
        {{install tidy-up}} /usr/local/sbin/tidy-up
    - on: all
      run: |
        systemctl stop visitor 2> /dev/null || true
        mkdir -p /var/lib/visitor
        echo "0 s" > /var/lib/visitor/longest-wait
        rm -f /var/tmp/moved
        {{install visitor}} /usr/local/sbin/visitor
        {{install visitor.service}} /etc/systemd/system/visitor.service
        systemctl daemon-reload
        systemctl add-wants --quiet multi-user.target visitor.service
        systemctl start visitor
entry:
  - membership: { nodes: all, quorate: true }
  - online: { nodes: all, dc: true }
  - unit: { name: corosync, enabled: true, on: nodes }
  - unit: { name: pacemaker, enabled: true, on: nodes }
  - use: drbd-in-sync
  - use: drbd-promoted
  - use: data-mounted
  - use: vip-running
  - use: apache-running
  - fencing: &able { proven: false }
tasks:
  - id: save
    title: Back up and restore the configuration
    syllabus: [lpic/cib, lpic/pcs, lpic/crmsh]
    timeout: 90
    exercise: true
    checks:
      - command:
          description: tidy-up has run, and the CIB history contains its version with fencing disabled
          on: node1
          run: |
            # Pacemaker keeps the last 100 versions of the CIB.
            find /var/lib/pacemaker/cib -name 'cib-*.raw' -newer /usr/local/sbin/tidy-up \
                -exec grep -l 'name="stonith-enabled" value="false"' {} + | grep -q . ||
                { echo "tidy-up has not run yet."; exit 1; }
            echo "tidy-up has run."
      - fencing: *able
      - use: apache-running
      - no-leftovers: { agent: "ocf:heartbeat:apache" }
    hints:
      - Save the configuration first, and then run `sudo tidy-up` on node1. If you ran tidy-up before saving, use the backup that tidy-up made, /var/lib/halab/before-tidy-up.xml.
      - |
        <!-- pcs -->
        Save with `pcs cluster cib` and restore with `pcs cluster cib-push`, both with `--config`.
        <!-- crmsh -->
        Save with `crm configure save`, and restore with `crm configure load push`.
        <!-- end -->
    undo:
      - description: a run of tidy-up (the CIB history is older than the script)
        on: node1
        run: touch /usr/local/sbin/tidy-up
        redo: touch --reference=/usr/local/sbin/visitor /usr/local/sbin/tidy-up
      - description: fencing
        on: node1
        run: |
          crm_attribute --name stonith-enabled --update false
        redo: configuration
      - description: apache's monitor operation
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@type='apache']/operations/op[@name='monitor']"
        redo: configuration

  - id: ask
    title: Simulate a reboot in which apache fails to stop
    timeout: 30
    exercise: true
    checks:
      - command:
          description: The cluster state in /var/tmp/what-if.xml leads to fencing
          on: node1
          run: |
            file=/var/tmp/what-if.xml
            [ -s $file ] || { echo "There is no $file here."; exit 1; }
            crm_simulate --simulate --xml-file $file 2>&1 | grep -o 'Fence (reboot) node[12].*' ||
                { echo "No node would be fenced."; exit 1; }
      - standby: { nodes: none }
      - use: apache-running
      - command:
          description: In /var/tmp/what-if.xml, node1 is in standby and apache has failed to stop there
          on: node1
          run: |
            file=/var/tmp/what-if.xml
            [ -s $file ] || { echo "There is no $file here."; exit 1; }
            contains() { [ "$(xmllint --xpath "boolean($1)" $file 2> /dev/null)" = true ]; }
            contains "//*[@uname='node1']//nvpair[@name='standby'][not(@value='off' or @value='false')]" ||
                { echo "node1 is not in standby in that file."; exit 1; }
            contains "//node_state[@uname='node1']//lrm_resource[@type='apache']/lrm_rsc_op[@operation='stop' and @rc-code!='0']" ||
                { echo "That file has no failed stop of apache on node1."; exit 1; }
            echo "That file has the standby and the failed stop."
    hints:
      - crm_simulate runs the cluster's own scheduler on a file. It can also simulate a failed operation.
      - Copy the CIB to a file, and put node1 in standby in that copy. Run crm_simulate on it, with `--op-fail RESOURCE_ACTION_INTERVAL@NODE=CODE` for the stop of apache. `--save-output` saves the resulting cluster state.
    undo:
      - description: the simulated failure (every resource stops cleanly)
        on: node1
        run: |
          mv /var/tmp/what-if.xml /run/halab-kept
          cibadmin --query > /var/tmp/what-if.xml
          CIB_file=/var/tmp/what-if.xml crm_standby --node node1 --update on
        redo: mv /run/halab-kept /var/tmp/what-if.xml
      - description: the failed stop of apache (the address fails to stop instead)
        on: node1
        run: |
          mv /var/tmp/what-if.xml /run/halab-kept
          cibadmin --query > /run/halab-standby.xml
          CIB_file=/run/halab-standby.xml crm_standby --node node1 --update on
          crm_simulate --simulate --xml-file /run/halab-standby.xml \
              --op-fail vip_stop_0@node1=1 --save-output /var/tmp/what-if.xml > /dev/null
        redo: mv /run/halab-kept /var/tmp/what-if.xml

  - id: first
    title: Reboot the passive node
    timeout: 240
    exercise: true
    checks:
      - command:
          description: Every process on node2 uses the new C library
          on: node2
          run: &library |
            if grep -q 'libc\.so\.6 (deleted)' /proc/[0-9]*/maps 2> /dev/null; then
                echo "Some programs still use the old one."
                exit 1
            fi
            echo "All programs use the new one."
      - command: &in-order
          description: One node stayed up and saw its peer leave cleanly and rejoin
          on: one-node
          run: "{{run report-peer-reboot.sh}}"
          matches: left cleanly
      - standby: { nodes: none }
      - online: { nodes: all, dc: true }
      - use: drbd-in-sync
      - use: apache-running
      - command:
          description: The resources on node2 had stopped before its Pacemaker shut down
          on: node2
          run: "{{run check-idle-shutdown.sh}}"
    hints:
      - Put node2 in standby first, so that it runs no resources. Then reboot it. It stays in standby until you bring it back online.
      - There are four steps. Put node2 in standby and wait (`crm_resource --wait`). Run `sudo reboot` on it. When it is back, take it out of standby. Then wait until both DRBD disks are UpToDate.
    undo:
      - description: the log entries (neither node has seen its peer leave)
        on: nodes
        run: |
          cp /var/lib/halab/log-before /run/halab-kept
          stat --format=%s /var/log/pacemaker/pacemaker.log > /var/lib/halab/log-before
        redo: cp /run/halab-kept /var/lib/halab/log-before
      - description: the standby (Pacemaker on node2 had to stop DRBD when it shut down)
        on: node2
        run: |
          crm_resource --wait --timeout 240
          systemctl restart pacemaker
          for _ in {1..120}; do ! crm_mon -1 | grep -q 'Unpromoted: \[ node2 \]' || break; sleep 1; done
        redo: |
          crm_standby --node node2 --update on
          crm_resource --wait --timeout 240
          systemctl restart pacemaker
          for _ in {1..120}; do ! crm_mon -1 | grep -q 'node2: standby$' || break; sleep 1; done
          crm_resource --wait --timeout 240
          crm_standby --node node2 --delete

  - id: second
    title: Reboot the active node with minimal downtime
    syllabus: [lpic/operations]
    timeout: 240
    exercise: true
    checks:
      - command:
          description: Every process on both nodes uses the new C library
          on: nodes
          run: *library
      - command: *in-order
      - command:
          description: Every visitor's longest wait is under 90 seconds
          on: all
          run: cat /var/lib/visitor/longest-wait
          matches: ^[1-8]?\d s
      - standby: { nodes: none }
      - online: { nodes: all, dc: true }
      - use: drbd-in-sync
      - use: apache-running
    hints:
      - Repeat the procedure with the node names swapped. This time the service must move before you reboot. If a visitor has already waited too long, reset the lesson and start again.
      - From node2, put node1 in standby, and wait until node2 runs all resources. Then continue as in the previous task.
    undo:
      - description: a short enough outage (a visitor waited for two minutes)
        on: node2
        run: |
          cp /var/lib/visitor/longest-wait /run/halab-kept
          echo "120 s, until 12:00:00" > /var/lib/visitor/longest-wait
        redo: cp /run/halab-kept /var/lib/visitor/longest-wait
      - description: node1 back online (it is still in standby)
        on: node2
        run: |
          crm_standby --node node1 --update on
        redo: crm_standby --node node1 --delete
      - description: the reboot of node1 (the library has been replaced again since)
        on: node1
        run: "{{run replace-libc.sh}}"

  - id: detach
    title: Restart Pacemaker without stopping the service
    timeout: 120
    exercise: true
    checks:
      - command:
          description: apache has been running for longer than Pacemaker on the same node
          on: one-node
          run: |
            age() { ps -o etimes= -p "$(pgrep -o -x "$1")" 2> /dev/null; }
            service=$(age apache2) || { echo "Apache is not running here."; exit 1; }
            cluster=$(age pacemakerd) || { echo "Pacemaker is not running here."; exit 1; }
            echo "apache has run for $((service)) s, Pacemaker for $((cluster)) s."
            ((service > cluster))
      - managed: { agent: "ocf:heartbeat:apache", is: true, role: Started }
      - managed: { agent: "ocf:linbit:drbd", with: { drbd_resource: r0 }, is: true }
      - online: { nodes: all, dc: true }
      - use: apache-running
      - command:
          description: The cluster manages all resources
          on: node1
          run: |
            status=$(crm_mon --one-shot --inactive --output-as=xml) || { echo "Pacemaker does not respond here."; exit 1; }
            id=$(xmllint --xpath "string(//resource[@managed='false']/@id)" - <<< "$status")
            [ -z "$id" ] || { echo "The cluster does not manage $id."; exit 1; }
            echo "No resource is unmanaged or in maintenance mode."
    hints:
      - When Pacemaker shuts down, it stops the resources on its node, unless you have told it not to manage them.
      - Turn the property maintenance-mode on, and restart the pacemaker service on the node that runs apache. Wait until crm_mon shows apache as started again, and only then turn the property off.
    undo:
      - description: maintenance mode turned off again
        on: node1
        run: |
          crm_attribute --name maintenance-mode --update true
        redo: configuration
      - description: an uninterrupted apache (it was restarted too)
        on: node1
        run: |
          crm_resource --restart --resource "$(cibadmin --query | xmllint --xpath "string(//primitive[@type='apache']/@id)" -)"
      - description: the management of the virtual IP address
        on: node1
        run: |
          crm_resource --resource vip --meta --set-parameter is-managed --parameter-value false > /dev/null
        redo: configuration

  - id: history
    title: Find the transition that moved the service
    syllabus: [lpic/pacemaker]
    timeout: 30
    exercise: true
    checks:
      - command:
          description: /var/tmp/moved names the pe-input file of the transition that moved apache
          on: one-node
          run: "{{run report-saved-transition.sh}}"
          matches: moves from
      - use: drbd-fencing-policy
      - use: drbd-fencing-handlers
      - fencing: { proven: false }
      - use: quorum-enforced
    hints:
      - The scheduler logs each transition in /var/log/pacemaker/pacemaker.log, on the node that was the DC at the time. If you followed the lesson text, that was node1.
      - The scheduler logs one line per action ("Move apache"), and then a line that names the saved pe-input file. Write that file name to /var/tmp/moved on the same node.
    undo:
      - description: the right transition (the file names the latest one, which moved nothing)
        on: node1
        run: |
          cp /var/tmp/moved /run/halab-kept
          ls -t /var/lib/pacemaker/pengine/*.bz2 | head -n 1 > /var/tmp/moved
        redo: cp /run/halab-kept /var/tmp/moved
      - description: a safe no-quorum-policy (it is set to ignore)
        on: node1
        run: crm_attribute --name no-quorum-policy --update ignore
        redo: configuration
drills:
  - id: just-reboot
    title: The active node is rebooted without preparation
    question:
      text: Is the node fenced?
      choices:
        - Yes, as soon as it leaves
        - No, it leaves cleanly
        - Yes, when it tries to rejoin
      answer: No, it leaves cleanly
    active: { agent: "ocf:heartbeat:apache" }
    fault:
      on: "{{active}}"
      description: An administrator has rebooted {{active}} without preparation
      run: |
        # Wait a second, so that the command can report success first.
        systemd-run --quiet --on-active=1 --timer-property=AccuracySec=100ms systemctl reboot
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: storage, maxSeconds: 120, minSeconds: 0 }
    timeout: 180
    then:
      - use: apache-running
      - use: data-mounted
    after: &whole
      - membership: { nodes: all, quorate: true }
      - online: { nodes: all, dc: true }
      - use: drbd-in-sync
      - use: apache-running
      - command: *in-order
  - id: wrong-mode
    title: The active node is rebooted in maintenance mode
    question:
      text: Where does apache run when the node has rejoined?
      choices:
        - On the rebooted node
        - On the other node
        - On neither node
      answer: On neither node
    active: { agent: "ocf:heartbeat:apache" }
    fault:
      on: "{{active}}"
      description: An administrator has turned maintenance mode on and rebooted {{active}}
      run: |
        crm_attribute --name maintenance-mode --update true
        systemd-run --quiet --on-active=1 --timer-property=AccuracySec=100ms systemctl reboot
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: storage, persists: true }
    timeout: 240
    hold: 30
    then:
      # The node is back, but nothing is running yet.
      - membership: { nodes: all, quorate: true }
      - managed: { agent: "ocf:heartbeat:apache", is: false }
      - command:
          description: apache is not running on any node
          on: nodes
          run: |
            count=$(pgrep -c -x apache2)
            echo "$count processes of Apache are running."
          matches: ^0 processes
    repair:
      - on: node1
        run: |
          cibadmin --delete-all --force --xpath "//nvpair[@name='maintenance-mode']"
    after: *whole
takeaways:
  - Back up the configuration and simulate a change before you make it.
  - Update one node at a time. Put it in standby, reboot it, bring it online, and wait until both disks are UpToDate.
  - A node that reboots cleanly is not fenced, unless one of its resources fails to stop.
  - Maintenance mode is for work on the cluster software, not on a node.
manPages: ["crm_simulate(8)", "crm_standby(8)", "cibadmin(8)", "reboot(8)", "pcs(8)", "crm(8)"]
