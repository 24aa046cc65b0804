format: 1
title: One-hour practice exam
minutes: 60
passPercent: 70
requires: [node-setup]
setup:
  - { on: nodes, run: "{{run delay-corosync-start.sh}}" }
values:
  cluster: [alpha, harbour, prod01, west]
  token: ["5000", "6000", "7000"]
  address: ["{{vip}}", "{{vip2}}"]
  group: [frontend, portal, intranet]
  banner: [open-for-business, all-systems-normal, welcome-aboard]
  stickiness: ["150", "200", "500"]
  threshold: ["2", "3", "4"]
intro: |
  node1 ({{node1_ip}}) and node2 ({{node2_ip}}) have Corosync, Pacemaker, pcs, crmsh and Apache
  installed, but nothing is configured. The VM `storage` acts as a client, and needs no changes.

  pcsd is not running, and the nodes cannot log in to each other with SSH. You may use any tool and
  the man pages. A drop-in file already delays Corosync until 30 seconds after a boot, so that a
  fenced node does not rejoin too early.
objectives:
  - title: Create the cluster
    lesson: first-cluster
    text: |
      Create a cluster named `{{cluster}}` from both nodes, with a Corosync token timeout of
      {{token}} ms instead of the default 3000. The cluster must start at boot. If one node fails,
      the other must keep quorum, without the help of a third machine.
    criteria:
      - id: members
        description: Both nodes start the cluster at boot and join it.
        points: 6
        checks:
          - online: { nodes: all, dc: true }
      - id: corosync
        description: corosync.conf has the required name and token timeout, and two_node.
        points: 6
        checks:
          - corosync-conf: { nodes: [node1, node2], two-node: true }
          - command:
              description: corosync.conf has the cluster name {{cluster}} and the token timeout {{token}}
              on: nodes
              run: |
                [ "$(grep -cE '^\s*(cluster_name:\s*{{cluster}}|token:\s*{{token}})\s*$' /etc/corosync/corosync.conf)" = 2 ] ||
                    { echo "cluster_name or token is missing, repeated or has another value."; exit 1; }
  - title: Configure fencing
    lesson: fencing
    text: |
      Each node must be able to fence the other, with one or more monitored fence devices. Use the
      agent `fence_virt` on the serial port `/dev/ttyS1`. On that port, the hypervisor knows node1
      as `halab_node1` and node2 as `halab_node2`. You may test the fencing.
    criteria:
      - id: fencing
        description: Fencing is enabled, and the device can fence each node.
        points: 12
        checks:
          - fencing: { proven: false }
          - failover: { skip: [placement, standby, reboot, client] }
  - title: Add a virtual IP address
    lesson: virtual-ip
    text: |
      The cluster must provide the address {{address}}/{{prefix}} with the agent
      `ocf:heartbeat:IPaddr2`, and monitor it with an interval of 20 seconds or less.
    criteria:
      - id: address
        description: The cluster runs the address and monitors it often enough.
        points: 6
        checks:
          - resource:
              agent: "ocf:heartbeat:IPaddr2"
              with: { ip: "{{address}}" }
              started: once
              monitor-at-most: 20
          - command:
              description: The address has the prefix length {{prefix}}
              on: one-node
              run: ip -oneline address | grep -F ' {{address}}/{{prefix}} '
      - id: address-failover
        description: The address survives the loss of either node.
        points: 8
        survivesCrash: true
        checks:
          - address: { ip: "{{address}}", on: one-node, managed: true }
          - command:
              description: "{{address}} answers a ping from storage"
              on: storage
              run: ping -c 1 -W 2 {{address}}
  - title: Add a web server
    lesson: web-server
    text: |
      `http://{{address}}/` must return a page that contains the text `{{banner}}`. The cluster must
      run and monitor Apache with the agent `ocf:heartbeat:apache`. Put the address and Apache into
      a group named `{{group}}`, so that Apache starts after the address and on the same node.
    criteria:
      - id: group
        description: The cluster runs Apache after the address, in the required group.
        points: 8
        checks:
          - resource: { agent: "ocf:heartbeat:apache", started: once }
          - ordered:
              first: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{address}}" } }
              then: { agent: "ocf:heartbeat:apache" }
          - command:
              description: The group {{group}} contains the address and Apache
              on: node1
              run: |
                {{run find-in-cib.sh}} "//group[@id='{{group}}'][primitive[@type='IPaddr2']][primitive[@type='apache']]" \
                    "No group with this name contains both resources."
      - id: page
        description: A client gets the page, also after the loss of either node.
        points: 12
        survivesCrash: true
        checks:
          - resource: { agent: "ocf:heartbeat:apache", started: once }
          - command:
              description: storage gets the required text from http://{{address}}/
              on: storage
              run: curl -fsS --max-time 3 http://{{address}}/ | grep -F '{{banner}}'
  - title: Set the failover policy
    lesson: failover-policy
    text: |
      Set the cluster-wide default for resource stickiness to {{stickiness}}. Configure the Apache
      resource so that it moves to the other node after {{threshold}} failures.
    criteria:
      - id: stickiness
        description: The default stickiness has the required value.
        points: 4
        checks:
          - resource-default: { name: resource-stickiness, is: "{{stickiness}}" }
      - id: threshold
        description: Apache has the required migration threshold.
        points: 4
        checks:
          - resource:
              agent: "ocf:heartbeat:apache"
              started: once
              meta: { migration-threshold: "{{threshold}}" }
