format: 1
clusters:
  gateway:
    description: |
      node1, node2 and node3 run an order gateway at `http://{{vip}}/` under Pacemaker. The group
      `gateway` has the virtual IP address and HAProxy, which passes each order to an application on
      storage. The cluster must survive the loss of any one node, and must encrypt its own traffic.
      The nodes fence each other with the device `fence`.
    requires: [three-nodes]
    setup:
      - on: storage
        run: |
          mkdir -p /srv/orders/cgi-bin
          install -o www-data -m 644 /dev/null /srv/orders/all.txt
          install /dev/stdin /srv/orders/cgi-bin/store <<'END'
          #!/bin/sh
          printf 'Content-Type: text/plain\r\n\r\n'
          echo "$QUERY_STRING" >> /srv/orders/all.txt && echo "stored $QUERY_STRING"
          END
          cat > /etc/systemd/system/orders.service <<END
          [Unit]
          Description=Order application

          [Service]
          User=www-data
          ExecStart=/usr/bin/busybox httpd -f -p 8080 -h /srv/orders

          [Install]
          WantedBy=multi-user.target
          END
          systemctl enable --quiet --now orders
      - on: nodes
        run: |
          cat > /etc/haproxy/haproxy.cfg <<END
          global
              user haproxy
              group haproxy
              maxconn 100

          listen orders
              bind :80
              timeout connect 5s
              timeout client 30s
              timeout server 30s
              server storage {{storage_ip}}:8080
          END
          sync
      - on: node1
        run: |
          crm configure <<END
          primitive proxy systemd:haproxy op monitor interval=60s timeout=120s
          group gateway vip proxy
          commit
          END
    active: { address: "{{vip}}" }
    client:
      write: |
        [ "$(timeout 20 busybox wget -q -O - "http://{{vip}}/cgi-bin/store?$record")" = "stored $record" ]
      read: timeout 20 busybox wget -q -O - http://{{vip}}/all.txt
    switchover:
      leave: crm_standby --update on
      rejoin: crm_standby --delete
    requirements:
      - id: quorum
        refusal: The cluster ignores quorum, so an isolated node could fence the other two.
        checks:
          - command:
              description: A partition without quorum does not start resources
              on: nowhere
              run: crm_mon --output-as=xml --include=none,options
              matches: no-quorum-policy="ignore"
      - id: members
        refusal: Not all three nodes are available to run the service.
        checks:
          - online: { nodes: all, dc: true }
          - standby: { nodes: none }
      - id: encryption
        refusal: Corosync no longer encrypts its traffic.
        checks:
          - command:
              description: The running Corosync and corosync.conf both have a cipher
              on: nodes
              run: |
                [[ $(corosync-cmapctl -g totem.crypto_cipher) == *aes* ]] &&
                    grep -E '^\s*crypto_cipher\s*:\s*aes' /etc/corosync/corosync.conf
      - id: resources
        refusal: The cluster does not run and monitor every part of the service.
        checks:
          - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" }, started: once }
          - resource: { agent: "systemd:haproxy", started: once }
      - id: boot
        refusal: A node would not rejoin the cluster after a reboot.
        checks:
          - unit: { name: pacemaker.service, enabled: true, on: nodes }
      - id: fencing
        refusal: The cluster could not fence every node.
        checks:
          - fencing: { proven: false }
      - id: takeover
        refusal: The service would not survive the loss or the reboot of a node.
        checks:
          # The failover check counts only the votes of the running Corosync.
          - command:
              description: With the votes in corosync.conf, any two nodes have a majority
              on: nodes
              run: |
                awk -F '[: \t]+' '
                    { sub(/^[ \t]+/, "") }
                    /^node[ \t]*[{]/ { votes[++count] = 1 }
                    $1 == "quorum_votes" { votes[count] = $2 }
                    END {
                        for (node in votes) { total += votes[node]; if (votes[node] > most) most = votes[node] }
                        print count " nodes have " total " votes, and one of them has " most "."
                        exit count != 3 || 2 * most >= total
                    }' /etc/corosync/corosync.conf
          - failover: { skip: [standby, client] }
