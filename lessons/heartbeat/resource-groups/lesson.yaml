# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: resource-groups
title: Apache and two resource groups
minutes: 35
machines: 2
requires: [dopd]
entry:
  - hosts: { name: "{{vname}}", ip: "{{vip}}", on: all }
  - ha-cf: { nodes: all, auto-failback: false }
  - heartbeat-members: { nodes: all }
  - haresources: { ip: "{{vip}}", preferred-node: node1 }
  - mount: { target: /srv/data, source: /dev/drbd0, on: one-node }
  - address: { ip: "{{vip}}", on: one-node, managed: true }
tasks:
  - id: script
    title: Write a resource script for systemd services
    checks:
      - command:
          description: /etc/ha.d/resource.d/unit reports running and stopped services in a form that Heartbeat understands
          on: nodes
          run: "{{run describe-unit-script.sh}}"
          matches: "^systemd-journald .*: running\\.\\s+emergency .*: not running\\."
      - command:
          description: The script starts and stops the service that it is given, and both actions can be repeated
          on: nodes
          run: |
            {{run check-script-actions.sh}} example /etc/ha.d/resource.d/unit example
    hints:
      - "Heartbeat passes the text after :: in haresources as the first argument, followed by start, stop or status. So $1 is the service and $2 is the action."
      - Pass start and stop straight to systemctl. For status, the script must print "running" or "stopped". Create it on both nodes and make it executable (chmod +x).
    undo:
      - description: execute permission on node2
        on: node2
        run: chmod -x /etc/ha.d/resource.d/unit
        redo: chmod +x /etc/ha.d/resource.d/unit
      - description: status output that Heartbeat understands (the script prints "active")
        on: nodes
        run: sed -i 's/echo running/echo active/' /etc/ha.d/resource.d/unit
        redo: sed -i 's/echo active/echo running/' /etc/ha.d/resource.d/unit
      - description: the order of systemctl's arguments on node2
        on: node2
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/resource.d/unit -E 's/systemctl (.2) (.1)/systemctl \2 \1/'
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/resource.d/unit"
      - description: a stop action that succeeds for a stopped service
        on: node2
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/resource.d/unit '/^case/i [ $2 != stop ] || systemctl --quiet is-active $1 || exit 1'
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/resource.d/unit"

  - id: site
    title: Put the page on the replicated disk
    checks:
      - command:
          description: The page /srv/data/www/index.html exists on the replicated disk
          on: one-node
          run: |
            page=/srv/data/www/index.html
            [ -s $page ] || { echo "There is no page $page here."; exit 1; }
            echo "$page is on $(df --output=source $page | tail -n 1)."
          matches: is on /dev/drbd0
      - command:
          description: Apache on both nodes has /srv/data/www as its DocumentRoot
          on: nodes
          run: |
            {{run check-document-root.sh}}
    hints:
      - Create the page only on the node that has the disk mounted. Apache's configuration is local to each node, so edit it on both.
      - The site is configured in /etc/apache2/sites-available/000-default.conf. It needs a DocumentRoot, and a Directory section that grants access.
    undo:
      - description: the page
        on: nodes
        run: |
          if mountpoint --quiet /srv/data; then mv /srv/data/www/index.html /srv/data/kept; fi
        redo: |
          if mountpoint --quiet /srv/data; then mv /srv/data/kept /srv/data/www/index.html; fi
      - description: the correct DocumentRoot on node2 (it serves local pages)
        on: node2
        run: sed -i s,/srv/data/www,/var/www/html, /etc/apache2/sites-available/000-default.conf
        redo: sed -i s,/var/www/html,/srv/data/www, /etc/apache2/sites-available/000-default.conf

  - id: apache
    title: Let Heartbeat manage Apache
    timeout: 240
    checks:
      - unit: { name: apache2.service, enabled: false, on: nodes }
      - haresources: { ip: "{{vip}}", preferred-node: node1 }
      - command:
          description: Apache comes after the file system in node1's resource group
          on: nodes
          run: |
            {{run check-group-member.sh}} apache2 Filesystem
      - command:
          description: Apache runs only on the node that has the virtual IP
          on: one-node
          run: |
            pgrep -x apache2 > /dev/null || { echo "Apache is not running here."; exit 1; }
            ip -brief address | grep -q ' {{vip}}/' && echo "Apache and {{vip}} are here." ||
                echo "Apache is running here, but without {{vip}}."
          matches: are here
      - use: pacemaker/page-served
    hints:
      - A resource is written as the script's name and its argument, joined by two colons. Append the resource for Apache to node1's line in haresources, and keep the file identical on both nodes.
      - The resource is unit::apache2. Heartbeat reads haresources when it acquires the group, so tell node1 to take over its own group.
    undo:
      - description: Apache in haresources on node2
        on: node2
        run: sed -i 's/ unit::apache2//' /etc/ha.d/haresources
        redo: sed -i '/^node1/s/$/ unit::apache2/' /etc/ha.d/haresources
      - description: Apache in the resource group (it runs, but Heartbeat does not manage it)
        on: nodes
        run: sed -i 's/ unit::apache2//' /etc/ha.d/haresources
        redo: sed -i '/^node1/s/$/ unit::apache2/' /etc/ha.d/haresources
      - description: Apache disabled at boot
        on: node2
        run: systemctl enable --quiet --no-reload apache2.service
        redo: systemctl disable --quiet --no-reload apache2.service
      - description: a running Apache
        on: node1
        run: systemctl stop apache2
        redo: systemctl start apache2

  - id: second-line
    title: Add a resource group for node2
    timeout: 240
    checks:
      - unit: { name: cups.service, enabled: false, on: nodes }
      - haresources: { ip: "{{vip2}}", preferred-node: node2 }
      - haresources: { ip: "{{vip}}", preferred-node: node1 }
      - command:
          description: CUPS is in node2's resource group
          on: nodes
          run: |
            {{run check-group-member.sh}} cups node2
      - command:
          description: CUPS on both nodes is configured to accept remote clients
          on: nodes
          run: "{{run check-cups-access.sh}}"
      - address: { ip: "{{vip}}", on: node1, managed: true }
      - address: { ip: "{{vip2}}", on: node2, managed: true }
      - http: &print-server { url: "http://{{vip2}}:631/", from: all, contains: CUPS }
      - use: pacemaker/page-served
      - failover: {}
    hints:
      - The second line in haresources begins with node2 and lists a virtual IP and a service. First configure CUPS to accept remote clients.
      - "On both nodes, add the line node2 IPaddr2::{{vip2}}/{{prefix}}/{{device}} unit::cups to haresources. In cupsd.conf, replace Listen localhost:631 with Port 631, add Allow @LOCAL to the first Location section, and set IdleExitTimeout 0. Then tell node2 to acquire its own group. If CUPS was already running, restart it."
    undo:
      - description: the second group in haresources on node1
        on: node1
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/haresources '/^node2/d'
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/haresources"
      - description: node2 as the preferred node (both lines begin with node1)
        on: nodes
        run: sed -i 's/^node2/node1/' /etc/ha.d/haresources
        redo: sed -i '/{{vip2}}/s/^node1/node2/' /etc/ha.d/haresources
      - description: CUPS disabled at boot
        on: node1
        run: systemctl enable --quiet --no-reload cups.service
        redo: systemctl disable --quiet --no-reload cups.service cups.socket cups.path
      - description: the print server
        on: node2
        run: systemctl stop cups
        redo: systemctl start cups
      - description: CUPS in the resource group (it runs, but Heartbeat does not manage it)
        on: nodes
        run: sed -i 's/ unit::cups//' /etc/ha.d/haresources
        redo: sed -i '/^node2/s/$/ unit::cups/' /etc/ha.d/haresources
      - description: the Port line in cupsd.conf on node1
        on: node1
        run: |
          {{run pacemaker/edit-file.sh}} /etc/cups/cupsd.conf 's/^Port 631/Listen localhost:631/'
        redo: "{{run pacemaker/restore-file.sh}} /etc/cups/cupsd.conf"
      - description: the Allow line in cupsd.conf on node1
        on: node1
        run: |
          {{run pacemaker/edit-file.sh}} /etc/cups/cupsd.conf '/Allow @LOCAL/d'
        redo: "{{run pacemaker/restore-file.sh}} /etc/cups/cupsd.conf"

  - id: spare
    title: Move all resources to node2
    timeout: 240
    exercise: true
    checks:
      - address: { ip: "{{vip}}", on: node2, managed: true }
      - address: { ip: "{{vip2}}", on: node2, managed: true }
      - mount: { target: /srv/data, source: /dev/drbd0, on: node2 }
      - use: pacemaker/page-served
      - http: *print-server
    hints:
      - node1 needs a kernel update. Use the command that makes a node hand over its resources.
      - Run hb_standby on node1.

  - id: own-again
    title: Fail back node1's resource group
    timeout: 240
    exercise: true
    checks:
      - address: { ip: "{{vip}}", on: node1, managed: true }
      - address: { ip: "{{vip2}}", on: node2, managed: true }
      - mount: { target: /srv/data, source: /dev/drbd0, on: node1 }
      - use: pacemaker/page-served
      - http: *print-server
      - use: drbd-fencing-enabled
      - use: drbd-calls-dopd
      - use: dopd-running
    hints:
      - node1 should take over only its own group. The takeover command has an argument for that.
      - Run hb_takeover on node1 with the argument local.
    undo:
      - description: DRBD's fencing policy and handler on node2
        on: node2
        run: |
          {{run pacemaker/edit-file.sh}} /etc/drbd.d/r0.res '/fence-peer/d; s/fencing resource-only;//'
        redo: "{{run pacemaker/restore-file.sh}} /etc/drbd.d/r0.res"
