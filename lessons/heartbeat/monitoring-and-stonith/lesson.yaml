# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: monitoring-and-stonith
title: Service monitoring and manual STONITH
minutes: 50
machines: 2
requires: [resource-groups]
entry:
  - ha-cf: { nodes: all, auto-failback: false }
  - heartbeat-members: { nodes: all }
  - haresources: { ip: "{{vip}}", preferred-node: node1 }
  - haresources: { ip: "{{vip2}}", preferred-node: node2 }
  - address: { ip: "{{vip}}", on: one-node, managed: true }
tasks:
  - id: unseen
    title: Kill Apache and see whether Heartbeat notices
    timeout: 60
    exercise: true
    checks:
      - command:
          description: Apache is down on the node with the virtual IP, and Heartbeat reports no problem
          on: one-node
          run: |
            ip -brief address | grep -q ' {{vip}}/' || { echo "{{vip}} is not here."; exit 1; }
            ! pgrep -x apache2 > /dev/null || { echo "{{vip}} is here, and Apache is running."; exit 1; }
            echo "{{vip}} is here, but Apache is not running. cl_status rscstatus says $(cl_status rscstatus)."
          matches: says (local|foreign|all)\.
      - heartbeat-members: { nodes: all }
    hints:
      - Cause the failure yourself by sending Apache a signal that makes it exit.
      - Use pkill on the node that has the virtual IP. Do not use -KILL, or systemd will restart Apache.

  - id: watch
    title: Run a service monitor alongside Heartbeat
    timeout: 240
    checks:
      - unit: { name: watch-web.service, active: true, enabled: true, on: nodes }
      - command:
          description: watch-web has made a node hand over its resources
          on: one-node
          run: |
            ! ip -brief address | grep -q ' {{vip}}/' || { echo "{{vip}} is here."; exit 1; }
            # Commands typed by hand do not appear in the log of a service.
            journalctl --boot --quiet --unit=watch-web --grep='Going standby' --lines=1 --output=cat | grep . ||
                { echo "{{vip}} is not here, but watch-web has never triggered a handover."; exit 1; }
          matches: Going standby
      - use: pacemaker/page-served
      - address: { ip: "{{vip}}", on: one-node, managed: true }
    hints:
      - You need a short script that checks Apache every ten seconds, and a systemd unit that runs it. Install the script and the unit on each node, because either node may run Apache.
      - The lesson text has the script and the unit. The script runs hb_standby after three consecutive failures, so allow about half a minute.
    undo:
      - description: the monitor on node2
        on: node2
        run: systemctl stop watch-web
        redo: systemctl start watch-web
      - description: the monitor enabled at boot
        on: node1
        run: systemctl disable --quiet --no-reload watch-web
        redo: systemctl enable --quiet --no-reload watch-web

  - id: monit
    title: Replace the script with monit
    timeout: 240
    checks:
      - unit: &monit { name: monit.service, active: true, enabled: true, on: nodes }
      - unit: { name: watch-web.service, active: false, enabled: false, on: nodes }
      - command:
          description: monit on both nodes has a rule that runs hb_standby
          on: nodes
          run: |
            monit -t -v 2>&1 | grep -o -m 1 'then exec.*hb_standby.*' || { echo "No monit rule runs hb_standby. Check with: sudo monit -t -v"; exit 1; }
      - command:
          description: monit does not start Apache itself
          on: nodes
          run: |
            ! monit -t -v 2>&1 | grep -iE -m 1 "start program.*apache|then exec '[^']*(start[^']*apache|apache[^']*start)" || exit 1
            echo "No monit rule starts Apache."
      - command: &handed-over
          description: monit has made a node hand over its resources
          on: one-node
          run: |
            ! ip -brief address | grep -q ' {{vip}}/' || { echo "{{vip}} is here."; exit 1; }
            grep -so "exec: .*hb_standby.*" /var/log/monit.log | tail -n 1 | grep . ||
                { echo "{{vip}} is not here, but monit has never triggered a handover."; exit 1; }
      - use: pacemaker/page-served
      - address: { ip: "{{vip}}", on: one-node, managed: true }
    hints:
      - monit reads every file in /etc/monit/conf.d. Give it the same rules on both nodes, and stop and disable watch-web.
      - The lesson text has the rules, and monit -t checks their syntax. Once monit is running, kill Apache on the node that has the virtual IP, and wait.
    undo:
      - description: the rules on node2
        on: node2
        run: mv /etc/monit/conf.d/web /run/halab-kept
        redo: mv /run/halab-kept /etc/monit/conf.d/web
      - description: watch-web stopped (two monitors run at once)
        on: node1
        run: systemctl start watch-web
        redo: systemctl stop watch-web
      - description: Heartbeat's sole control of Apache (monit has a start program)
        on: node2
        run: |
          {{run pacemaker/edit-file.sh}} /etc/monit/conf.d/web '/^check host/a start program = "/usr/bin/systemctl start apache2"'
        redo: "{{run pacemaker/restore-file.sh}} /etc/monit/conf.d/web"

  - id: ask-first
    title: Make a takeover wait for an operator
    timeout: 180
    checks:
      - command: &meatware
          description: ha.cf on both nodes configures meatware as the STONITH device for node1 and node2
          on: nodes
          run: |
            grep '^\s*stonith_host' /etc/ha.d/ha.cf || echo "ha.cf has no stonith_host."
          matches: ^\s*stonith_host\s+\S+\s+meatware\s+(?=.*\bnode1\b)(?=.*\bnode2\b)
      - command:
          description: Each node may use the meatware device
          on: nodes
          run: |
            grep -E "^\s*stonith_host\s+(\*|$(uname -n))\s+meatware\s" /etc/ha.d/ha.cf ||
                { echo "ha.cf has no meatware device whose FROM is * or $(uname -n)."; exit 1; }
      - ha-cf: { nodes: all, auto-failback: false }
      - heartbeat-members: { nodes: all }
    hints:
      - Add the same line to ha.cf on both nodes. The directive begins with stonith, and the plugin is the one that asks an operator.
      - The line is stonith_host * meatware node1 node2. Then make Heartbeat reload its configuration on both nodes.
    undo:
      - description: the stonith_host line on node2
        on: node2
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/ha.cf '/^stonith_host/d'
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/ha.cf"
      - description: a device that node2 may use (FROM is node1)
        on: nodes
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/ha.cf 's/^stonith_host \*/stonith_host node1/'
          touch --reference=/run/halab-kept /etc/ha.d/ha.cf
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/ha.cf"

  - id: silence
    title: Kill Heartbeat on node1
    timeout: 180
    exercise: true
    checks:
      - command:
          description: Heartbeat on node2 is waiting for confirmation that node1 is off
          on: node2
          run: &waits |
            # Match only a child of the running Heartbeat; an earlier one may have left an orphan.
            pgrep --parent "$(systemctl show --property MainPID --value heartbeat)" --full Initiate_Reset > /dev/null ||
                { echo "Heartbeat is not waiting for a fencing confirmation."; exit 1; }
            journalctl --boot --quiet --unit=heartbeat --grep='Run "meatclient' --lines=1 --output=cat
          matches: meatclient -c node1
      - address: { ip: "{{vip}}", on: node1 }
      - address: { ip: "{{vip2}}", on: node1 }
      - use: pacemaker/page-served
    hints:
      - node1 must be running both resource groups. Then kill its Heartbeat without giving it a chance to shut down cleanly. The node itself stays up.
      - Run hb_takeover all on node1. When the move is complete, kill Heartbeat with pkill -KILL.
      - If you killed Heartbeat before both groups were on node1, reset the VMs to the start of this lesson, and try again.
    undo:
      - description: the print server's address on node1
        on: node1
        run: ip address del {{vip2}}/{{prefix}} dev {{device}}
        redo: ip address add {{vip2}}/{{prefix}} dev {{device}}

  - id: confirm
    title: Take node1 down and confirm it
    timeout: 240
    exercise: true
    checks:
      - address: { ip: "{{vip}}", on: node2, managed: true }
      - address: { ip: "{{vip2}}", on: node2, managed: true }
      - use: pacemaker/page-served
      - heartbeat-members: { nodes: all }
      - command:
          description: node1 has been down since you killed its Heartbeat
          on: node1
          run: |
            ! journalctl --boot --quiet --unit=heartbeat --grep='code=killed, status=9/KILL' --lines=1 --output=cat | grep -q . ||
                { echo "node1 has not booted since its Heartbeat was killed."; exit 1; }
            echo "Heartbeat has not been killed since node1 booted."
      - drbd: { connected: true, disk: UpToDate, primary: node2 }
      - command:
          description: No node is still waiting for a confirmation
          on: nowhere
          run: *waits
          matches: meatclient
      - command: *meatware
      - unit: { name: drbd, enabled: true, on: nodes }
      - unit: *monit
      - use: drbd-fencing-enabled
      - use: drbd-calls-dopd
      - use: dopd-running
    hints:
      - Confirm only what you have verified. Take node1 down, check that it is down, and only then tell node2.
      - When node1 is down, run `meatclient -c node1` on node2. Start DRBD and Heartbeat on node1 only after the takeover.
    undo:
      - description: DRBD's fencing policy and handler on node2
        on: node2
        run: |
          {{run pacemaker/edit-file.sh}} /etc/drbd.d/r0.res '/fence-peer/d; s/fencing resource-only;//'
        redo: "{{run pacemaker/restore-file.sh}} /etc/drbd.d/r0.res"
      - description: replication to node1
        on: node1
        run: drbdadm disconnect r0
        redo: drbdadm connect r0
