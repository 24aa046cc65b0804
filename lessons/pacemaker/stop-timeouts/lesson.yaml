# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: stop-timeouts
title: Stop timeouts and failed stops
minutes: 40
machines: 2
requires: [web-server]
entry:
  - online: { nodes: all, dc: true }
  - use: drbd-in-sync
  - use: data-mounted
  - use: vip-running
  - use: apache-running
tasks:
  - id: program
    title: Install a service that stops slowly
    timeout: 30
    checks:
      - command:
          description: the script /usr/local/sbin/ledger is installed on both nodes
          on: nodes
          run: "{{run check-ledger-program.sh}}"
          matches: The program is complete
      - command:
          description: ledger.service is loaded on both nodes
          on: nodes
          run: |
            systemctl show ledger.service --property LoadState,ExecStart,ExecStartPre
          matches: "(?=[\\s\\S]*LoadState=loaded)(?=[\\s\\S]*ledger recover)(?=[\\s\\S]*ledger run)"
      - unit: { name: ledger.service, active: false, enabled: false, on: nodes }
    hints:
      - Both nodes need both files. Copy and paste them from the lesson text, or create them on one node and copy them with scp.
      - Make the script executable with `chmod +x`. After you create or change a unit file, run `sudo systemctl daemon-reload`.
    undo:
      - description: the executable script on node2
        on: node2
        run: |
          chmod -x /usr/local/sbin/ledger
        redo: chmod +x /usr/local/sbin/ledger
      - description: the unit on node2
        on: node2
        run: |
          mv /etc/systemd/system/ledger.service /run/halab-kept
          systemctl daemon-reload
        redo: |
          mv /run/halab-kept /etc/systemd/system/ledger.service
          systemctl daemon-reload

  - id: resource
    title: Add the ledger to the group, after the file system
    timeout: 240
    checks:
      - resource: &ledger { agent: "systemd:ledger", started: once, on: one-node, monitor: true }
      - operation: { agent: "systemd:ledger", name: start, timeout-at-least: 60 }
      - operation: { agent: "systemd:ledger", name: stop, timeout-at-most: 30 }
      - ordered: { first: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/data } }, then: { agent: "systemd:ledger" } }
      - ordered: { first: { agent: "systemd:ledger" }, then: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" } } }
      - colocated: { resource: { agent: "systemd:ledger" }, with: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/data } } }
      - command:
          description: the ledger is writing records to the replicated disk
          on: one-node
          run: |
            [ -e /srv/data/ledger/journal ] || { echo "There is no /srv/data/ledger/journal here."; exit 1; }
            age=$(( $(date +%s) - $(date +%s -r /srv/data/ledger/journal) ))
            [ $age -lt 10 ] && age="less than 10" || age="more than 10"
            echo "The journal is on $(df --output=source /srv/data/ledger/journal | tail -n 1), and was written $age seconds ago."
          matches: is on /dev/drbd0, and was written less than 10 seconds
      - failover: {}
    hints:
      - Create /srv/data/ledger on the active node. Then add a systemd:ledger resource to the group, directly after the file system.
      - A new member goes to the end of a group by default. `after data` chooses the position. Set the timeouts with `op start` and `op stop`.
    undo:
      - description: the start order within the group
        on: node1
        run: |
          crm_resource --resource web --meta --set-parameter ordered --parameter-value false > /dev/null
        redo: configuration
      - description: the monitor operation
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@type='ledger']/operations/op[@name='monitor']"
        redo: configuration
      - description: a start timeout of at least 60 s
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@type='ledger']/operations/op[@name='start']"
        redo: configuration

  - id: blocked
    title: Block a switchover with a failed stop
    timeout: 240
    checks:
      - standby: { nodes: one }
      - command:
          description: the cluster shows the ledger as blocked
          on: nodes
          run: |
            crm_mon --one-shot --output-as=xml | xmllint --xpath \
                "concat('ledger: blocked=', //resource[@resource_agent='systemd:ledger']/@blocked, ', ', //resource[@resource_agent='systemd:ledger']/node/@name)" -
          matches: "ledger: blocked=true, \\S+"
      - use: data-mounted
      - operation: { agent: "systemd:ledger", name: stop, timeout-at-most: 30 }
    hints:
      - Put the node that runs the ledger in standby, and watch `sudo crm_mon` for about half a minute.
      - The stop should time out after 20 seconds, because the ledger needs 40. If the move succeeds, check the stop timeout.

  - id: release
    title: Wait, raise the stop timeout and unblock the move
    syllabus: [lpic/applications]
    timeout: 240
    checks:
      - operation: { agent: "systemd:ledger", name: stop, timeout-at-least: 100 }
      - no-leftovers: { agent: "systemd:ledger" }
      - resource: *ledger
      - command: &whole
          description: no record is missing from the ledger
          on: one-node
          run: |
            cd /srv/data/ledger 2> /dev/null || { echo "There is no /srv/data/ledger here."; exit 1; }
            sort -nu records journal | awk '$1 != NR { print "Record " NR " is missing."; missing = 1; exit 1 } END { if (!missing) print "All records are there, starting from 1." }'
          matches: All records are there
      - use: data-mounted
      - command: &clean
          description: the ledger stopped cleanly and needed no crash recovery
          on: one-node
          run: |
            systemctl --quiet is-active ledger.service || { echo "The ledger is not running here."; exit 1; }
            run=$(systemctl show ledger.service --property InvocationID --value)
            echo "journal replays in this run: $(journalctl "_SYSTEMD_INVOCATION_ID=$run" --output cat | grep -c 'Unclean shutdown')"
          matches: "replays in this run: 0"
    hints:
      - Check the ledger before you change anything. Run `systemctl status ledger.service` on its node to see what it is doing.
      - The ledger will finish stopping by itself. Then raise the stop timeout well above the time that it needs, and clean up the failure so that the cluster continues the move.
      - |
        `sudo crm_resource --cleanup --resource ledger` clears the failure.

        <!-- pcs -->
        `pcs resource update` takes `op stop timeout=...` after the resource's name.
        <!-- crmsh -->
        `crm configure set` calls the setting `ledger.stop.timeout`.
        <!-- end -->
      - If you have killed the ledger, wait until its crash recovery has finished. Then let it shut down cleanly once, with `sudo crm_resource --restart --resource ledger`.
    undo:
      - description: a record
        on: nodes
        run: |
          {{run edit-file.sh}} /srv/data/ledger/records 3d
        redo: |
          {{run restore-file.sh}} /srv/data/ledger/records
      - description: a long enough stop timeout
        on: node1
        run: "{{run set-operation.sh}} ledger stop timeout 30s"
        redo: configuration
      - description: the clean shutdown (the ledger was killed)
        on: nodes
        run: |
          systemctl --quiet is-active ledger.service || exit 0
          crm_attribute --name maintenance-mode --update true
          crm_resource --wait --timeout 240
          systemctl kill --kill-whom=main --signal=KILL ledger.service
          systemctl stop ledger.service
          systemctl start ledger.service
          crm_attribute --name maintenance-mode --delete
        redo: |
          systemctl --quiet is-active ledger.service || exit 0
          crm_attribute --name maintenance-mode --update true
          crm_resource --wait --timeout 240
          systemctl kill --kill-whom=main --signal=KILL ledger.service
          systemctl stop ledger.service
          # This is the work of a clean shutdown, without its 40 seconds.
          cd /srv/data/ledger
          sort -nu records journal > new
          mv new records
          rm journal
          cd /
          systemctl start ledger.service
          crm_attribute --name maintenance-mode --delete

  - id: escalation
    title: Put the systemd and Pacemaker timeouts in order
    timeout: 240
    checks:
      - command:
          description: systemd's stop timeout is longer than the ledger needs, and shorter than Pacemaker's
          on: nodes
          run: "{{run check-ledger-timeouts.sh}}"
          matches: The ledger needs
      - standby: { nodes: none }
      - online: { nodes: all, dc: true }
      - use: drbd-in-sync
      - resource: *ledger
      - operation: { agent: "systemd:ledger", name: start, timeout-at-least: 60 }
      - use: drbd-synchronous
      - command:
          description: ledger.service sets its own stop timeout on both nodes
          on: nodes
          run: "{{run check-ledger-explicit-timeout.sh}}"
    hints:
      - "Three durations matter: the ledger's 40-second shutdown, systemd's TimeoutStopSec and Pacemaker's stop timeout. Each must be longer than the one before."
      - TimeoutStopSec defaults to 90 seconds. That would work, but set it explicitly with `sudo systemctl edit ledger.service` on both nodes. Then take the node out of standby.
    undo:
      - description: a systemd timeout longer than the shutdown (it is 10 s on node2)
        on: node2
        run: sed -i s/=60/=10/ /etc/systemd/system/ledger.service.d/timeout.conf && systemctl daemon-reload
        redo: sed -i s/=10/=60/ /etc/systemd/system/ledger.service.d/timeout.conf && systemctl daemon-reload
      - description: a systemd timeout shorter than Pacemaker's (it is an hour on node2)
        on: node2
        run: sed -i s/=60/=1h/ /etc/systemd/system/ledger.service.d/timeout.conf && systemctl daemon-reload
        redo: sed -i s/=1h/=60/ /etc/systemd/system/ledger.service.d/timeout.conf && systemctl daemon-reload
      - description: the explicit timeout on node2 (systemd uses its default)
        on: node2
        run: |
          mv /etc/systemd/system/ledger.service.d/timeout.conf /run/halab-kept
          systemctl daemon-reload
        redo: |
          mv /run/halab-kept /etc/systemd/system/ledger.service.d/timeout.conf
          systemctl daemon-reload
