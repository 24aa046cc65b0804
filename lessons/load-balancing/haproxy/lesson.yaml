# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: haproxy
title: Load balancing with HAProxy
minutes: 45
requires: [vrrp]
entry:
  - unit: { name: keepalived.service, active: true, on: nodes }
start:
  description: Installing haproxy-status and the client's test services
  steps:
    - on: nodes
      run: |
        cat > /usr/local/sbin/haproxy-status <<'END'
        #!/bin/bash
        # Prints the main columns of "show stat" for each server.
        stat=$(socat -t 3 - /run/haproxy/admin.sock <<< 'show stat -1 4 -1' 2> /dev/null) ||
            { echo "Cannot connect to /run/haproxy/admin.sock."; exit 1; }
        awk -F, '
            NR == 1 { for (i = 1; i <= NF; i++) column[$i] = i; next }
            NF {
                name = $column["svname"]
                if ($column["addr"] ~ /^({{web1_back_ip}}|{{web1_ip}}):/) name = "web1"
                if ($column["addr"] ~ /^({{web2_back_ip}}|{{web2_ip}}):/) name = "web2"
                check = $column["check_status"]
                sub(/\* /, "", check)
                print name, $column["status"], "weight=" $column["weight"], "check=" check
            }' <<< "$stat" | sort -u
        END
        chmod +x /usr/local/sbin/haproxy-status
    - on: client
      run: |
        cat > /usr/local/bin/send-requests <<'END'
        #!/bin/bash
        # Requests the page up to five times a second, without retries, and counts the results.
        answered=0 failed=0
        while sleep 0.2; do
            if busybox wget -q -T 10 -O /dev/null http://{{vip}}/; then ((++answered)); else ((++failed)); fi
            # Overwriting without truncating means that a reader never sees an empty file.
            echo "$answered answered, $failed failed" 1<> /run/requests.log
        done
        END
        chmod +x /usr/local/bin/send-requests
        cat > /etc/systemd/system/requests.service <<'END'
        [Unit]
        Description=Short requests to {{vip}}

        [Service]
        ExecStartPre=rm -f /run/requests.log
        ExecStart=/usr/local/bin/send-requests
        END
        cat > /etc/systemd/system/download@.service <<'END'
        [Unit]
        Description=Endless download from %i

        [Service]
        ExecStartPre=rm -f /run/download.log
        ExecStart=curl -fsS --no-buffer --output /run/download.log http://%i/stream
        ExecStartPost=sh -c 'until [ -s /run/download.log ]; do sleep 0.5; done'
        TimeoutStartSec=30
        END
