# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: quorum
title: The third vote
minutes: 75
machines: 3
storageRole: the witness, which must not be a node
requires: [fencing]
start:
  description: Sending the customers back to work, and making the certificates of the witness, which takes a while
  extends: fencing
  steps:
    - on: storage
      run: |
        # Otherwise the first start of corosync-qnetd creates them. VMs that are not based on the halab box already have them.
        [ ! -x /usr/lib/halab/qnetd-certificates ] || /usr/lib/halab/qnetd-certificates > /dev/null
entry:
  - membership: { nodes: all, quorate: true }
  - online: { nodes: all, dc: true }
  - unit: { name: corosync, enabled: true, on: nodes }
  - unit: { name: pacemaker, enabled: true, on: nodes }
  - fencing: { proven: false }
  - drbd: { connected: true, disk: UpToDate, primary: one-node }
  - promoted: { agent: "ocf:linbit:drbd", with: { drbd_resource: r0 } }
  - mount: { target: /srv/data, source: /dev/drbd0, on: one-node, managed: true }
  - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" }, started: once, on: one-node }
  - resource: &running { agent: "ocf:heartbeat:apache", started: once, on: one-node, monitor: true }
tasks:
  - id: witness
    title: Start a witness on storage
    checks:
      - unit: { name: corosync-qnetd, active: true, enabled: true, on: storage }
    hints:
      - The witness is a service of systemd, and belongs on the machine that is no node.
      - It is called corosync-qnetd. Start it, and have it started at boot as well.
      - |
        ```
        storage$ sudo systemctl enable --now corosync-qnetd
        ```
    solution:
      common:
        - on: storage
          run: systemctl enable --quiet --now corosync-qnetd
    undo:
      - description: the witness's start at boot
        on: storage
        run: systemctl disable --quiet --no-reload corosync-qnetd
        redo: systemctl enable --quiet --no-reload corosync-qnetd
      - description: the witness itself
        on: storage
        run: systemctl stop corosync-qnetd
        redo: systemctl start corosync-qnetd

  - id: device
    title: Give it a vote, and take the exception away
    timeout: 60
    checks:
      - corosync-conf: &conf { nodes: [node1, node2] }
      - quorum: &voting { witness: storage }
      - unit: { name: corosync-qdevice, enabled: true, on: nodes }
      - command:
          description: A node that has just started waits until all three votes are there
          on: nodes
          run: |
            corosync-cmapctl -g quorum.expected_votes 2>&1
            corosync-cmapctl -g quorum.wait_for_all 2>&1
          matches: '= 3\n.*= 1$'
    hints:
      - Three things have to change. corosync.conf must name the witness, Corosync must hear of it, and on both nodes a program must ask it.
      - In the quorum section of corosync.conf, two_node goes, and a section device comes, the same on both nodes. Then `corosync-cfgtool -R`, and the service corosync-qdevice.
      - |
        On both nodes, rewrite the quorum section:

        ```text on=nodes
        $ sudo sed -i '/^quorum/,/^}/d' /etc/corosync/corosync.conf
        $ sudo tee -a /etc/corosync/corosync.conf <<END
        quorum {
            provider: corosync_votequorum
            expected_votes: 3
            wait_for_all: 1
            device {
                model: net
                votes: 1
                timeout: 8000
                sync_timeout: 12000
                net {
                    host: {{storage_ip}}
                    algorithm: ffsplit
                    tls: off
                }
            }
        }
        END
        ```

        Have Corosync read it, on all nodes at once:

        ```
        node1$ sudo corosync-cfgtool -R
        ```

        Then, on both nodes:

        ```text on=nodes
        $ sudo systemctl enable --now corosync-qdevice
        ```
    solution:
      common:
        - on: nodes
          run: |
            sed -i '/^quorum/,/^}/d' /etc/corosync/corosync.conf
            cat >> /etc/corosync/corosync.conf <<'END'
            quorum {
                provider: corosync_votequorum
                expected_votes: 3
                wait_for_all: 1
                device {
                    model: net
                    votes: 1
                    timeout: 8000
                    sync_timeout: 12000
                    net {
                        host: {{storage_ip}}
                        algorithm: ffsplit
                        tls: off
                    }
                }
            }
            END
        - on: node1
          run: corosync-cfgtool -R
        - on: nodes
          run: systemctl enable --quiet --now corosync-qdevice
    undo:
      - description: the question to the witness, on node2
        on: node2
        run: systemctl stop corosync-qdevice
        redo: systemctl start corosync-qdevice
      - description: the place of the witness (it would be on node1, which it is to judge)
        on: nodes
        run: |
          cp /etc/corosync/corosync.conf /run/halab-kept
          sed -i 's/host: .*/host: {{node1_ip}}/' /etc/corosync/corosync.conf
        redo: &conf-back cp /run/halab-kept /etc/corosync/corosync.conf
      - description: the choice between two_node and a witness
        on: nodes
        run: |
          cp /etc/corosync/corosync.conf /run/halab-kept
          sed -i 's/wait_for_all: 1/two_node: 1/' /etc/corosync/corosync.conf
        redo: *conf-back
      - description: the number of all votes (a node that starts alone would take two for all)
        on: node2
        run: corosync-cmapctl -d quorum.expected_votes
        redo: corosync-cmapctl -s quorum.expected_votes u32 3
      - description: the respect for quorum
        on: node1
        run: crm_attribute --name no-quorum-policy --update ignore
        redo: configuration
      - description: the question's start at boot
        on: node1
        run: systemctl disable --quiet --no-reload corosync-qdevice
        redo: systemctl enable --quiet --no-reload corosync-qdevice

  - id: alone
    title: Lose the witness, and then a node
    timeout: 120
    exercise: true
    checks:
      - unit: { name: corosync-qnetd, active: false, on: storage }
      - membership: { nodes: [node1], quorate: false }
      - command:
          description: Nothing of the service runs anywhere
          on: nowhere
          run: &has |
            address=no disk=no apache=no
            ! ip -brief address show | grep -q ' {{vip}}/' || address=yes
            ! findmnt --source /dev/drbd0 --target /srv/data > /dev/null || disk=yes
            ! pgrep -x apache2 > /dev/null || apache=yes
            echo "address: $address, disk: $disk, apache: $apache, DRBD: $(drbdadm role r0 2> /dev/null || echo none)"
          matches: "yes"
    hints:
      - Three votes, and two are needed. Take them away one after the other, and look at node1 each time.
      - First stop corosync-qnetd on storage. Then stop the cluster on node2, Pacemaker and Corosync.
      - |
        ```
        storage$ sudo systemctl stop corosync-qnetd
        node1$ sudo corosync-quorumtool
        ...
        Quorate:          Yes
        ...
        node2$ sudo systemctl stop pacemaker corosync
        node1$ sudo crm_mon -1
        ...
          * Current DC: node1 ... partition WITHOUT quorum
        ...
        ```
    solution:
      common:
        - on: storage
          run: systemctl stop corosync-qnetd
        - on: node2
          run: systemctl stop pacemaker corosync

  - id: back
    title: Bring both back
    timeout: 180
    exercise: true
    checks:
      - quorum: *voting
      - online: &both-online { nodes: all, dc: true }
      - drbd: &in-sync { connected: true, disk: UpToDate, primary: one-node }
      - resource: *running
    hints:
      - What was stopped has to start again, on storage and on node2.
      - On storage it is corosync-qnetd. On node2 it is Pacemaker, which brings Corosync along, and corosync-qdevice, which has stopped with it.
      - |
        ```
        storage$ sudo systemctl start corosync-qnetd
        node2$ sudo systemctl start pacemaker corosync-qdevice
        ```
    solution:
      common:
        - on: storage
          run: systemctl start corosync-qnetd
        - on: node2
          run: systemctl start pacemaker corosync-qdevice

  - id: half
    title: Tell the witness which half to prefer
    checks:
      - corosync-conf: *conf
      - quorum: *voting
      - command:
          description: When the halves are equal, the witness prefers the one with the service
          on: nodes
          run: |
            preferred=yes service=no
            settings=$(corosync-cmapctl quorum.device.heuristics. 2>&1)
            commands=$(sed -n 's/.*\.exec_[^ ]* (str) = //p' <<< "$settings")
            [[ -n $commands && $settings =~ "mode (str) = "(on|sync) ]] || preferred=no
            while read -r command; do
                timeout 2 $command > /dev/null 2>&1 || preferred=no
            done <<< "$commands"
            ! findmnt --source /dev/drbd0 --target /srv/data > /dev/null || service=yes
            echo "preferred: $preferred, has the service: $service"
          matches: 'preferred: (yes|no), has the service: \1'
    hints:
      - The witness asks each half how it stands. Which question does only the node with the service answer with yes?
      - "`findmnt /dev/drbd0` succeeds only where the disk is mounted. It belongs into a section heuristics of the device, with its full path, on both nodes."
      - |
        On both nodes, add it below the line with the model:

        ```text on=nodes
        $ sudo sed -i '/model: net/r /dev/stdin' \
            /etc/corosync/corosync.conf <<END
                heuristics {
                    mode: sync
                    exec_disk: /usr/bin/findmnt /dev/drbd0
                }
        END
        ```

        Then have Corosync read it:

        ```
        node1$ sudo corosync-cfgtool -R
        ```
    solution:
      common:
        - on: nodes
          run: |
            # Remove any earlier attempt.
            sed -i '/heuristics {/,/}/d' /etc/corosync/corosync.conf
            sed -i '/model: net/r /dev/stdin' /etc/corosync/corosync.conf <<'END'
                    heuristics {
                        mode: sync
                        exec_disk: /usr/bin/findmnt /dev/drbd0
                    }
            END
        - on: node1
          run: corosync-cfgtool -R
    undo:
      - description: the difference between the halves (both answer with yes)
        on: nodes
        run: corosync-cmapctl -s quorum.device.heuristics.exec_disk str /usr/bin/true
        redo: corosync-cmapctl -s quorum.device.heuristics.exec_disk str '/usr/bin/findmnt /dev/drbd0'

  - id: patience
    title: Have DRBD wait for the vote
    timeout: 60
    checks:
      - command:
          description: In its file and at runtime, DRBD's ping-int is longer than the vote may take (40 s or more)
          on: nodes
          run: |
            for source in "drbdadm dump" "drbdsetup show"; do
                $source r0 | awk '$1 == "ping-int" { seconds = $2 + 0 } END { printf "%d s ", seconds ? seconds : 10 }'
            done
          matches: '^(4\d|[5-9]\d|1\d\d) s (4\d|[5-9]\d|1\d\d) s'
      - drbd: *in-sync
    hints:
      - A node that is cut off must not say "kept" before it is clear who goes on. How long does its DRBD wait for the other?
      - That is ping-int, in seconds, in the section net of /etc/drbd.d/r0.res. By default it is 10, and 40 is enough here.
      - |
        On both nodes:

        ```text on=nodes
        $ sudo sed -i '/ping-int/!s/protocol C;/& ping-int 40;/' /etc/drbd.d/r0.res
        $ sudo drbdadm adjust r0
        ```

        A busy connection keeps the old time, so make a new one:

        ```
        node2$ sudo drbdadm disconnect r0
        node2$ sudo drbdadm connect r0
        ```
    solution:
      common:
        - on: nodes
          run: |
            # Remove any earlier attempt.
            sed -i 's/ *ping-int *[0-9]*;//; s/protocol C;/& ping-int 40;/' /etc/drbd.d/r0.res
            drbdadm adjust r0
        - on: node2
          run: |
            # An established connection keeps the old timeout.
            drbdadm disconnect r0
            drbdadm connect r0
    undo:
      - description: the patience of node2, from its next start on
        on: node2
        run: sed -i 's/ ping-int 40;//' /etc/drbd.d/r0.res
        redo: sed -i 's/protocol C;/& ping-int 40;/' /etc/drbd.d/r0.res

  - id: watchdog
    title: Have a node that is cut off reset itself
    needs: fence-device
    timeout: 120
    checks:
      - watchdog: { nodes: all }
      - quorum: *voting
      - online: *both-online
      - drbd: *in-sync
      - resource: *running
    hints:
      - Each node needs three things. A driver for its watchdog, SBD with a time limit that fits, and a new start of the cluster, with which SBD comes. The cluster as a whole needs to know how long it has to wait.
      - The driver is i6300esb, the limit is SBD_WATCHDOG_TIMEOUT=15 in /etc/default/sbd, and the service sbd can only be enabled. Restart the cluster on one node after the other. The property comes last, stonith-watchdog-timeout=35.
      - |
        On both nodes:

        ```text on=nodes
        $ echo i6300esb | sudo tee /etc/modules-load.d/i6300esb.conf
        $ sudo modprobe i6300esb
        $ sudo sed -i 's/^SBD_WATCHDOG_TIMEOUT=.*/SBD_WATCHDOG_TIMEOUT=15/' \
            /etc/default/sbd
        $ sudo systemctl enable sbd
        ```

        Restart the cluster, first here and then there:

        ```
        node1$ sudo systemctl stop pacemaker corosync
        node1$ sudo systemctl start pacemaker corosync-qdevice
        node1$ sudo crm_mon -1
        ...
          * Online: [ node1 node2 ]
        ...
        node1$ cat /proc/drbd
        ...
         0: cs:Connected ... ds:UpToDate/UpToDate ...
        node2$ sudo systemctl stop pacemaker corosync
        node2$ sudo systemctl start pacemaker corosync-qdevice
        node2$ sudo crm_mon -1
        ...
          * Online: [ node1 node2 ]
        ...
        ```

        Now both have SBD, and the cluster may count on it. With pcs:

        ```
        node1$ sudo pcs property set stonith-watchdog-timeout=35
        ```

        or with crmsh:

        ```
        node1$ sudo crm configure property stonith-watchdog-timeout=35
        ```
    solution:
      pcs:
        - on: nodes
          run: &card |
            echo i6300esb > /etc/modules-load.d/i6300esb.conf
            modprobe i6300esb
            sed -i 's/^SBD_WATCHDOG_TIMEOUT=.*/SBD_WATCHDOG_TIMEOUT=15/' /etc/default/sbd
            systemctl enable --quiet sbd
        - on: node1
          run: &restart-cluster |
            systemctl stop pacemaker corosync
            systemctl start pacemaker corosync-qdevice
        - on: node1
          run: &until-back |
            for _ in {1..120}; do
                if crm_mon -1 | grep -q 'Online: \[ node1 node2 \]' && [ "$(drbdadm dstate r0)" = UpToDate/UpToDate ]; then break; fi
                sleep 2
            done
        - on: node2
          run: *restart-cluster
        - on: node2
          run: *until-back
        - on: node1
          run: pcs property set stonith-watchdog-timeout=35
      crmsh:
        - on: nodes
          run: *card
        - on: node1
          run: *restart-cluster
        - on: node1
          run: *until-back
        - on: node2
          run: *restart-cluster
        - on: node2
          run: *until-back
        - on: node1
          run: crm configure property stonith-watchdog-timeout=35
    undo:
      - description: the cluster's patience (it would take over before the node is reset)
        on: node1
        run: crm_attribute --name stonith-watchdog-timeout --update 20s
        redo: configuration
      - description: SBD's start with the cluster on node2
        on: node2
        run: systemctl disable --quiet --no-reload sbd
        redo: systemctl enable --quiet --no-reload sbd
      - description: the watchdog's time on node2 (shorter than the witness may take)
        on: node2
        run: sed -i 's/^SBD_WATCHDOG_TIMEOUT=.*/SBD_WATCHDOG_TIMEOUT=5/' /etc/default/sbd
        redo: sed -i 's/^SBD_WATCHDOG_TIMEOUT=.*/SBD_WATCHDOG_TIMEOUT=15/' /etc/default/sbd

  - id: levels
    title: First the switch, then the watchdog
    needs: fence-device
    timeout: 60
    checks:
      - fencing: { proven: false }
      - command:
          description: The fence device is tried first, and the watchdog after it
          on: node1
          run: |
            cibadmin --query | grep -o '<fencing-level [^>]*>' | while read -r level; do
                for name in target index devices; do
                    [[ $level =~ \ $name=\"([^\"]*)\" ]] && printf '%s ' "${BASH_REMATCH[1]}"
                done
                echo
            done | sort | awk -v known=" $(stonith_admin --list-registered | tr '\n' ' ')" '
                { levels[$1] = levels[$1] " " $3 (index(known, " " $3 " ") ? "" : " (no active device)") }
                END { print "node1:" levels["node1"]; print "node2:" levels["node2"] }'
          matches: '^node1: (?!watchdog)\S+ watchdog\s+node2: (?!watchdog)\S+ watchdog\s*$'
      - resource: *running
    hints:
      - The watchdog must become a fence device like the switch, with a name. Then the cluster can be told in which order to try the two.
      - The device has the agent fence_watchdog, and no other name than watchdog. For each node, the device fence is on level 1, and watchdog is on level 2.
      - |
        With pcs:

        ```
        node1$ sudo pcs stonith create watchdog fence_watchdog \
            pcmk_host_list="node1 node2" op monitor interval=60s
        node1$ sudo pcs stonith level add 1 node1 fence
        node1$ sudo pcs stonith level add 2 node1 watchdog
        node1$ sudo pcs stonith level add 1 node2 fence
        node1$ sudo pcs stonith level add 2 node2 watchdog
        ```

        or with crmsh:

        ```
        node1$ sudo crm configure
        crm(live/node1)configure# primitive watchdog stonith:fence_watchdog \
            params pcmk_host_list="node1 node2" op monitor interval=60s
        crm(live/node1)configure# fencing_topology fence watchdog
        crm(live/node1)configure# commit
        crm(live/node1)configure# quit
        ```
    solution:
      pcs:
        - on: node1
          run: &without-levels |
            # Remove any earlier attempt.
            cibadmin --delete-all --force --xpath "//fencing-level"
            cibadmin --delete-all --force --xpath "//primitive[@type='fence_watchdog']"
        - on: node1
          run: |
            switch=$(cibadmin --query | xmllint --xpath "string(//primitive[@type='fence_virt']/@id)" -)
            pcs stonith create watchdog fence_watchdog pcmk_host_list="node1 node2" op monitor interval=60s
            for node in node1 node2; do
                pcs stonith level add 1 $node "$switch"
                pcs stonith level add 2 $node watchdog
            done
      crmsh:
        - on: node1
          run: *without-levels
        - on: node1
          run: |
            switch=$(cibadmin --query | xmllint --xpath "string(//primitive[@type='fence_virt']/@id)" -)
            crm configure <<EOF
            primitive watchdog stonith:fence_watchdog params pcmk_host_list="node1 node2" op monitor interval=60s
            fencing_topology $switch watchdog
            commit
            EOF
    undo:
      - description: the second level for node2
        on: node1
        run: cibadmin --delete --xpath "//fencing-level[@target='node2' and @index='2']"
        redo: configuration
      - description: the switch on the first level (its name is mistyped)
        on: node1
        run: |
          level=$(cibadmin --query | xmllint --xpath "string(//fencing-level[@target='node2' and @index='1']/@id)" -)
          cibadmin --modify --xml-text "<fencing-level id='$level' devices='fense'/>"
        redo: configuration
drills:
  - id: witness-dies
    title: The witness dies
    active: &service { agent: "ocf:heartbeat:apache" }
    fault: { kind: stop-service, on: storage, unit: corosync-qnetd }
    outage: { command: &page "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: node1, maxSeconds: 10 }
    hold: 30
    then:
      - unit: { name: corosync-qnetd, active: false, on: storage }
      - membership: { nodes: all, quorate: true }
      - resource: *running
    after: &whole
      - quorum: *voting
      - online: *both-online
      - drbd: *in-sync
      - resource: *running
      - command: &accounts
          description: No record is missing that was acknowledged to a customer
          on: all
          run: lost-records
          matches: ^All acknowledged records
  - id: deaf
    title: The nodes are deaf to each other, and the witness hears both
    needs: fence-device
    active: *service
    fault:
      on: "{{active}}"
      description: The firewall of {{active}} drops all that comes from the other node, and all that goes there
      run: |
        other={{node1_ip}}
        [ "$(uname -n)" != node1 ] || other={{node2_ip}}
        iptables -A INPUT -s $other -j DROP
        iptables -A OUTPUT -d $other -j DROP
      undo: iptables -F
    outage: { command: *page, from: storage, maxSeconds: 120 }
    timeout: 240
    hold: 60
    then:
      - command:
          description: One node alone has quorum
          on: one-node
          run: |
            corosync-quorumtool -s 2>&1 | awk '$1 == "Nodes:" { nodes = $2 } $1 == "Quorate:" { quorate = $2 }
                END { print "It sees " nodes + 0 " of 2 nodes, with quorum: " (quorate == "" ? "No" : quorate) }'
          matches: "sees 1 of 2 nodes, with quorum: Yes"
      - command: &one-serves
          description: One node alone has the address, the disk and apache
          on: one-node
          run: *has
          matches: "address: yes, disk: yes, apache: yes, DRBD: Primary"
    never: &twice
      - command: { description: The address is on both nodes, on: nodes, run: *has, matches: "address: yes" }
      - command: { description: The disk is mounted on both nodes, on: nodes, run: *has, matches: "disk: yes" }
      - command: { description: The disk is promoted on both nodes, on: nodes, run: *has, matches: "DRBD: Primary" }
    after: *whole
  - id: pulled-cable
    title: The cable of the active node is pulled
    needs: fence-device
    compare: "pulled cable, apache on DRBD: without fencing, and with it and a third vote"
    active: *service
    fault: { kind: unplug, on: "{{active}}" }
    outage: { command: *page, from: storage, minSeconds: 5, maxSeconds: 240 }
    timeout: 240
    then:
      - command: *one-serves
      - resource: *running
    never: *twice
    after: *whole
  - id: dead-switch
    title: The active node dies, and its fence device with it
    needs: fence-device
    compare: power cut, apache on DRBD
    active: *service
    fault:
      on: "{{active}}"
      description: The cluster has lost its fence device, and {{active}} its power
      run: |
        switch=$(cibadmin --query | xmllint --xpath "string(//primitive[@type='fence_virt']/@id)" -)
        crm_resource --resource "$switch" --meta --set-parameter target-role --parameter-value Stopped > /dev/null
        crm_resource --wait --timeout 60 || true
        # Wait a second, so that the command can report success first.
        systemd-run --quiet --on-active=1 --timer-property=AccuracySec=100ms systemctl poweroff --force --force
    outage: { command: *page, from: storage, minSeconds: 35, maxSeconds: 240 }
    timeout: 240
    then:
      - command: *one-serves
      - resource: *running
    never: *twice
    repair:
      - on: node1
        run: |
          # A node that has just rejoined does not have the configuration yet.
          for _ in {1..60}; do
              switch=$(cibadmin --query 2> /dev/null | xmllint --xpath "string(//primitive[@type='fence_virt']/@id)" - 2> /dev/null) || true
              if [ -n "$switch" ] && crm_resource --resource "$switch" --meta --delete-parameter target-role > /dev/null; then break; fi
              sleep 2
          done
    after:
      - fencing: { proven: false }
      - quorum: *voting
      - online: *both-online
      - drbd: *in-sync
      - resource: *running
      - command: *accounts
takeaways:
  - With a third vote, one half of a broken cluster has quorum and the other has not. Only the one with quorum shoots.
  - The witness is to share nothing with the nodes, neither power nor cables. It may serve many clusters, and holds no data.
  - When the witness dies, nothing happens. So somebody must notice it, for the next failure stops the service.
  - With equal halves the witness goes by what you have told it to ask, then by who had its vote before, then by the node's number.
  - Time limits stand on each other. DRBD must wait for the vote, the watchdog for the witness, and the cluster for the watchdog.
  - A watchdog resets a node that has lost quorum. It needs no line to anybody, but it needs a true quorum.
  - A second way to fence belongs on a second level, and is tried when the first has failed.
manPages: ["corosync-qdevice(8)", "corosync-qnetd(8)", "votequorum(5)", "sbd(8)", "pacemaker-controld(7)", "drbd.conf-8.4(5)"]
