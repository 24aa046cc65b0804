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
          run: |
            script=/etc/ha.d/resource.d/unit
            [ -x $script ] || { echo "$script is missing or not executable."; exit 1; }
            # Parse the file as /usr/share/heartbeat/ResourceManager does.
            read_as() {
                text=$($script $1 status 2>&1)
                case $text in
                *[Nn][Oo][Tt]\ *[Rr]unning*) state="not running" ;;
                *[Rr]unning* | *OK*) state="running" ;;
                *) state="not running" ;;
                esac
                echo "$1 says \"$text\": $state."
            }
            read_as systemd-journald
            read_as emergency
          matches: "^systemd-journald .*: running\\.\\s+emergency .*: not running\\."
    hints:
      - "Heartbeat passes the text after :: in haresources as the first argument, followed by start, stop or status. So $1 is the service and $2 is the action."
      - Pass start and stop straight to systemctl. For status, the script must print "running" or "stopped". Create it on both nodes and make it executable (chmod +x).
      - |
        On both nodes:

        ```text on=nodes
        $ sudo tee /etc/ha.d/resource.d/unit > /dev/null <<'END'
        #!/bin/sh
        # unit NAME start|stop|status: wraps a systemd service for Heartbeat
        case $2 in
        start | stop)
            systemctl $2 $1 ;;
        status)
            if systemctl --quiet is-active $1
            then echo running
            else echo stopped
            fi ;;
        esac
        END
        $ sudo chmod +x /etc/ha.d/resource.d/unit
        ```
    solution:
      common:
        - on: nodes
          run: |
            cat > /etc/ha.d/resource.d/unit <<'END'
            #!/bin/sh
            # unit NAME start|stop|status: wraps a systemd service for Heartbeat
            case $2 in
            start | stop)
                systemctl $2 $1 ;;
            status)
                if systemctl --quiet is-active $1
                then echo running
                else echo stopped
                fi ;;
            esac
            END
            chmod +x /etc/ha.d/resource.d/unit
    undo:
      - description: execute permission on node2
        on: node2
        run: chmod -x /etc/ha.d/resource.d/unit
        redo: chmod +x /etc/ha.d/resource.d/unit
      - description: status output that Heartbeat understands (the script prints "active")
        on: nodes
        run: sed -i 's/echo running/echo active/' /etc/ha.d/resource.d/unit
        redo: sed -i 's/echo active/echo running/' /etc/ha.d/resource.d/unit

  - id: site
    title: Put the page on the replicated disk
    checks:
      - command:
          description: the page /srv/data/www/index.html exists on the replicated disk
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
            cat /etc/apache2/sites-enabled/*.conf | sed -n 's/^ *DocumentRoot  *//p' | tail -n 1 | tr -d '"' | grep . ||
                echo "No site in /etc/apache2/sites-enabled has a DocumentRoot."
          matches: ^/srv/data/www/?$
    hints:
      - Create the page only on the node that has the disk mounted. Apache's configuration is local to each node, so edit it on both.
      - The site is configured in /etc/apache2/sites-available/000-default.conf. It needs a DocumentRoot, and a Directory section that grants access.
      - |
        On the node that has the disk mounted:

        ```text on=active
        $ sudo mkdir -p /srv/data/www
        $ echo 'Hello from the replicated disk' | sudo tee /srv/data/www/index.html
        ```

        On both nodes:

        ```text on=nodes
        $ sudo tee /etc/apache2/sites-available/000-default.conf <<END
        ServerName   {{vname}}
        DocumentRoot /srv/data/www
        <Directory /srv/data/www>
            Require all granted
        </Directory>
        END
        ```
    solution:
      common:
        - on: nodes
          run: |
            cat > /etc/apache2/sites-available/000-default.conf <<END
            ServerName   {{vname}}
            DocumentRoot /srv/data/www
            <Directory /srv/data/www>
                Require all granted
            </Directory>
            END
            # Only on the node with the disk; on the other node this is a local directory.
            if mountpoint --quiet /srv/data; then
                mkdir -p /srv/data/www
                echo 'Hello from the replicated disk' > /srv/data/www/index.html
            fi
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
            # A trailing backslash continues the line.
            sed -n ':a; /\\$/{N; s/\\\n/ /; ba}; s/#.*//; s/.* Filesystem::\S*//p' /etc/ha.d/haresources | grep . ||
                echo "No resource is listed after the file system."
          matches: " (unit::)?apache2?(\\.service)?(::\\S+)?( |$)"
      - command:
          description: Apache runs only on the node that has the virtual IP
          on: one-node
          run: &with-address |
            pgrep -x apache2 > /dev/null || { echo "Apache is not running here."; exit 1; }
            ip -brief address | grep -q ' {{vip}}/' && echo "apache and {{vip}} are here." ||
                echo "Apache is running here, but without {{vip}}."
          matches: are here
      - command: &page
          description: "every VM can fetch the page from {{vname}}"
          on: all
          run: &read-page |
            curl -fsS --max-time 2 http://{{vname}}/
          matches: \S
    hints:
      - A resource is written as the script's name and its argument, joined by two colons. Append the resource for Apache to node1's line in haresources, and keep the file identical on both nodes.
      - The resource is unit::apache2. Heartbeat reads haresources when it acquires the group, so tell node1 to take over its own group.
      - |
        On both nodes:

        ```text on=nodes
        $ sudo sed -i '/^node1/s/$/ unit::apache2/' /etc/ha.d/haresources
        ```

        Then:

        ```
        node1$ sudo /usr/share/heartbeat/hb_takeover local
        ```
    solution:
      common:
        - on: nodes
          run: |
            sed -i -e 's/ unit::apache2//' -e '/^node1/s/$/ unit::apache2/' /etc/ha.d/haresources
        - on: node1
          run: /usr/share/heartbeat/hb_takeover local
    undo:
      - description: Apache in haresources on node2
        on: node2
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
            # A trailing backslash continues the line.
            sed -n ':a; /\\$/{N; s/\\\n/ /; ba}; s/#.*//; /^\s*node2\s/p' /etc/ha.d/haresources | grep . ||
                echo "No line begins with node2."
          matches: "\\s(unit::)?cups(\\.service)?(::\\S+)?(\\s|$)"
      - address: { ip: "{{vip}}", on: node1, managed: true }
      - address: { ip: "{{vip2}}", on: node2, managed: true }
      - command: &print-server
          description: "every VM can reach the print server at {{vip2}}"
          on: all
          run: |
            curl -sS --max-time 2 http://{{vip2}}:631/ | grep -io '<title>.*</title>\|forbidden'
          matches: CUPS [0-9]
      - command: *page
      - failover: {}
    hints:
      - The second line in haresources begins with node2 and lists a virtual IP and a service. First configure CUPS to accept remote clients.
      - "On both nodes, add the line node2 IPaddr2::{{vip2}}/{{prefix}}/{{device}} unit::cups to haresources. In cupsd.conf, replace Listen localhost:631 with Port 631, add Allow @LOCAL to the first Location section, and set IdleExitTimeout 0."
      - |
        On both nodes:

        ```text on=nodes
        $ sudo sed -i -e 's/^Listen localhost:631/Port 631/' \
            -e 's/^IdleExitTimeout.*/IdleExitTimeout 0/' \
            -e 's,^<Location />,&\n  Allow @LOCAL,' /etc/cups/cupsd.conf
        $ echo 'node2 IPaddr2::{{vip2}}/{{prefix}}/{{device}} unit::cups' |
            sudo tee -a /etc/ha.d/haresources
        ```

        Then:

        ```
        node2$ sudo /usr/share/heartbeat/hb_takeover local
        ```
    solution:
      common:
        - on: nodes
          run: |
            sed -i -e '/^ *Allow @LOCAL/d' -e 's/^Listen localhost:631/Port 631/' \
                -e 's/^IdleExitTimeout.*/IdleExitTimeout 0/' \
                -e 's,^<Location />,&\n  Allow @LOCAL,' /etc/cups/cupsd.conf
            sed -i '/^node2/d' /etc/ha.d/haresources
            echo 'node2 IPaddr2::{{vip2}}/{{prefix}}/{{device}} unit::cups' >> /etc/ha.d/haresources
        - on: node2
          run: /usr/share/heartbeat/hb_takeover local
    undo:
      - description: the second group in haresources on node1
        on: node1
        run: |
          cp --preserve /etc/ha.d/haresources /run/halab-kept
          sed -i '/^node2/d' /etc/ha.d/haresources
        redo: cp --preserve /run/halab-kept /etc/ha.d/haresources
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

  - id: spare
    title: Move all resources to node2
    timeout: 240
    exercise: true
    checks:
      - address: { ip: "{{vip}}", on: node2, managed: true }
      - address: { ip: "{{vip2}}", on: node2, managed: true }
      - mount: { target: /srv/data, source: /dev/drbd0, on: node2 }
      - command: *page
      - command: *print-server
    hints:
      - node1 needs a kernel update. Use the command that makes a node hand over its resources.
      - Run hb_standby on node1.
      - |
        ```
        node1$ sudo /usr/share/heartbeat/hb_standby
        ```
    solution:
      common:
        - on: node1
          run: /usr/share/heartbeat/hb_standby

  - id: own-again
    title: Fail back node1's resource group
    timeout: 240
    exercise: true
    checks:
      - address: { ip: "{{vip}}", on: node1, managed: true }
      - address: { ip: "{{vip2}}", on: node2, managed: true }
      - mount: { target: /srv/data, source: /dev/drbd0, on: node1 }
      - command: *page
      - command: *print-server
    hints:
      - node1 should take over only its own group. The takeover command has an argument for that.
      - Run hb_takeover on node1 with the argument local.
      - |
        ```
        node1$ sudo /usr/share/heartbeat/hb_takeover local
        ```
    solution:
      common:
        - on: node1
          run: /usr/share/heartbeat/hb_takeover local