drills:
  - id: power-cut
    title: Cut the power to node1
    question:
      text: Where do the two groups run once node1 has rejoined?
      choices:
        - Each on its preferred node
        - Both on node2
        - Both on node1
      answer: Both on node2
    compare: power cut, apache on DRBD
    active: { address: "{{vip}}" }
    fault: { power-off: node1 }
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: storage, maxSeconds: 120, minSeconds: 0 }
    timeout: 240
    then:
      - address: { ip: "{{vip}}", on: node2, managed: true }
      - address: { ip: "{{vip2}}", on: node2, managed: true }
      - mount: { target: /srv/data, source: /dev/drbd0, on: node2 }
      - { use: pacemaker/page-served, with: { from: node2 } }
    after:
      - heartbeat-members: { nodes: all }
      - drbd: { connected: true, disk: UpToDate, primary: node2 }
      - address: { ip: "{{vip}}", on: node2, managed: true }
      - address: { ip: "{{vip2}}", on: node2, managed: true }
coldStart:
  start: [{ on: nodes, run: "{{run start-after-drbd.sh}}" }]
  tasks: [apache]
  checks:
    - unit: { name: cups.service, enabled: false, on: nodes }
    - use: drbd-fencing-enabled
    - use: drbd-calls-dopd
    - use: dopd-running
  active: { address: "{{vip2}}" }
  client: { command: "curl -fsS --fail-early --max-time 3 http://{{vname}}/ http://{{vip2}}:631/", from: storage }
