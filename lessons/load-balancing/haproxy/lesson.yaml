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
        {{install haproxy-status}} /usr/local/sbin/haproxy-status
    - on: client
      run: |
        {{install send-requests}} /usr/local/bin/send-requests
        {{install requests.service}} /etc/systemd/system/requests.service
        {{install download.service}} /etc/systemd/system/download@.service
tasks:
  - id: proxy
    title: Spread the requests over web1 and web2
    syllabus: [lpic/haproxy, lpic/haproxy-config]
    timeout: 60
    checks:
      - unit: { name: apache2.service, active: false, enabled: false, on: nodes }
      - unit: &haproxy { name: haproxy.service, active: true, enabled: true, on: nodes }
      - haproxy: &both-up { on: nodes, servers: [{ machine: web1 }, { machine: web2 }] }
      - http:
          description: lb1 spreads the requests over web1 and web2, and passes on the client's address
          url: http://lb1/peer
          from: client
          contains: "{{client_ip}}"
          served-by: [web1, web2]
      - http:
          description: lb2 spreads the requests over web1 and web2, and passes on the client's address
          url: http://lb2/peer
          from: client
          contains: "{{client_ip}}"
          served-by: [web1, web2]
      - use: balancers-elected
      - use: site-served
    hints:
      - HAProxy cannot bind port 80 while Apache has it. `sudo journalctl -u haproxy -n 20` shows why a start failed.
      - A `track_interface` block has the same form as `track_script`. Reload keepalived after you add it.
      - If no node has the virtual IP address, the track script is failing. It requests /alive from 127.0.0.1, so HAProxy must listen there and needs `monitor-uri /alive`.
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
      - use: back-ends-checked
    hints:
      - "`option httpchk` says how to test a server, but only the keyword `check` turns the test on."
      - In `sudo haproxy-status`, L4OK means that HAProxy only opens a TCP connection. L7STS means that the server returned a bad HTTP status.
    undo:
      - description: an HTTP request in the health check
        on: lb2
        run: |
          sed -i.kept /httpchk/d /etc/haproxy/haproxy.cfg
          systemctl reload haproxy
          until haproxy-status | grep -q L4OK; do sleep 1; done
        redo: &restore mv /etc/haproxy/haproxy.cfg{.kept,} && systemctl reload haproxy
      - description: redispatch
        on: lb1
        run: sed -i.kept /redispatch/d /etc/haproxy/haproxy.cfg && systemctl restart haproxy
        redo: *restore

  - id: reload
    title: Change the configuration without dropping a request
    timeout: 60
    checks:
      - haproxy: &weighted { on: nodes, servers: [{ machine: web1, weight: 2 }, { machine: web2, weight: 1 }] }
      - command:
          description: The weights come from the configuration file
          on: nodes
          run: |
            # The eighth column is the current weight, and the ninth is the configured one.
            socat -t 3 - /run/haproxy-master.sock <<< '@1 show servers state; quit' | awk '
                $1 !~ /^[0-9]+$/ || NF < 9 { next }
                { count++ }
                $8 != $9 { problem = $4 " has the weight " $8 ", but the file gives it " $9 "." }
                END { print (!count ? "HAProxy reports no server." : problem ? problem : "Each server has its configured weight.") }'
          matches: Each server has
      - command:
          description: A worker from before the reload is still serving a connection
          on: one-node
          run: |
            socat -t 3 - /run/haproxy-master.sock <<< 'show proc; quit' |
                awk '$2 == "worker" && $3 > 0 { count++ } END { print (count ? "An" : "No"), "old worker is running." }'
          matches: An old worker
      - use: download-running
      - command:
          description: None of the client's short requests has failed
          on: client
          run: |
            read -r _ _ failed _ 2> /dev/null < /run/requests.log || { echo "requests.service has not run."; exit 1; }
            echo "$failed of the requests failed."
          matches: ^0 of
    hints:
      - Start both of the client's services before you reload, and leave the download running.
      - A restart of HAProxy ends the download. To try again, restart the client's services, and then reload HAProxy.
      - Add `weight 2` to the line of web1 on both nodes, and use `systemctl reload`.
    undo:
      - description: a reload that has loaded the current file
        on: lb2
        run: sed -i.kept 's/weight 2/weight 1/' /etc/haproxy/haproxy.cfg
        redo: mv /etc/haproxy/haproxy.cfg{.kept,}
      - description: weights that a reload would keep
        on: lb2
        run: socat -t 5 - /run/haproxy/admin.sock <<< 'set server web/web1 weight 4; set server web/web2 weight 2'
        redo: socat -t 5 - /run/haproxy/admin.sock <<< 'set server web/web1 weight 2; set server web/web2 weight 1'

  - id: drain
    title: Drain web1 for maintenance
    syllabus: [lpic/haproxy]
    checks:
      - haproxy: { on: nodes, servers: [{ machine: web1, state: drain }, { machine: web2 }] }
      - http: { url: "http://{{vip}}/", from: client, served-by: [web2] }
    hints:
      - Send the command `set server` to /run/haproxy/admin.sock. It names a server as BACKEND/SERVER.
      - The balancers share no state. Drain the server on the backup too, or a failover would put it back into service.
    undo:
      - description: the drain state on lb2, which a reload discards
        on: lb2
        run: |
          systemctl reload haproxy
          until haproxy-status | grep -q 'web1 UP'; do sleep 1; done
        redo: &drain socat -t 5 - /run/haproxy/admin.sock <<< 'set server web/web1 state drain'

  - id: ready
    title: Return web1 to service
    timeout: 60
    checks:
      - haproxy: *both-up
      - http: { url: "http://{{vip}}/", from: client, served-by: [web1, web2] }
      - command:
          description: The drain state has ended without a reload
          on: nodes
          run: |
            # HAProxy logs each command that changes a server's state. A reload logs no such change.
            last=$(journalctl --quiet --boot --unit haproxy --output cat --lines 1 --grep 'enters drain state|[(]leaving ')
            [[ $last != *'enters drain state'* ]] ||
                { echo "No command has ended the drain state. If you have reloaded HAProxy, drain web1 again."; exit 1; }
            echo "The journal shows no drain state that a reload has discarded."
    hints:
      - Use the same command as for draining, with another state.
      - The state is `ready`. Set it on both balancers.
    undo:
      - description: web1 being in service on lb1
        on: lb1
        run: *drain
        redo: socat -t 5 - /run/haproxy/admin.sock <<< 'set server web/web1 state ready'
      - description: the command that ends the drain state on lb2 (a reload has ended it)
        on: lb2
        run: |
          socat -t 5 - /run/haproxy/admin.sock <<< 'set server web/web1 state drain'
          systemctl reload haproxy
          until haproxy-status | grep -q 'web1 UP'; do sleep 1; done
        redo: |
          socat -t 5 - /run/haproxy/admin.sock <<< 'set server web/web1 state drain'
          socat -t 5 - /run/haproxy/admin.sock <<< 'set server web/web1 state ready'

  - id: restart
    title: Have systemd restart keepalived
    timeout: 60
    checks:
      - command:
          description: systemd restarts keepalived if it is killed
          on: nodes
          run: echo "The unit has $(systemctl show --property Restart keepalived)."
          matches: =(always|on-failure|on-abnormal|on-abort)\.
      - command:
          description: The setting survives an upgrade of the package
          on: nodes
          run: |
            file=$(systemctl cat keepalived | awk '/^# \/.*\.(service|conf)$/ { file = $2 } /^[ \t]*Restart *=/ { last = file } END { print last }')
            case $file in
                '') echo "No file of the unit has the setting."; exit 1 ;;
                /run/*) echo "The setting is in $file, which a reboot removes."; exit 1 ;;
                */lib/systemd/system/keepalived.service) echo "The setting is in $file, which an upgrade replaces."; exit 1 ;;
            esac
            echo "The setting is in $file."
      - use: keepalived-enabled
      - unit: *haproxy
      - use: balancers-elected
      - use: back-ends-checked
    hints:
      - A package upgrade replaces the unit file, so put the setting into a drop-in file.
      - "`sudo systemctl edit keepalived` creates a drop-in file. Set `Restart=` in its `[Service]` section."
    undo:
      - description: the restart of keepalived on lb2
        on: lb2
        run: rm /etc/systemd/system/keepalived.service.d/override.conf; systemctl daemon-reload
        redo: printf '[Service]\nRestart=on-failure\n' | systemctl edit --stdin keepalived
      - description: a drop-in file on lb2 (the setting is in the package's unit file)
        on: lb2
        run: |
          mv /etc/systemd/system/keepalived.service.d/override.conf{,.kept}
          sed -i.kept '/^\[Service\]/a Restart=on-failure' /usr/lib/systemd/system/keepalived.service
          systemctl daemon-reload
        redo: |
          mv /etc/systemd/system/keepalived.service.d/override.conf{.kept,}
          mv /usr/lib/systemd/system/keepalived.service{.kept,}
          systemctl daemon-reload
drills:
  - id: web-server-stops
    title: Stop Apache on web1
    question:
      text: What does HAProxy do with web1?
      choices:
        - It restarts Apache there
        - It marks it as DOWN
        - It keeps using it
      answer: It marks it as DOWN
    compare: web server stops, static site
    fault: { kind: stop-service, unit: apache2, on: web1 }
    outage: &outage
      command: busybox wget -q -T 2 -O /dev/null http://{{vip}}/
      from: client
      maxSeconds: 20
    then: &detected
      - haproxy: { on: nodes, servers: [{ machine: web1, state: down }] }
      - use: site-served
    after:
      - haproxy: *both-up
  - id: power-cut
    title: Cut the power to web1
    question:
      text: Which balancers mark web1 as DOWN?
      choices:
        - Both
        - Only the master
        - Neither
      answer: Both
    compare: power cut, static site
    fault: { power-off: web1 }
    outage: *outage
    then: *detected
    after:
      - haproxy: *both-up
  - id: balancer-stops
    title: Stop HAProxy on the master
    question:
      text: What happens to the site?
      choices:
        - It stays down
        - The other balancer serves it
      answer: The other balancer serves it
    active: { address: "{{vip}}" }
    fault: { kind: stop-service, unit: haproxy, on: "{{active}}" }
    outage:
      command: busybox wget -q -T 2 -O /dev/null http://{{vip}}/
      from: client
      minSeconds: 0
      maxSeconds: 40
    then:
      - address: { ip: "{{vip}}", on: one-node }
      - use: site-served
    after:
      - vrrp: { ip: "{{vip}}" }
      - haproxy: *both-up
  - id: back-cable
    title: Unplug the master from the back ends
    question:
      text: What does the client get in the end?
      choices:
        - The status 503
        - No response
        - The page
      answer: The page
    active: { address: "{{vip}}" }
    fault: { kind: unplug, link: eth2, on: "{{active}}" }
    outage: *outage
    then:
      - address: { ip: "{{vip}}", on: one-node }
      - use: site-served
    after:
      - vrrp: { ip: "{{vip}}" }
      - haproxy: *both-up
coldStart:
  tasks: [proxy, restart]
  checks: [haproxy: *weighted]
  client: { command: "busybox wget -q -T 2 -O /dev/null http://{{vip}}/", from: client }
  # Stopping HAProxy instead of keepalived also tests the track script.
  leave: systemctl stop haproxy
challenge:
  title: Preview a new release on web2
  timeout: 60
  checks:
    - haproxy:
        on: nodes
        servers: [{ machine: web1 }, { machine: web2, state: backup }]
        health-check: /health
    - http: { url: "http://lb1/", from: client, served-by: [web1] }
    - http: { url: "http://lb2/", from: client, served-by: [web1] }
    - http: { url: "http://lb1:8080/", from: client, served-by: [web2] }
    - http: { url: "http://lb2:8080/", from: client, served-by: [web2] }
    - use: balancers-elected
  hints:
    - A drained server, or one with the weight 0, stays unused even if all others fail. The task on health checks names a keyword that fits better.
    - Port 8080 needs a frontend and a backend of its own. One machine can be a server in several backends.
    - Add `backup` to the line of web2 in the existing backend. The new backend lists only web2.
takeaways:
  - A load balancer uses all back ends at once. VRRP protects the load balancer itself.
  - A health check takes seconds to detect a failure. Until then, HAProxy retries failed connections on another back end, but error responses still reach the clients.
  - A reload keeps the listening sockets, and lets the old worker finish its connections. A restart does neither.
  - Drain a back end on every balancer before maintenance. A reload discards the drain state.
manPages: ["haproxy(1)", "socat(1)"]
