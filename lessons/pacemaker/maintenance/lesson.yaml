# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: maintenance
title: Maintenance
minutes: 60
machines: 2
requires: [fencing]
start:
  description: Moving the service to node1, and putting a new C library on both nodes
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
        # Replace the file as dpkg does: running processes keep the old, unlinked file.
        library=/usr/lib/$(uname -m)-linux-gnu/libc.so.6
        cp --preserve=all $library $library.new
        mv $library.new $library
        mkdir -p /var/lib/halab
        stat --format=%s /var/log/pacemaker/pacemaker.log > /var/lib/halab/log-before
    - on: node1
      run: |
        rm -f /var/lib/halab/before-tidy-up.xml /var/tmp/what-if.xml
        cat > /usr/local/sbin/tidy-up <<'EOF'
        #!/bin/bash
        # Simulates a well-meaning colleague who tidies up the cluster configuration.
        kept=/var/lib/halab/before-tidy-up.xml
        [ -e $kept ] || cibadmin --query > $kept
        id() { xmllint --xpath "string(//$1/@id)" $kept; }
        apache=$(id "primitive[@type='apache']")
        other=node1
        [ "$(crm_resource --quiet --locate --resource "$apache")" != node1 ] || other=node2
        echo "Fencing is off now. It has turned off a node the other day."
        crm_attribute --name stonith-enabled --update false
        echo "$apache has no monitor any more. It wrote so much into the log."
        cibadmin --delete-all --force --xpath "//primitive[@id='$apache']/operations/op[@name='monitor']"
        echo "The service stays away from $other. It was slower there."
        crm_resource --quiet --ban --node $other --resource "$(id "group[primitive[@type='apache']]")"
        EOF
        chmod +x /usr/local/sbin/tidy-up
    - on: all
      run: |
        systemctl stop visitor 2> /dev/null || true
        mkdir -p /var/lib/visitor
        echo "0 s" > /var/lib/visitor/longest-wait
        rm -f /var/tmp/moved
        cat > /usr/local/sbin/visitor <<'EOF'
        #!/usr/bin/python3
        """A visitor of the site. Reads its page every two seconds, and notes how long he had to wait for it at most."""
        import http.client, os, time, urllib.request

        notes = "/var/lib/visitor/longest-wait"
        with open(notes) as file:
            longest = int(file.read().split()[0])
        answered = None
        while True:
            try:
                with urllib.request.urlopen("http://{{vname}}/", timeout=3) as page:
                    page.read()
                now = time.monotonic()
                waited = 0 if answered is None else round(now - answered - 2)
                answered = now
                if waited > longest:
                    longest = waited
                    with open(notes + ".new", "w") as file:
                        file.write(f"{longest} s, until {time.strftime('%H:%M:%S')}\n")
                    os.replace(notes + ".new", notes)
            except (OSError, http.client.HTTPException):
                pass
            time.sleep(2)
        EOF
        chmod +x /usr/local/sbin/visitor
        cat > /etc/systemd/system/visitor.service <<'EOF'
        [Unit]
        Description=A visitor of the site

        [Service]
        ExecStart=/usr/local/sbin/visitor
        EOF
        systemctl daemon-reload
        systemctl add-wants --quiet multi-user.target visitor.service
        systemctl start visitor
entry:
  - membership: { nodes: all, quorate: true }
  - online: { nodes: all, dc: true }
  - unit: { name: corosync, enabled: true, on: nodes }
  - unit: { name: pacemaker, enabled: true, on: nodes }
  - drbd: { connected: true, disk: UpToDate, primary: one-node }
  - promoted: { agent: "ocf:linbit:drbd", with: { drbd_resource: r0 } }
  - mount: { target: /srv/data, source: /dev/drbd0, on: one-node, managed: true }
  - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" }, started: once, on: one-node }
  - resource: &running { agent: "ocf:heartbeat:apache", started: once, on: one-node, monitor: true }
  - fencing: &able { proven: false }
