# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: stop-timeouts
title: Stop timeouts and failed stops
minutes: 40
machines: 2
requires: [web-server]
entry:
  - online: { nodes: all, dc: true }
  - drbd: { connected: true, disk: UpToDate, primary: one-node }
  - mount: { target: /srv/data, source: /dev/drbd0, on: one-node, managed: true }
  - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" }, started: once }
  - resource: { agent: "ocf:heartbeat:apache", started: once, on: one-node, monitor: true }
tasks:
  - id: program
    title: Install a service that stops slowly
    timeout: 30
    checks:
      - command:
          description: the script /usr/local/sbin/ledger is installed on both nodes
          on: nodes
          run: |
            [ -x /usr/local/sbin/ledger ] || { echo "There is no program /usr/local/sbin/ledger here."; exit 1; }
            bash -n /usr/local/sbin/ledger 2>&1 || exit 1
            for word in recover run TERM journal records 'SECONDS < 40'; do
                grep -q -- "$word" /usr/local/sbin/ledger || { echo "The program is incomplete. Missing: $word."; exit 1; }
            done
            echo "The program is complete."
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
      - |
        Create the script on both nodes:

        ```text on=nodes
        $ sudo tee /usr/local/sbin/ledger <<'END'
        #!/bin/bash
        # A very small database. It appends a record each second, and
        # consolidates the records when it is asked to stop.
        cd /srv/data/ledger || exit 1
        put_in_order() {
            sort -nu records journal > new && sync new &&
                mv new records && rm journal
        }
        case $1 in
        recover)
            [ -s journal ] || exit 0
            echo "Unclean shutdown. Replaying $(wc -l < journal) journal entries."
            sleep 30
            put_in_order
            ;;
        run)
            trap 'ending=yes' TERM
            touch records journal
            number=$(tail -n 1 records)
            until [ "$ending" ]; do
                number=$((number + 1))
                echo "$number" >> journal && sync journal
                sleep 1 & wait $!
            done
            echo "Stop requested. Consolidating the journal."
            SECONDS=0
            while ((SECONDS < 40)); do sleep 1; done
            put_in_order
            echo "Shutdown complete."
            ;;
        esac
        END
        $ sudo chmod +x /usr/local/sbin/ledger
        ```

        Then create the unit on both nodes:

        ```text on=nodes
        $ sudo tee /etc/systemd/system/ledger.service <<'END'
        [Unit]
        Description=A very small database

        [Service]
        ExecStartPre=/usr/local/sbin/ledger recover
        ExecStart=/usr/local/sbin/ledger run
        END
        $ sudo systemctl daemon-reload
        ```

        Do not start or enable the unit.
    solution:
      common:
        - on: nodes
          run: |
            cat > /usr/local/sbin/ledger <<'EOF'
            #!/bin/bash
            # A very small database. It appends a record each second, and
            # consolidates the records when it is asked to stop.
            cd /srv/data/ledger || exit 1
            put_in_order() {
                sort -nu records journal > new && sync new &&
                    mv new records && rm journal
            }
            case $1 in
            recover)
                [ -s journal ] || exit 0
                echo "Unclean shutdown. Replaying $(wc -l < journal) journal entries."
                sleep 30
                put_in_order
                ;;
            run)
                trap 'ending=yes' TERM
                touch records journal
                number=$(tail -n 1 records)
                until [ "$ending" ]; do
                    number=$((number + 1))
                    echo "$number" >> journal && sync journal
                    sleep 1 & wait $!
                done
                echo "Stop requested. Consolidating the journal."
                SECONDS=0
                while ((SECONDS < 40)); do sleep 1; done
                put_in_order
                echo "Shutdown complete."
                ;;
            esac
            EOF
            chmod +x /usr/local/sbin/ledger
            cat > /etc/systemd/system/ledger.service <<'EOF'
            [Unit]
            Description=A very small database

            [Service]
            ExecStartPre=/usr/local/sbin/ledger recover
            ExecStart=/usr/local/sbin/ledger run
            EOF
            systemctl daemon-reload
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
      - A new member goes to the end of a group by default. In both pcs and crmsh, you can choose another position with `after`; see the lesson text. The start timeout must be at least 60 seconds, to allow for crash recovery.
      - |
        On the node that has /srv/data mounted:

        ```text on=active
        $ sudo mkdir -p /srv/data/ledger
        ```

        Then with pcs:

        ```
        node1$ sudo pcs resource create --future ledger systemd:ledger \
            op monitor interval=10s op start timeout=90s op stop timeout=20s \
            group web after data
        ```

        Or with crmsh, in one commit:

        ```
        node1$ sudo crm configure
        crm(live/node1)configure# primitive ledger systemd:ledger \
            op monitor interval=10s \
            op start timeout=90s op stop timeout=20s
        crm(live/node1)configure# modgroup web add ledger after data
        crm(live/node1)configure# commit
        crm(live/node1)configure# quit
        ```
    solution:
      pcs:
        - on: node1
          run: &away |
            # Stop any earlier attempt first, with its full timeout. A resource that is deleted
            # while running gets only 20 seconds to stop.
            ledger=$(cibadmin --query | xmllint --xpath "string(//primitive[@type='ledger']/@id)" -)
            if [ -n "$ledger" ]; then
                cibadmin --query --scope resources |
                    sed '/type="ledger"/,/<\/primitive>/{/name="stop"/s/timeout="[^"]*"/timeout="120s"/}' |
                    cibadmin --replace --scope resources --xml-pipe
                crm_resource --resource "$ledger" --cleanup
                crm_resource --resource "$ledger" --meta --set-parameter target-role --parameter-value Stopped
                crm_resource --wait --timeout 240
                cibadmin --delete-all --force --xpath "//primitive[@type='ledger']"
            fi
        - on: nodes
          run: &directory |
            ! findmnt --source /dev/drbd0 --target /srv/data > /dev/null || mkdir -p /srv/data/ledger
        - on: node1
          run: |
            id() { cibadmin --query | xmllint --xpath "string(//$1/@id)" -; }
            pcs resource create --future ledger systemd:ledger op monitor interval=10s \
                op start timeout=90s op stop timeout=20s \
                group "$(id "group[primitive[@type='Filesystem']]")" \
                after "$(id "primitive[@type='Filesystem']")"
      crmsh:
        - on: node1
          run: *away
        - on: nodes
          run: *directory
        - on: node1
          run: |
            id() { cibadmin --query | xmllint --xpath "string(//$1/@id)" -; }
            group=$(id "group[primitive[@type='Filesystem']]")
            data=$(id "primitive[@type='Filesystem']")
            crm configure <<EOF
            primitive ledger systemd:ledger op monitor interval=10s op start timeout=90s op stop timeout=20s
            modgroup $group add ledger after $data
            commit
            EOF
    undo:
      - description: the start order within the group
        on: node1
        run: |
          crm_resource --resource "$(cibadmin --query | xmllint --xpath 'string(//group/@id)' -)" --meta --set-parameter ordered --parameter-value false > /dev/null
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
      - mount: { target: /srv/data, source: /dev/drbd0, on: one-node, managed: true }
      - operation: { agent: "systemd:ledger", name: stop, timeout-at-most: 30 }
    hints:
      - Put the node that runs the ledger in standby, and watch `sudo crm_mon` for about half a minute.
      - The stop should time out after 20 seconds, because the ledger needs 40. If the move succeeds, check the stop timeout.
      - |
        With pcs, on the node that runs the ledger:

        ```text on=active
        $ sudo pcs node standby
        ```

        Or with crmsh, on the node that runs the ledger:

        ```text on=active
        $ sudo crm node standby
        ```

        Then wait about half a minute:

        ```
        node1$ sudo crm_mon -1
        ...
        (blocked)
        ```

        If the service moves anyway, the ledger's stop timeout is longer than 20
        seconds.
    solution:
      pcs:
        - on: node1
          run: |
            pcs node standby "$(crm_mon -1 | sed -n 's/.*systemd:ledger.*Started \([^ ]*\).*/\1/p')"
        - on: node1
          run: &until-blocked |
            # Do not use crm_resource --wait: the transition never ends while a resource is blocked.
            for _ in $(seq 120); do
                ! crm_mon -1 | grep -q '(blocked)' || break
                sleep 1
            done
      crmsh:
        - on: node1
          run: |
            crm node standby "$(crm_mon -1 | sed -n 's/.*systemd:ledger.*Started \([^ ]*\).*/\1/p')"
        - on: node1
          run: *until-blocked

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
      - mount: { target: /srv/data, source: /dev/drbd0, on: one-node, managed: true }
    hints:
      - Check the ledger before you change anything. Run `systemctl status ledger.service` on its node to see what it is doing.
      - The ledger will finish stopping by itself. Then raise the stop timeout well above the time that it needs, and clean up the failure so that the cluster continues the move.
      - |
        On the node that was running the ledger, wait until it has stopped:

        ```text on=active
        $ systemctl is-active ledger.service
        inactive
        ```

        Then raise the stop timeout. With pcs:

        ```
        node1$ sudo pcs resource update ledger op stop timeout=120s
        ```

        Or with crmsh:

        ```
        node1$ sudo crm configure set ledger.stop.timeout 120s
        ```

        Finally, clean up the failure:

        ```
        node1$ sudo crm_resource --cleanup --resource ledger
        ```
    solution:
      pcs:
        - on: nodes
          run: &patience |
            while [ "$(systemctl is-active ledger.service)" = deactivating ]; do sleep 1; done
        - on: node1
          run: |
            pcs resource update ledger op stop timeout=120s
        - on: node1
          run: &cleanup |
            crm_resource --cleanup --resource ledger
            crm_resource --wait --timeout 240
      crmsh:
        - on: nodes
          run: *patience
        - on: node1
          run: |
            crm configure load update - <<EOF
            primitive ledger systemd:ledger op monitor interval=10s op start timeout=90s op stop timeout=120s
            EOF
        - on: node1
          run: *cleanup
    undo:
      - description: a record
        on: nodes
        run: |
          cd /srv/data/ledger 2> /dev/null || exit 0
          cp records /run/halab-kept && sed -i 3d records
        redo: |
          cd /srv/data/ledger 2> /dev/null || exit 0
          cp /run/halab-kept records
      - description: a long enough stop timeout
        on: node1
        run: |
          cibadmin --query --scope resources |
              sed '/type="ledger"/,/<\/primitive>/{/name="stop"/s/timeout="[^"]*"/timeout="30s"/}' |
              cibadmin --replace --scope resources --xml-pipe
        redo: configuration

  - id: escalation
    title: Put the systemd and Pacemaker timeouts in order
    timeout: 240
    checks:
      - command:
          description: systemd's stop timeout is longer than the ledger needs, and shorter than Pacemaker's
          on: nodes
          run: |
            seconds() {
                local micro
                micro=$(systemd-analyze timespan "$1" 2> /dev/null | sed -n 's/^ *[^ :]*s: \([0-9][0-9]*\)$/\1/p')
                echo $((${micro:-0} / 1000000))
            }
            span=$(systemctl show ledger.service --property TimeoutStopUSec --value)
            [ "$span" != infinity ] || { echo "systemd waits for ever (TimeoutStopSec=infinity)."; exit 1; }
            systemd=$(seconds "$span")
            cluster=$(seconds "$(cibadmin --query --xpath "//primitive[@type='ledger']/operations/op[@name='stop']" | sed -n 's/.*timeout="\([^"]*\)".*/\1/p')")
            echo "The ledger needs 40 s, systemd kills it after $systemd s, the cluster gives up after $cluster s."
            [ $systemd -gt 45 ] && [ $((systemd + 15)) -le $cluster ]
          matches: The ledger needs
      - standby: { nodes: none }
      - online: { nodes: all, dc: true }
      - drbd: { connected: true, disk: UpToDate, primary: one-node }
      - resource: *ledger
    hints:
      - "Three durations matter: the ledger's 40-second shutdown, systemd's TimeoutStopSec and Pacemaker's stop timeout. Each must be longer than the one before."
      - TimeoutStopSec defaults to 90 seconds. That would work, but set it explicitly with `sudo systemctl edit ledger.service` on both nodes. Then take the node out of standby.
      - |
        On both nodes:

        ```text on=nodes
        $ sudo mkdir -p /etc/systemd/system/ledger.service.d
        $ printf '[Service]\nTimeoutStopSec=60\n' |
            sudo tee /etc/systemd/system/ledger.service.d/patience.conf
        $ sudo systemctl daemon-reload
        ```

        Then take the node out of standby. With pcs:

        ```
        node1$ sudo pcs node unstandby --all
        ```

        With crmsh, on the node in standby (running it on both is harmless):

        ```text on=nodes
        $ sudo crm node online
        ```
    solution:
      pcs:
        - on: nodes
          run: &timeout |
            mkdir -p /etc/systemd/system/ledger.service.d
            printf '[Service]\nTimeoutStopSec=60\n' > /etc/systemd/system/ledger.service.d/patience.conf
            systemctl daemon-reload
        - on: node1
          run: |
            pcs node unstandby --all
      crmsh:
        - on: nodes
          run: *timeout
        - on: node1
          run: |
            node=$(crm_mon -1 | sed -n 's/.*Node \([^ ]*\): standby.*/\1/p')
            [ -z "$node" ] || crm node online "$node"
    undo:
      - description: a systemd timeout longer than the shutdown (it is 10 s on node2)
        on: node2
        run: |
          cp /etc/systemd/system/ledger.service.d/patience.conf /run/halab-kept
          printf '[Service]\nTimeoutStopSec=10\n' > /etc/systemd/system/ledger.service.d/patience.conf
          systemctl daemon-reload
        redo: |
          cp /run/halab-kept /etc/systemd/system/ledger.service.d/patience.conf
          systemctl daemon-reload
      - description: a systemd timeout shorter than Pacemaker's (it is an hour on node2)
        on: node2
        run: |
          cp /etc/systemd/system/ledger.service.d/patience.conf /run/halab-kept
          printf '[Service]\nTimeoutStopSec=1h\n' > /etc/systemd/system/ledger.service.d/patience.conf
          systemctl daemon-reload
        redo: |
          cp /run/halab-kept /etc/systemd/system/ledger.service.d/patience.conf
          systemctl daemon-reload
drills:
  - id: slow-move
    title: Put the node that runs the ledger in standby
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
      - mount: { target: /srv/data, source: /dev/drbd0, on: one-node, managed: true }
      - command: *whole
      - command: &clean
          description: the ledger stopped cleanly and needed no crash recovery
          on: one-node
          run: |
            systemctl --quiet is-active ledger.service || { echo "The ledger is not running here."; exit 1; }
            run=$(systemctl show ledger.service --property InvocationID --value)
            echo "journal replays in this run: $(journalctl "_SYSTEMD_INVOCATION_ID=$run" --output cat | grep -c 'Unclean shutdown')"
          matches: "replays in this run: 0"
    after:
      - online: { nodes: all, dc: true }
      - drbd: { connected: true, disk: UpToDate, primary: one-node }
      - resource: *ledger
  - id: hung
    title: The ledger hangs and never exits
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
      - mount: { target: /srv/data, source: /dev/drbd0, on: one-node, managed: true }
      - command: *whole
    after:
      - online: { nodes: all, dc: true }
      - drbd: { connected: true, disk: UpToDate, primary: one-node }
      - resource: *ledger
      - command: *whole
takeaways:
  - A failed stop is the worst kind of failure. The resource may still be running, so the cluster cannot start it elsewhere.
  - Without fencing, a failed stop blocks the resource until you intervene. With fencing, the cluster fences the node, which kills everything on it.
  - Base stop timeouts on the slowest stop that you have measured plus 50%, not on a typical stop.
  - Killing a service during a clean shutdown saves seconds, but crash recovery can then cost minutes.
  - systemd's stop timeout must be longer than the application's shutdown, and Pacemaker's must be longer still.
  - Before you clean up a failed stop, confirm that the service has really stopped.
manPages: ["systemd.service(5)", "systemd.kill(5)", "systemctl(1)", "crm_resource(8)", "ocf_heartbeat_Filesystem(7)"]