drills:
  - id: slow-move
    title: Put the node that runs the ledger in standby
    question:
      text: How does the ledger's stop end this time?
      choices:
        - It times out, and the resource is blocked
        - The ledger exits cleanly, and the group moves
        - systemd kills the ledger, and the group moves
      answer: The ledger exits cleanly, and the group moves
    active: { agent: "systemd:ledger" }
    fault:
      on: "{{active}}"
      description: "{{active}} was put in standby, and the ledger is slow to stop"
      run: |
        crm_attribute --type nodes --node {{active}} --name standby --update on
      undo: |
        crm_attribute --type nodes --node {{active}} --name standby --delete
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: storage, maxSeconds: 300, minSeconds: 20 }
    timeout: 240
    then:
      - resource: *ledger
      - no-leftovers: { agent: "systemd:ledger" }
      - use: data-mounted
      - { command: *whole, proves: data-kept }
      - command: *clean
    after:
      - online: { nodes: all, dc: true }
      - use: drbd-in-sync
      - resource: *ledger
  - id: hung
    title: The ledger hangs and never exits
    question:
      text: Nobody intervenes. What happens to the ledger?
      choices:
        - It starts on the other node, with no gap in its records
        - It starts on the other node, with a gap in its records
        - It stays blocked on the node in standby
      answer: It starts on the other node, with no gap in its records
    active: { agent: "systemd:ledger" }
    fault:
      on: "{{active}}"
      description: The ledger on {{active}} was frozen, and {{active}} was put in standby
      run: |
        # SIGSTOP would not work, because systemd sends SIGCONT after SIGTERM. A frozen
        # process responds only to SIGKILL.
        echo 1 > /sys/fs/cgroup/system.slice/ledger.service/cgroup.freeze &&
            crm_attribute --type nodes --node {{active}} --name standby --update on
      undo: |
        frozen=/sys/fs/cgroup/system.slice/ledger.service/cgroup.freeze
        [ ! -e $frozen ] || echo 0 > $frozen
        crm_attribute --type nodes --node {{active}} --name standby --delete
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: storage, maxSeconds: 400, minSeconds: 40 }
    timeout: 400
    then:
      - resource: *ledger
      - use: data-mounted
      - { command: *whole, proves: data-kept }
    after:
      - online: { nodes: all, dc: true }
      - use: drbd-in-sync
      - resource: *ledger
      - command: *whole
takeaways:
  - After a failed stop, the cluster fences the node or, without fencing, blocks the resource.
  - Before you clean up a failed stop, confirm that the service has really stopped.
  - systemd's stop timeout must be longer than the slowest shutdown, and Pacemaker's must be longer still.
manPages: ["systemd.service(5)", "systemd.kill(5)", "systemctl(1)", "crm_resource(8)", "ocf_heartbeat_Filesystem(7)"]