tasks:
  - id: save
    title: Save the configuration, and bring it back
    timeout: 90
    exercise: true
    checks:
      - command:
          description: The colleague has made his changes, and the cluster remembers his configuration, without fencing
          on: node1
          run: |
            # Pacemaker keeps the last 100 versions of the CIB.
            find /var/lib/pacemaker/cib -name 'cib-*.raw' -newer /usr/local/sbin/tidy-up \
                -exec grep -l 'name="stonith-enabled" value="false"' {} + | grep -q . ||
                { echo "tidy-up has not run yet."; exit 1; }
            echo "tidy-up has run."
      - fencing: *able
      - resource: *running
      - no-leftovers: { agent: "ocf:heartbeat:apache" }
    hints:
      - First save the configuration, then let the colleague at it (`sudo tidy-up`, on node1). If you have done it the other way round, he has kept a copy for himself, /var/lib/halab/before-tidy-up.xml.
      - pcs saves it with `pcs cluster cib` and loads it with `pcs cluster cib-push`, both with `--config`. crmsh has `crm configure save` and `crm configure load push`.
      - |
        With pcs:

        ```text flavour=pcs
        node1$ sudo pcs cluster cib before.xml --config
        node1$ sudo tidy-up
        node1$ sudo pcs cluster cib-push before.xml --config
        ```

        or with crmsh:

        ```text flavour=crmsh
        node1$ sudo crm configure save before.crm
        node1$ sudo tidy-up
        node1$ sudo crm configure load push before.crm
        ```
    solution:
      pcs:
        - on: node1
          run: &tidy |
            # Remove what an earlier run of tidy-up left behind.
            kept=/var/lib/halab/before-tidy-up.xml
            [ ! -e $kept ] || cibadmin --replace --scope configuration --xml-file $kept
        - on: node1
          run: |
            pcs cluster cib /root/before.xml --config
            tidy-up
            pcs cluster cib-push /root/before.xml --config
      crmsh:
        - on: node1
          run: *tidy
        - on: node1
          run: |
            crm configure save /root/before.crm
            tidy-up
            crm configure load push /root/before.crm
    undo:
      - description: the colleague's visit (what the cluster remembers is from before it)
        on: node1
        run: touch /usr/local/sbin/tidy-up
        redo: touch --reference=/usr/local/sbin/visitor /usr/local/sbin/tidy-up
      - description: fencing
        on: node1
        run: |
          crm_attribute --name stonith-enabled --update false
        redo: configuration
      - description: the monitor of apache
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@type='apache']/operations/op[@name='monitor']"
        redo: configuration

  - id: ask
    title: Ask what a reboot would do if apache did not stop
    timeout: 30
    exercise: true
    checks:
      - command:
          description: In /var/tmp/what-if.xml a node must be fenced
          on: node1
          run: |
            file=/var/tmp/what-if.xml
            [ -s $file ] || { echo "There is no $file here."; exit 1; }
            crm_simulate --simulate --xml-file $file 2>&1 | grep -o 'Fence (reboot) node[12].*' ||
                { echo "No node would be fenced."; exit 1; }
      - standby: { nodes: none }
      - resource: *running
    hints:
      - crm_simulate has the cluster's own scheduler in it. It can also pretend that an operation fails.
      - Take a copy of the CIB, put node1 in standby there, and let crm_simulate play it with `--op-fail` for the stop of apache. `--save-output` writes down how the cluster would stand then.
      - |
        ```
        node1$ sudo cibadmin --query > reboot.xml
        node1$ CIB_file=reboot.xml crm_standby --node node1 --update on
        node1$ crm_simulate --simulate --xml-file reboot.xml \
            --op-fail apache_stop_0@node1=1 --save-output /var/tmp/what-if.xml
        ```
    solution:
      common:
        - on: node1
          run: &what-if |
            plan=/run/halab-reboot.xml
            cibadmin --query > $plan
            apache=$(xmllint --xpath "string(//primitive[@type='apache']/@id)" $plan)
            here=$(crm_resource --quiet --locate --resource "$apache")
            CIB_file=$plan crm_standby --node "$here" --update on
            # Even root cannot overwrite a file of another user there (fs.protected_regular).
            rm -f /var/tmp/what-if.xml
            crm_simulate --simulate --xml-file $plan --op-fail "${apache}_stop_0@$here=1" --save-output /var/tmp/what-if.xml > /dev/null
    undo:
      - description: the failure (all stops as it should)
        on: node1
        run: |
          crm_simulate --simulate --xml-file /run/halab-reboot.xml --save-output /var/tmp/what-if.xml > /dev/null
        redo: *what-if

  - id: first
    title: Reboot the node that nobody needs
    timeout: 240
    exercise: true
    checks:
      - command:
          description: Every program on node2 uses the new C library
          on: node2
          run: &library |
            if grep -q 'libc\.so\.6 (deleted)' /proc/[0-9]*/maps 2> /dev/null; then
                echo "Some programs still use the old one."
                exit 1
            fi
            echo "All programs use the new one."
      - command: &in-order
          description: One node has stayed, has seen the other leave in order, and come back
          on: one-node
          run: |
            # Read what Pacemaker has logged on this node since the lesson started.
            tail --bytes="+$(cat /var/lib/halab/log-before)" /var/log/pacemaker/pacemaker.log | awk '
                /pacemakerd .*Starting Pacemaker [0-9]/ { seen = ""; left = shot = 0 }
                /pacemaker-controld .* was terminated / { shot = 1 }
                /pacemaker-controld .* state is now lost/ { left = 1 }
                /pacemaker-controld .* state is now member/ && left { seen = shot ? "shot" : "in order"; left = shot = 0 }
                END {
                    if (seen == "in order") print "The other node has left in order, and come back."
                    else if (seen == "shot") print "The other node was shot."
                    else print "Since this node has started, the other has not left and come back."
                }'
          matches: left in order
      - standby: { nodes: none }
      - online: { nodes: all, dc: true }
      - drbd: { connected: true, disk: UpToDate, primary: one-node }
      - resource: *running
    hints:
      - First send node2 to standby, so that nothing runs there. Then it may go, and its way back is standby, too, until you end it.
      - Four steps. Standby, and wait (`crm_resource --wait`). `sudo reboot`. When it is back, end the standby. Then wait until DRBD says UpToDate on both sides.
      - |
        With pcs:

        ```
        node1$ sudo pcs node standby node2
        ```

        or with crmsh:

        ```
        node1$ sudo crm node standby node2
        ```

        Then, with either tool:

        ```
        node1$ sudo crm_resource --wait
        node2$ sudo reboot
        node1$ sudo crm_mon -1
        ...
          * Node node2: OFFLINE (standby)
        ...
        node2$ systemctl is-active pacemaker
        active
        node1$ sudo crm_mon -1
        ...
          * Node node2: standby
        ...
        ```

        It is back. With pcs:

        ```
        node1$ sudo pcs node unstandby node2
        ```

        or with crmsh:

        ```
        node1$ sudo crm node online node2
        ```

        And wait for the disk:

        ```
        node1$ cat /proc/drbd
        ...
         0: cs:Connected ... ds:UpToDate/UpToDate ...
        ```
    solution:
      pcs:
        - on: node1
          run: |
            pcs node standby node2
            crm_resource --wait --timeout 240
        - on: node2
          run: &reboot |
            # Wait a second, so that the command can report success first.
            systemd-run --quiet --on-active=1 --timer-property=AccuracySec=100ms systemctl reboot
        - on: node1
          run: &until-gone |
            for _ in {1..120}; do
                ! crm_mon -1 | grep -q 'OFFLINE (standby)' || break
                sleep 1
            done
        - on: node1
          run: &until-back |
            for _ in {1..120}; do
                ! crm_mon -1 | grep -q 'Node node[12]: standby$' || break
                sleep 1
            done
        - on: node1
          run: pcs node unstandby node2
      crmsh:
        - on: node1
          run: |
            crm node standby node2
            crm_resource --wait --timeout 240
        - on: node2
          run: *reboot
        - on: node1
          run: *until-gone
        - on: node1
          run: *until-back
        - on: node1
          run: crm node online node2
    undo:
      - description: the witness (nobody has seen the other node leave)
        on: nodes
        run: |
          cp /var/lib/halab/log-before /run/halab-kept
          stat --format=%s /var/log/pacemaker/pacemaker.log > /var/lib/halab/log-before
        redo: cp /run/halab-kept /var/lib/halab/log-before

  - id: second
    title: Reboot the other one, and hardly anybody notices
    timeout: 240
    exercise: true
    checks:
      - command:
          description: Every program on both nodes uses the new C library
          on: nodes
          run: *library
      - command: *in-order
      - command:
          description: No visitor had to wait for 90 seconds
          on: all
          run: cat /var/lib/visitor/longest-wait
          matches: ^[1-8]?\d s
      - standby: { nodes: none }
      - online: { nodes: all, dc: true }
      - drbd: { connected: true, disk: UpToDate, primary: one-node }
      - resource: *running
    hints:
      - The same once more, with the names exchanged. This time the service must move before the node may go. If a visitor had to wait for too long, something went wrong on the way, and `{{halab}} reset` takes you back to the beginning.
      - From node2 send node1 to standby, and wait until node2 has everything. The rest you know.
      - |
        With pcs:

        ```
        node2$ sudo pcs node standby node1
        ```

        or with crmsh:

        ```
        node2$ sudo crm node standby node1
        ```

        Then, with either tool:

        ```
        node2$ sudo crm_resource --wait
        node1$ sudo reboot
        node2$ sudo crm_mon -1
        ...
          * Node node1: OFFLINE (standby)
        ...
        node1$ systemctl is-active pacemaker
        active
        node2$ sudo crm_mon -1
        ...
          * Node node1: standby
        ...
        ```

        It is back. With pcs:

        ```
        node2$ sudo pcs node unstandby node1
        ```

        or with crmsh:

        ```
        node2$ sudo crm node online node1
        ```
    solution:
      pcs:
        - on: node2
          run: |
            pcs node standby node1
            crm_resource --wait --timeout 240
        - on: node1
          run: *reboot
        - on: node2
          run: *until-gone
        - on: node2
          run: *until-back
        - on: node2
          run: pcs node unstandby node1
      crmsh:
        - on: node2
          run: |
            crm node standby node1
            crm_resource --wait --timeout 240
        - on: node1
          run: *reboot
        - on: node2
          run: *until-gone
        - on: node2
          run: *until-back
        - on: node2
          run: crm node online node1
    undo:
      - description: a visitor's patience (he had to wait for two minutes)
        on: node2
        run: |
          cp /var/lib/visitor/longest-wait /run/halab-kept
          echo "120 s, until 12:00:00" > /var/lib/visitor/longest-wait
        redo: cp /run/halab-kept /var/lib/visitor/longest-wait
      - description: the end of the standby
        on: node2
        run: |
          crm_standby --node node1 --update on
        redo: crm_standby --node node1 --delete
      - description: the reboot of node1 (a newer library has come since)
        on: node1
        run: |
          library=/usr/lib/$(uname -m)-linux-gnu/libc.so.6
          cp --preserve=all $library $library.new
          mv $library.new $library

  - id: detach
    title: Restart Pacemaker under a running service
    timeout: 120
    exercise: true
    checks:
      - command:
          description: apache has been running for longer than the Pacemaker that looks after it
          on: one-node
          run: |
            age() { ps -o etimes= -p "$(pgrep -o -x "$1")" 2> /dev/null; }
            service=$(age apache2) || { echo "No apache runs here."; exit 1; }
            cluster=$(age pacemakerd) || { echo "No Pacemaker runs here."; exit 1; }
            echo "apache has run for $((service)) s, Pacemaker for $((cluster)) s."
            ((service > cluster))
      - managed: { agent: "ocf:heartbeat:apache", is: true, role: Started }
      - managed: { agent: "ocf:linbit:drbd", with: { drbd_resource: r0 }, is: true }
      - online: { nodes: all, dc: true }
      - resource: *running
    hints:
      - When Pacemaker ends, it stops what runs on its node. Unless it has been told to leave all that alone.
      - Turn the property maintenance-mode on, restart the service pacemaker on the node with apache, and wait until crm_mon shows apache as started again. Only then turn it off.
      - |
        With pcs:

        ```
        node1$ sudo pcs property set maintenance-mode=true
        ```

        or with crmsh:

        ```
        node1$ sudo crm configure property maintenance-mode=true
        ```

        On the node that has the service:

        ```text on=active
        $ sudo systemctl restart pacemaker
        ```

        Wait until the cluster has found it again:

        ```
        node1$ sudo crm_mon -1
        ...
          * Online: [ node1 node2 ]
        ...
            * apache (ocf:heartbeat:apache): Started ...
        ...
        ```

        And off again. With pcs:

        ```
        node1$ sudo pcs property set maintenance-mode=false
        ```

        or with crmsh:

        ```
        node1$ sudo crm configure property maintenance-mode=false
        ```
    solution:
      pcs:
        - on: node1
          run: pcs property set maintenance-mode=true
        - on: nodes
          run: &restart |
            if ! findmnt --source /dev/drbd0 --target /srv/data > /dev/null; then exit; fi
            systemctl restart pacemaker
            # Wait until the node has joined and its probes have found the running resources.
            for _ in {1..120}; do
                seen=$(crm_mon -1 2> /dev/null || true)
                if grep -q 'Online: \[ node1 node2 \]' <<< "$seen" && grep -q "heartbeat:apache).*Started" <<< "$seen"; then break; fi
                sleep 1
            done
        - on: node1
          run: pcs property set maintenance-mode=false
      crmsh:
        - on: node1
          run: crm configure property maintenance-mode=true
        - on: nodes
          run: *restart
        - on: node1
          run: crm configure property maintenance-mode=false
    undo:
      - description: the end of the maintenance mode
        on: node1
        run: |
          crm_attribute --name maintenance-mode --update true
        redo: configuration
      - description: the long life of apache (it was restarted, too)
        on: node1
        run: |
          crm_resource --restart --resource "$(cibadmin --query | xmllint --xpath "string(//primitive[@type='apache']/@id)" -)"

  - id: history
    title: Find the decision that moved the service
    timeout: 30
    exercise: true
    checks:
      - command:
          description: /var/tmp/moved names the input by which the scheduler moved apache
          on: one-node
          run: |
            file=$(cat /var/tmp/moved 2> /dev/null)
            [ -n "$file" ] || { echo "There is no name in /var/tmp/moved here."; exit 1; }
            [[ $file == /var/lib/pacemaker/pengine/*.bz2 && -e $file ]] || { echo "$file is no input of the scheduler on this node."; exit 1; }
            [ "$file" -nt /usr/local/sbin/visitor ] || { echo "$file is older than this lesson."; exit 1; }
            # The id of apache appears in the status section, before the actions.
            crm_simulate --simulate --xml-file "$file" 2>&1 | awk '
                /\(ocf:heartbeat:apache\)/ && id == "" { id = $2 }
                ($2 == "Move" || $2 == "Recover") && $3 == id && from == "" { from = $5; to = $7 }
                END { print from == "" ? "There apache does not move." : "There " id " moves from " from " to " to "." }'
          matches: moves from
    hints:
      - Each decision is logged by the scheduler on the node that was the DC then, in /var/log/pacemaker/pacemaker.log. That was node1, unless you went another way than the text.
      - The scheduler writes a line for each action ("Move apache"), and then one that says where it has saved its input. The name of that file belongs in /var/tmp/moved, on the same node.
      - |
        ```
        node1$ sudo sed -n '/Move  *apache/,/saving inputs/p' \
            /var/log/pacemaker/pacemaker.log |
            grep -ao '/var/lib/pacemaker/pengine/.*bz2' | tail -n 1 |
            sudo tee /var/tmp/moved
        ```
    solution:
      common:
        - on: node1
          run: |
            rm -f /var/tmp/moved
            apache=$(cibadmin --query | xmllint --xpath "string(//primitive[@type='apache']/@id)" -)
            sed -n "/Move  *$apache /,/saving inputs/p" /var/log/pacemaker/pacemaker.log |
                grep -ao '/var/lib/pacemaker/pengine/.*bz2' | tail -n 1 > /var/tmp/moved
    undo:
      - description: the right decision (it is the latest, which moved nothing)
        on: node1
        run: |
          cp /var/tmp/moved /run/halab-kept
          ls -t /var/lib/pacemaker/pengine/*.bz2 | head -n 1 > /var/tmp/moved
        redo: cp /run/halab-kept /var/tmp/moved
drills:
  - id: just-reboot
    title: Somebody types reboot, and nothing else
    active: { agent: "ocf:heartbeat:apache" }
    fault:
      on: "{{active}}"
      description: Somebody has typed reboot on {{active}}, and nothing else
      run: *reboot
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: storage, maxSeconds: 120, minSeconds: 0 }
    timeout: 180
    then:
      - resource: *running
      - mount: { target: /srv/data, source: /dev/drbd0, on: one-node, managed: true }
    after: &whole
      - membership: { nodes: all, quorate: true }
      - online: { nodes: all, dc: true }
      - drbd: { connected: true, disk: UpToDate, primary: one-node }
      - resource: *running
      - command: *in-order
  - id: wrong-mode
    title: Somebody turns maintenance mode on, and types reboot
    active: { agent: "ocf:heartbeat:apache" }
    fault:
      on: "{{active}}"
      description: Somebody has turned maintenance mode on, and typed reboot on {{active}}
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
          description: apache runs on no node
          on: nodes
          run: |
            count=$(pgrep -c -x apache2)
            echo "$count processes of apache run."
          matches: ^0 processes
    repair:
      - on: node1
        run: |
          cibadmin --delete-all --force --xpath "//nvpair[@name='maintenance-mode']"
    after: *whole
takeaways:
  - Before a change, save the configuration; Pacemaker keeps the last hundred versions by itself.
  - crm_simulate tells what the cluster would do. Ask it first, and press return afterwards.
  - One node after the other. Standby, reboot, end of the standby, and then wait until both disks are UpToDate.
  - A reboot in order is announced, and nobody is fenced for it. A stop that fails on the way costs the node all the same.
  - Maintenance mode is for work on the cluster, not on a machine. While it lasts nothing is watched, moved or fenced.
  - The DC keeps what it has decided by. A decision can be played again, weeks later.
manPages: ["crm_simulate(8)", "crm_standby(8)", "cibadmin(8)", "reboot(8)", "pcs(8)", "crm(8)"]