challenge:
  title: Add a background service
  timeout: 240
  setup:
    - on: nodes
      run: |
        {{install stock.service}} /etc/systemd/system/stock.service
        systemctl enable --quiet stock
  checks:
    - http: { url: "http://{{vname}}/stock.txt", from: all, contains: Stock counted }
    - command:
        description: The service runs on one node
        on: one-node
        run: echo "stock.service is $(systemctl is-active stock)."
        matches: is active
    - command:
        description: Heartbeat runs the service only while its files are available
        on: nodes
        run: "{{run check-group-member.sh}} stock Filesystem"
    - command:
        description: Heartbeat has a script for every resource in haresources
        on: nodes
        run: "{{run check-scripts-exist.sh}}"
    - unit: { name: stock.service, enabled: false, on: nodes }
    - failover: {}
  hints:
    - "`systemctl cat stock` shows which directory the service needs. Which resource group provides it? What would start the service after a reboot?"
    - Your unit script can control the service. Add it to the right of the file system, so that it stops before the unmount, and disable the unit on both nodes.
  undo:
    - description: the service in haresources (it runs, but would not fail over)
      on: nodes
      run: |
        {{run pacemaker/edit-file.sh}} /etc/ha.d/haresources 's/ unit::stock//'
      redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/haresources"
    - description: the resource script (haresources names only the service)
      on: nodes
      run: |
        {{run pacemaker/edit-file.sh}} /etc/ha.d/haresources 's/unit::stock/stock/'
      redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/haresources"
takeaways:
  - A script that implements start, stop and status turns any service into a resource. Heartbeat reads the output of status, not its exit code.
  - If Heartbeat manages a service, nothing else may start that service.
  - Two resource groups with different preferred nodes make an active/active cluster. Each node must be able to run both groups.
  - The resources in a group move together, and groups move independently. Two groups therefore cannot share a disk.
manPages: ["ha.cf(5)", "hb_standby(1)", "hb_takeover(1)", "apache2(8)", "cupsd.conf(5)"]