drills:
  - id: apache-ends
    title: Apache exits while nobody is watching
    question:
      text: What does it take to bring the page back?
      choices:
        - You have to run meatclient
        - You have to start Apache
        - You do not have to do anything
      answer: You do not have to do anything
    active: { address: "{{vip}}" }
    compare: apache crashes
    fault:
      on: "{{active}}"
      description: Apache was terminated on the node that has the virtual IP.
      run: pkill -x apache2
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: storage, maxSeconds: 180, minSeconds: 0 }
    timeout: 180
    then:
      - command: *handed-over
      - address: { ip: "{{vip}}", on: one-node, managed: true }
      - use: pacemaker/page-served
    after:
      - heartbeat-members: { nodes: all }
      - address: { ip: "{{vip}}", on: one-node, managed: true }
coldStart:
  start: [{ on: nodes, run: "{{run start-after-drbd.sh}}" }]
  tasks: [ask-first]
  checks:
    - unit: *monit
    - use: drbd-fencing-enabled
    - use: drbd-calls-dopd
    - use: dopd-running
  client: { command: "curl -fsS --max-time 3 http://{{vname}}/", from: storage }
takeaways:
  - In haresources mode, Heartbeat monitors nodes but not services. You need a separate service monitor.
  - A monitor should act only after several consecutive failures. It then needs just one command, hb_standby.
  - With meatware, a takeover waits until an operator confirms that the peer is off. Verify the power state before you confirm.
  - A node that has stopped sending heartbeats may still be running its resources and serving clients.
manPages: ["hb_standby(1)", "monit(1)", "meatclient(8)", "ha.cf(5)", "systemd.service(5)"]