drills:
  - id: power-cut
    title: Cut the power to node1
    compare: power cut, apache on DRBD
    fault: { power-off: node1 }
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: storage, maxSeconds: 120, minSeconds: 0 }
    timeout: 240
    then:
      - address: { ip: "{{vip}}", on: node2, managed: true }
      - address: { ip: "{{vip2}}", on: node2, managed: true }
      - mount: { target: /srv/data, source: /dev/drbd0, on: node2 }
      - command: { description: node2 can fetch the page, run: *read-page, on: node2, matches: \S }
    after:
      - heartbeat-members: { nodes: all }
      - drbd: { connected: true, disk: UpToDate, primary: node2 }
      - address: { ip: "{{vip}}", on: node2, managed: true }
      - address: { ip: "{{vip2}}", on: node2, managed: true }
  - id: other-way
    title: Cut the power to node2
    fault: { power-off: node2 }
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vip2}}:631/", from: storage, maxSeconds: 120, minSeconds: 0 }
    timeout: 240
    then:
      - address: { ip: "{{vip}}", on: node1, managed: true }
      - address: { ip: "{{vip2}}", on: node1, managed: true }
      - command: { description: node1 can fetch the page, run: *read-page, on: node1, matches: \S }
    after:
      - heartbeat-members: { nodes: all }
      - drbd: { connected: true, disk: UpToDate, primary: node1 }
      - command: *print-server
takeaways:
  - A script that implements start, stop and status turns any service into a resource. Heartbeat reads the output of status, not its exit code.
  - If Heartbeat manages a service, nothing else may start that service.
  - Two resource groups with different preferred nodes make an active/active cluster. Each node must be able to run both groups.
  - The resources in a group move together, and groups move independently. Two groups therefore cannot share a disk.
manPages: ["ha.cf(5)", "hb_standby(1)", "hb_takeover(1)", "apache2(8)", "cupsd.conf(5)"]