incidents:
  - { level: easy, points: 14 }
  - { level: medium, points: 20 }
solution:
  pcs:
    - &corosync
      on: nodes
      run: |
        cat > /etc/corosync/corosync.conf <<'END'
        totem {
            version: 2
            cluster_name: {{cluster}}
            token: {{token}}
            seqno_unchanged_const: 5
        }
        nodelist {
            node {
                name: node1
                nodeid: 1
                ring0_addr: {{node1_ip}}
            }
            node {
                name: node2
                nodeid: 2
                ring0_addr: {{node2_ip}}
            }
        }
        quorum {
            provider: corosync_votequorum
            two_node: 1
        }
        END
        echo '{{banner}}' > /var/www/html/index.html
        systemctl enable --quiet --now corosync pacemaker
    - &online
      wait-for:
        - online: { nodes: all, dc: true }
    - on: node1
      run: |
        pcs stonith create fence fence_virt serial_device=/dev/ttyS1 \
            pcmk_host_map="node1:halab_node1;node2:halab_node2" op monitor interval=60s
        pcs resource defaults update resource-stickiness={{stickiness}}
        pcs resource create --future vip ocf:heartbeat:IPaddr2 ip={{address}} cidr_netmask={{prefix}} \
            op monitor interval=20s group {{group}}
        pcs resource create --future apache ocf:heartbeat:apache statusurl=http://127.0.0.1/server-status \
            op monitor interval=20s meta migration-threshold={{threshold}} group {{group}}
    - &started
      wait-for:
        - resource: { agent: "ocf:heartbeat:apache", started: once }
  crmsh:
    - *corosync
    - *online
    - on: node1
      run: |
        crm configure load update - <<'END'
        primitive fence stonith:fence_virt \
            params serial_device=/dev/ttyS1 pcmk_host_map="node1:halab_node1;node2:halab_node2" \
            op monitor interval=60s
        rsc_defaults resource-stickiness={{stickiness}}
        primitive vip ocf:heartbeat:IPaddr2 params ip={{address}} cidr_netmask={{prefix}} \
            op monitor interval=20s
        primitive apache ocf:heartbeat:apache params statusurl=http://127.0.0.1/server-status \
            op monitor interval=20s meta migration-threshold={{threshold}}
        group {{group}} vip apache
        END
    - *started
mistakes:
  - description: The page is on a file system that a reboot empties.
    loses: [page]
    steps:
      - on: nodes
        run: |
          mv /var/www/html/index.html /run/index.html
          ln -s /run/index.html /var/www/html/index.html