tasks:
  - id: proxy
    title: Spread the requests over web1 and web2
    syllabus: [lpic/haproxy, lpic/haproxy-config]
    timeout: 60
    checks:
      - unit: { name: apache2.service, active: false, enabled: false, on: nodes }
      - unit: { name: haproxy.service, active: true, enabled: true, on: nodes }
      - command: &balanced
          description: Each balancer spreads the client's requests over web1 and web2
          on: client
          run: |
            curl -sS --fail-early -m 3 -H 'Connection: close' -w '=%{url.host}\n' 'http://{lb1,lb2}/?[1-6]' |
                awk '/^=/ { print substr($0, 2) ": " page; page = ""; next } !page { page = $0 }' | sort -u | paste -sd ' '
          matches: '^lb1: web1 lb1: web2 lb2: web1 lb2: web2$'
      - command:
          description: Both balancers pass the client's address to the back ends
          on: client
          run: curl -fsS -m 3 'http://{lb1,lb2}/peer' | sed 's/^web. /The back end /'
          matches: '^.*forwarded for .*{{client_ip}}\n.*forwarded for .*{{client_ip}}$'
      - command: &one-master
          description: One node is the master for {{vip}}
          on: one-node
          run: vrrp-status {{vip}}
          matches: "^state: MASTER"
      - command: &one-backup
          description: One node is the backup for {{vip}}
          on: one-node
          run: vrrp-status {{vip}}
          matches: '^state: BACKUP\n.*\nmaster priority: [1-9]'
      - command:
          description: On both nodes, keepalived gives up the address if the local service fails
          on: nodes
          run: /usr/local/lib/halab/check-tracking {{vip}}
      - command: &served
          description: The client gets a page from {{vip}}
          on: client
          run: busybox wget -q -T 3 -O /dev/null http://{{vip}}/ && echo "The page arrived."
      - command: &haproxy-loaded
          description: HAProxy has loaded its current configuration
          on: nodes
          run: /usr/local/lib/halab/check-loaded haproxy
    hints:
      - HAProxy cannot bind port 80 while Apache has it. `sudo journalctl -u haproxy -n 20` shows why a start failed.
      - If no node has the virtual IP address, the track script is failing. It requests /alive from 127.0.0.1, so HAProxy must listen there and needs `monitor-uri /alive`.
      - |
        On both nodes:

        ```text on=nodes
        $ sudo nano /etc/haproxy/haproxy.cfg
        ```

        ```
        global
            log /dev/log local0 notice
            stats socket /run/haproxy/admin.sock mode 660 level admin
            chroot /var/lib/haproxy
            user haproxy
            group haproxy
            maxconn 1100

        defaults
            mode http
            log global
            timeout connect 1s
            timeout http-request 5s
            timeout client 30s
            timeout server 30s

        frontend monitor
            bind 127.0.0.1:80
            monitor-uri /alive

        frontend www
            bind :80
            maxconn 1000
            option forwardfor
            default_backend web

        backend web
            balance roundrobin
            server web1 {{web1_back_ip}}:80
            server web2 {{web2_back_ip}}:80
        ```

        ```text on=nodes
        $ sudo haproxy -c -f /etc/haproxy/haproxy.cfg
        $ sudo systemctl disable --now apache2
        $ sudo systemctl enable --now haproxy
        $ sudo sed -i \
            '/^vrrp_instance/a\    track_interface {\n        eth2\n    }' \
            /etc/keepalived/keepalived.conf
        $ sudo systemctl reload keepalived
        ```
    solution:
      common:
        - on: nodes
          run: |
            cat > /etc/haproxy/haproxy.cfg <<'END'
            global
                log /dev/log local0 notice
                stats socket /run/haproxy/admin.sock mode 660 level admin
                chroot /var/lib/haproxy
                user haproxy
                group haproxy
                maxconn 1100

            defaults
                mode http
                log global
                timeout connect 1s
                timeout http-request 5s
                timeout client 30s
                timeout server 30s

            frontend monitor
                bind 127.0.0.1:80
                monitor-uri /alive

            frontend www
                bind :80
                maxconn 1000
                option forwardfor
                default_backend web

            backend web
                balance roundrobin
                server web1 {{web1_back_ip}}:80
                server web2 {{web2_back_ip}}:80
            END
            systemctl disable --quiet --no-reload --now apache2
            systemctl enable --quiet haproxy
            systemctl restart haproxy
            grep -q track_interface /etc/keepalived/keepalived.conf ||
                sed -i '/^vrrp_instance/a\    track_interface {\n        eth2\n    }' /etc/keepalived/keepalived.conf
            systemctl reload keepalived
    undo:
      - description: the second back end on lb2
        on: lb2
        run: socat -t 5 - /run/haproxy/admin.sock <<< 'disable server web/web2'
        redo: socat -t 5 - /run/haproxy/admin.sock <<< 'enable server web/web2'

  - id: health-checks
    title: Detect a failed back end, and retry on the other
    syllabus: [lpic/haproxy-config]
    timeout: 60
    checks:
      - command: &both-up
          description: On both balancers, web1 and web2 are in service and pass an HTTP health check
          on: nodes
          run: haproxy-status
          matches: '^web1 UP .*L7OK.*\nweb2 UP .*L7OK.*$'
      - command:
          description: Both balancers request /health from each back end
          on: [web1, web2]
          run: |
            # Only the latest health check counts. Unlike a client, it has no user agent by default.
            awk '$7 ~ /^\/health/ || /"-"$/ { seen[$1] = $7 ~ /^\/health/ }
                END {
                    print "lb1:", (seen["{{lb1_back_ip}}"] || seen["{{lb1_ip}}"] ? "yes" : "no")
                    print "lb2:", (seen["{{lb2_back_ip}}"] || seen["{{lb2_ip}}"] ? "yes" : "no")
                }' <(tail -n 60 /var/log/apache2/access.log)
          matches: '^lb1: yes\nlb2: yes$'
      - command:
          description: Both balancers retry a failed connection on another back end
          on: nodes
          run: |
            # The runtime API does not report these settings. A section inherits them from the
            # latest defaults section, or from the one that it names after "from".
            awk 'BEGIN { latest = 0; retries[0] = 3 }
                { sub(/#.*/, "") }
                $1 ~ /^(defaults|frontend|backend|listen)$/ {
                    parent = $1 == "defaults" ? 0 : latest
                    if (NF > 2 && $(NF - 1) == "from") parent = named[$NF]
                    name[++n] = $1 " " $2; retries[n] = retries[parent]; isOn[n] = isOn[parent]
                    if ($1 == "defaults") latest = named[$2] = n
                }
                $1 == "retries" { retries[n] = $2 }
                $1 == "option" && $2 == "redispatch" { isOn[n] = $3 != "0" }
                $1 == "no" && $3 == "redispatch" { isOn[n] = 0 }
                $1 == "server" && $3 ~ /web[12]|({{web1_back_ip}}|{{web1_ip}}|{{web2_back_ip}}|{{web2_ip}})(:|$)/ { servers[n]++ }
                END {
                    # Of the sections with both web servers, report the first that does not retry.
                    for (i = 1; i <= n; i++)
                        if (servers[i] > 1) { web = i; if (!isOn[i] || retries[i] < 1) break }
                    if (!web) print "No backend or listen section has both web1 and web2."
                    else print name[web] ": redispatch:", (isOn[web] ? "on," : "off,"), "retries:", retries[web]
                }' /etc/haproxy/haproxy.cfg
          matches: "on, retries: [1-9]"
      - command: *haproxy-loaded
    hints:
      - "`option httpchk` says how to test a server, but only the keyword `check` turns the test on."
      - In `sudo haproxy-status`, L4OK means that HAProxy only opens a TCP connection. L7STS means that the server returned a bad HTTP status.
      - |
        On both nodes:

        ```text on=nodes
        $ sudo nano /etc/haproxy/haproxy.cfg
        ```

        ```
        global
            log /dev/log local0 notice
            stats socket /run/haproxy/admin.sock mode 660 level admin
            chroot /var/lib/haproxy
            user haproxy
            group haproxy
            maxconn 1100

        defaults
            mode http
            log global
            timeout connect 1s
            timeout http-request 5s
            timeout client 30s
            timeout server 30s

        frontend monitor
            bind 127.0.0.1:80
            monitor-uri /alive

        frontend www
            bind :80
            maxconn 1000
            option forwardfor
            default_backend web

        backend web
            balance roundrobin
            option httpchk GET /health
            timeout check 3s
            retries 3
            option redispatch 1
            default-server check inter 2s fall 3 rise 2
            server web1 {{web1_back_ip}}:80
            server web2 {{web2_back_ip}}:80
        ```

        ```text on=nodes
        $ sudo systemctl reload haproxy
        ```
    solution:
      common:
        - on: nodes
          run: |
            cat > /etc/haproxy/haproxy.cfg <<'END'
            global
                log /dev/log local0 notice
                stats socket /run/haproxy/admin.sock mode 660 level admin
                chroot /var/lib/haproxy
                user haproxy
                group haproxy
                maxconn 1100

            defaults
                mode http
                log global
                timeout connect 1s
                timeout http-request 5s
                timeout client 30s
                timeout server 30s

            frontend monitor
                bind 127.0.0.1:80
                monitor-uri /alive

            frontend www
                bind :80
                maxconn 1000
                option forwardfor
                default_backend web

            backend web
                balance roundrobin
                option httpchk GET /health
                timeout check 3s
                retries 3
                option redispatch 1
                default-server check inter 2s fall 3 rise 2
                server web1 {{web1_back_ip}}:80
                server web2 {{web2_back_ip}}:80
            END
            systemctl reload-or-restart haproxy
    undo:
      - description: an HTTP request in the health check
        on: lb2
        run: |
          sed -i.kept /httpchk/d /etc/haproxy/haproxy.cfg
          systemctl reload haproxy
          until haproxy-status | grep -q L4OK; do sleep 1; done
        redo: mv /etc/haproxy/haproxy.cfg{.kept,} && systemctl reload haproxy

  - id: reload
    title: Change the configuration without dropping a request
    timeout: 60
    checks:
      - command:
          description: On both balancers, web1 has twice the weight of web2
          on: nodes
          run: |
            haproxy-status | awk -F 'weight=' '{ print; weight[NR] = $2 + 0 }
                END { exit !(weight[2] > 0 && weight[1] == 2 * weight[2]) }'
      - command: *haproxy-loaded
      - command:
          description: A worker from before the reload is still serving a connection
          on: one-node
          run: |
            socat -t 3 - /run/haproxy-master.sock <<< 'show proc; quit' |
                awk '$2 == "worker" && $3 > 0 { count++ } END { print "old workers:", count + 0 }'
          matches: "old workers: [1-9]"
      - command:
          description: The client's download is still receiving data
          on: client
          run: |
            [ -n "$(find /run/download.log -newermt '5 seconds ago' 2> /dev/null)" ] ||
                { echo "No download has received data in the last 5 seconds."; exit 1; }
            echo "Data is arriving."
      - command:
          description: None of the client's short requests has failed
          on: client
          run: cut -d , -f 2 /run/requests.log
          matches: '^ ?0 failed'
    hints:
      - Start both of the client's services before you reload, and leave the download running.
      - A restart of HAProxy ends the download. To try again, restart the client's services, and then reload HAProxy.
      - |
        ```
        client$ sudo systemctl restart requests download@{{vip}}
        ```

        On both nodes:

        ```text on=nodes
        $ sudo sed -i '/server web1/s/:80.*/:80 weight 2/' /etc/haproxy/haproxy.cfg
        $ sudo systemctl reload haproxy
        $ echo 'show proc' | sudo socat - /run/haproxy-master.sock
        ```

        ```
        client$ sudo systemctl stop requests
        client$ cat /run/requests.log
        138 answered, 0 failed
        ```
    solution:
      common:
        - on: client
          run: systemctl restart requests download@{{vip}}
        - on: nodes
          run: |
            sed -i '/server web1/s/:80.*/:80 weight 2/' /etc/haproxy/haproxy.cfg
            systemctl reload haproxy
            until haproxy-status | grep -q weight=2; do sleep 1; done
        - on: client
          run: systemctl stop requests
    undo:
      - description: a reload that has loaded the current file
        on: lb2
        run: sed -i.kept 's/weight 2/weight 1/' /etc/haproxy/haproxy.cfg
        redo: mv /etc/haproxy/haproxy.cfg{.kept,}

  - id: drain
    title: Drain web1 for maintenance
    syllabus: [lpic/haproxy]
    checks:
      - command:
          description: Both balancers are draining web1, and web2 is in service
          on: nodes
          run: haproxy-status
          matches: '^web1 (DRAIN|UP.* weight=0) .*\nweb2 UP '
      - command:
          description: All new requests go to web2
          on: client
          run: curl -sS -m 3 'http://{{vip}}/?[1-6]' 2>&1 | sort -u | paste -sd ' '
          matches: ^web2$
    hints:
      - Send the command `set server` to /run/haproxy/admin.sock. It names a server as BACKEND/SERVER.
      - The balancers share no state. Drain the server on the backup too, or a failover would put it back into service.
      - |
        On both nodes:

        ```text on=nodes
        $ echo 'set server web/web1 state drain' |
            sudo socat - /run/haproxy/admin.sock
        ```
    solution:
      common:
        - on: nodes
          run: &drain socat -t 5 - /run/haproxy/admin.sock <<< 'set server web/web1 state drain'
    undo:
      - description: the drain state on lb2, which a reload discards
        on: lb2
        run: |
          systemctl reload haproxy
          until haproxy-status | grep -q 'web1 UP'; do sleep 1; done
        redo: *drain

  - id: ready
    title: Return web1 to service
    timeout: 60
    checks:
      - command: *both-up
      - command: *balanced
    hints:
      - Use the same command as for draining, with another state.
      - The state is `ready`. Set it on both balancers.
      - |
        ```
        client$ sudo systemctl stop download@{{vip}}
        ```

        On both nodes:

        ```text on=nodes
        $ echo 'set server web/web1 state ready' |
            sudo socat - /run/haproxy/admin.sock
        ```
    solution:
      common:
        - on: client
          run: systemctl stop download@{{vip}}
        - on: nodes
          run: |
            socat -t 5 - /run/haproxy/admin.sock <<< 'set server web/web1 state ready'
            sync
    undo:
      - description: web1 being in service on lb1
        on: lb1
        run: *drain
        redo: socat -t 5 - /run/haproxy/admin.sock <<< 'set server web/web1 state ready'

  - id: restart
    title: Have systemd restart keepalived
    checks:
      - command:
          description: systemd restarts keepalived if it is killed
          on: nodes
          run: systemctl show --property Restart keepalived
          matches: =(always|on-failure|on-abnormal|on-abort)$
    hints:
      - A package upgrade replaces the unit file, so put the setting into a drop-in file.
      - "`sudo systemctl edit keepalived` creates a drop-in file. Set `Restart=` in its `[Service]` section."
      - |
        On both nodes:

        ```text on=nodes
        $ sudo systemctl edit --stdin keepalived <<END
        [Service]
        Restart=on-failure
        END
        ```
    solution:
      common:
        - on: nodes
          run: &restart |
            printf '[Service]\nRestart=on-failure\n' | systemctl edit --stdin keepalived
    undo:
      - description: the restart of keepalived on lb2
        on: lb2
        run: rm /etc/systemd/system/keepalived.service.d/override.conf; systemctl daemon-reload
        redo: *restart
drills:
  - id: web-server-stops
    title: Stop Apache on web1
    compare: web server stops, static site
    fault: { kind: stop-service, unit: apache2, on: web1 }
    outage: &outage
      command: busybox wget -q -T 2 -O /dev/null http://{{vip}}/
      from: client
      maxSeconds: 20
    then: &detected
      - command:
          description: Both balancers have taken web1 out of service
          on: nodes
          run: haproxy-status
          matches: ^web1 DOWN
      - command: *served
    after:
      - command: *both-up
  - id: power-cut
    title: Cut the power to web1
    compare: power cut, static site
    fault: { power-off: web1 }
    outage: *outage
    then: *detected
    after:
      - command: *both-up
  - id: balancer-stops
    title: Stop HAProxy on the master
    active: { address: "{{vip}}" }
    fault: { kind: stop-service, unit: haproxy, on: "{{active}}" }
    outage:
      command: busybox wget -q -T 2 -O /dev/null http://{{vip}}/
      from: client
      minSeconds: 0
      maxSeconds: 40
    then:
      - address: { ip: "{{vip}}", on: one-node }
      - command: *served
    after:
      - command: *one-master
      - command: *one-backup
      - command: *both-up
  - id: back-cable
    title: Unplug the master from the back ends
    active: { address: "{{vip}}" }
    fault: { kind: unplug, link: eth2, on: "{{active}}" }
    outage: *outage
    then:
      - address: { ip: "{{vip}}", on: one-node }
      - command: *served
    after:
      - command: *one-master
      - command: *one-backup
      - command: *both-up
takeaways:
  - A load balancer uses all back ends at once. VRRP protects the load balancer itself.
  - A health check takes seconds to detect a failure. Until then, HAProxy retries failed connections on another back end, but error responses still reach the clients.
  - A reload keeps the listening sockets, and lets the old worker finish its connections. A restart does neither.
  - Drain a back end on every balancer before maintenance. A reload discards the drain state.
manPages: ["haproxy(1)", "socat(1)"]
