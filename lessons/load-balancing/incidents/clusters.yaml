format: 1
clusters:
  balancers:
    description: |
      web1 and web2 run a web shop at `http://{{vname}}/`. lb1 and lb2 run HAProxy, which checks
      /health on both back ends. keepalived gives the virtual IP address to one balancer.
      `sudo vrrp-status` and `sudo haproxy-status` show the state of a balancer.
    requires: [haproxy]
    setup:
      - on: [web1, web2]
        run: |
          cat > /usr/lib/cgi-bin/keep <<'END'
          #!/bin/bash
          # Stores an order on this back end, and responds once it is on disk.
          printf 'Content-Type: text/plain\n\n'
          [[ $QUERY_STRING =~ ^[0-9]+$ ]] || exit 0
          echo "$QUERY_STRING" >> /var/www/html/orders.txt &&
              sync /var/www/html/orders.txt && echo "kept $QUERY_STRING"
          END
          chmod +x /usr/lib/cgi-bin/keep
          install --owner www-data --mode 644 /dev/null /var/www/html/orders.txt
          echo 'ScriptAlias /keep /usr/lib/cgi-bin/keep' > /etc/apache2/conf-enabled/shop.conf
          systemctl reload apache2
    client:
      write: |
        [ "$(timeout 20 busybox wget -q -O - "http://{{vname}}/keep?$record")" = "kept $record" ]
      read: timeout 20 busybox wget -q -O - http://web1/orders.txt http://web2/orders.txt
    switchover:
      # Stopping HAProxy instead of keepalived also tests the track script.
      leave: systemctl stop haproxy
      rejoin: systemctl start haproxy
    requirements:
      - id: balancers
        refusal: A balancer is not running, or would not start again after a reboot.
        checks:
          - unit: { name: keepalived.service, active: true, enabled: true, on: nodes }
          - unit: { name: haproxy.service, active: true, enabled: true, on: nodes }
      - id: election
        refusal: The balancers do not have one master and one backup.
        checks:
          - command:
              description: One node is the master for {{vip}}
              on: one-node
              run: vrrp-status {{vip}}
              matches: "^state: MASTER"
          - command:
              description: One node is the backup for {{vip}}
              on: one-node
              run: vrrp-status {{vip}}
              matches: '^state: BACKUP\n.*\nmaster priority: [1-9]'
          - address: { ip: "{{vip}}", on: one-node }
      - id: tracking
        refusal: The address would stay on a balancer whose HAProxy has failed.
        checks:
          - command:
              description: On both nodes, keepalived gives up the address if the local service fails
              on: nodes
              run: /usr/local/lib/halab/check-tracking {{vip}}
      - id: back-ends
        refusal: Not every back end is in service with a working HTTP check of /health.
        checks:
          - unit: { name: apache2.service, active: true, enabled: true, on: [web1, web2] }
          - command:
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
      - id: configuration
        refusal: A balancer has not loaded its current configuration files.
        checks:
          - command:
              description: keepalived has loaded its current configuration
              on: nodes
              run: /usr/local/lib/halab/check-loaded keepalived
          - command:
              description: HAProxy has loaded its current configuration
              on: nodes
              run: /usr/local/lib/halab/check-loaded haproxy
