# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: three-nodes
title: Three nodes and majority quorum
minutes: 45
memory: 768
requires: []
entry: []
start:
  description: Raising pcs's request timeout for the lab
  steps:
    - on: nodes
      # Emulated VMs can exceed the default, and `pcs cluster setup` has no option to allow more.
      run: sed -i '/^default_request_timeout/s/=.*/= 600/' /usr/lib/python3/dist-packages/pcs/settings.py
tasks:
  - id: authenticate
    title: Authenticate node1 to all three nodes
    timeout: 60
    checks:
      - hosts: { name: node1, ip: "{{node1_ip}}", on: all }
      - hosts: { name: node2, ip: "{{node2_ip}}", on: all }
      - hosts: { name: node3, ip: "{{node3_ip}}", on: all }
      - hosts: { name: storage, ip: "{{storage_ip}}", on: all }
      - unit: { name: pcsd, active: true, on: nodes }
      - command:
          description: pcsd has issued an authentication token on every node
          on: nodes
          run: |
            grep -qs '"token"' /var/lib/pcsd/pcs_users.conf ||
                { echo "pcsd has no token on record."; exit 1; }
            echo "pcsd has issued a token."
      - command:
          description: root on node1 has an authentication token for every node
          on: node1
          run: "{{run check-pcsd-tokens.sh}}"
    hints:
      - pcs has to resolve each name, reach pcsd there, and log in as hacluster. That account has no password yet.
      - Fill in /etc/hosts on all four VMs. On every node, start pcsd and set the same password for hacluster. Then run `pcs host auth` on node1, with sudo.
    undo:
      - description: the tokens on node1
        on: node1
        run: mv /var/lib/pcsd/known-hosts /run/halab-known-hosts
        redo: mv /run/halab-known-hosts /var/lib/pcsd/known-hosts

  - id: setup
    title: Create an encrypted cluster of three nodes
    syllabus: [cfs/setup, lpic/corosync, lpic/quorum-fencing, lpic/pcs]
    timeout: 180
    checks:
      - corosync-conf: &three-listed { nodes: [node1, node2, node3], two-node: false }
      - membership: &members { nodes: all, quorate: true }
      - online: &online { nodes: all, dc: true }
      - command: &majority
          description: The cluster is named production, and needs two of three votes
          on: nodes
          run: "{{run describe-quorum.sh}}"
          matches: The cluster production needs 2 of 3 votes
      - use: traffic-encrypted
    hints:
      - One pcs command on node1 generates the key and corosync.conf, and copies both to all nodes. Encryption is the default.
      - Run `pcs cluster setup` with the name production, the three nodes and `totem token=10000`. Then start Pacemaker on every node. To replace an earlier attempt, add `--force`.
    undo:
      - description: a secret key (everyone on node2 can read it)
        on: node2
        run: chmod 444 /etc/corosync/authkey
        redo: chmod 400 /etc/corosync/authkey
      - description: the cipher in corosync.conf
        on: nodes
        run: |
          sed -i 's/crypto_cipher: aes256/crypto_cipher: none/' /etc/corosync/corosync.conf
        redo: |
          sed -i 's/crypto_cipher: none/crypto_cipher: aes256/' /etc/corosync/corosync.conf

  - id: remove-node
    title: Remove node3 from the running cluster
    timeout: 120
    exercise: true
    checks:
      - corosync-conf: { nodes: [node1, node2], two-node: true }
      - membership: { nodes: [node1, node2], quorate: true }
      - unit: { name: corosync, active: false, enabled: false, on: node3 }
      - command:
          description: Neither Pacemaker nor the running Corosync still expects node3
          on: [node1, node2]
          run: |
            nodes=$(cibadmin --query --scope nodes) || exit 1
            [[ $nodes != *'uname="node3"'* ]] || { echo "The CIB still lists node3."; exit 1; }
            corosync-quorumtool -s | awk '$1 == "Expected" { print "Corosync expects " $3 " votes." }'
          matches: expects 2 votes
    hints:
      - Stopping node3 is not enough, because the other nodes would still expect its vote.
      - Run `pcs cluster node remove` on a node that stays. pcsd must be running on all three nodes.
    undo:
      - description: two_node
        on: [node1, node2]
        run: |
          sed -i 's/two_node: 1/two_node: 0/' /etc/corosync/corosync.conf
        redo: |
          sed -i 's/two_node: 0/two_node: 1/' /etc/corosync/corosync.conf

  - id: add-node
    title: Add node3 to the running cluster
    timeout: 180
    exercise: true
    checks:
      - corosync-conf: *three-listed
      - membership: *members
      - online: *online
      - command: *majority
    hints:
      - node3 needs the key, and all three nodes need a new corosync.conf.
      - Run `pcs cluster node add` on a node that is already a member. Then start Pacemaker on node3.
    undo:
      - description: the removal of two_node
        on: nodes
        run: |
          sed -i '/provider:/a two_node: 1' /etc/corosync/corosync.conf
        redo: sed -i '/two_node/d' /etc/corosync/corosync.conf

  - id: service
    title: Configure fencing and a virtual IP address
    timeout: 180
    checks:
      - fencing: { proven: false }
      - use: pacemaker/quorum-enforced
      - use: pacemaker/vip-running
      - use: pacemaker/vip-assigned
      - command:
          description: The fence device is named fence, and the address is named vip
          on: node2
          run: "{{run check-resource-names.sh}}"
      - resource-default: { name: resource-stickiness, is: "100" }
      - unit: { name: corosync, enabled: true, on: nodes }
      - unit: { name: pacemaker, enabled: true, on: nodes }
      - failover: {}
    hints:
      - Pacemaker starts no resource until it has a fence device. The device needs a plug for each of the three nodes.
      - Use fence_virt with serial_device=/dev/ttyS1 and the plugs halab_node1 to halab_node3. Add an IPaddr2 resource and a default stickiness, and enable both cluster services on every node.
    undo:
      - description: node3's entry in the host map
        on: node1
        run: |
          crm_resource --resource fence --set-parameter pcmk_host_map --parameter-value "node1:halab_node1;node2:halab_node2" > /dev/null
        redo: configuration
      - description: Pacemaker starting at boot on node3
        on: node3
        run: systemctl disable --quiet --no-reload pacemaker
        redo: systemctl enable --quiet --no-reload pacemaker
      - description: the quorum policy
        on: node1
        run: crm_attribute --name no-quorum-policy --update ignore
        redo: configuration
      - description: the name of the fence device (it is named power)
        on: node1
        run: |
          cibadmin --query --scope resources | sed 's/ id="fence"/ id="power"/' |
              cibadmin --replace --scope resources --xml-pipe
          crm_resource --wait
        redo: configuration
      - description: the stickiness of 100 (it is INFINITY)
        on: node1
        run: crm_attribute --type rsc_defaults --name resource-stickiness --update INFINITY
        redo: configuration

  - id: start-delay
    title: Delay the start of Corosync after a boot
    timeout: 30
    checks:
      - use: pacemaker/start-delayed
    hints:
      - A drop-in file extends a unit without changing the package's unit file. See systemd.unit(5).
      - Create the drop-in file on all three nodes, and run `systemctl daemon-reload` on each.
    undo:
      - description: the start delay on node2
        on: node2
        run: |
          mv /etc/systemd/system/corosync.service.d /run/halab-corosync.service.d
          systemctl daemon-reload
        redo: |
          mv /run/halab-corosync.service.d /etc/systemd/system/corosync.service.d
          systemctl daemon-reload
          sync
      - description: a long enough delay on node3 (it is 5 seconds)
        on: node3
        run: |
          sed -i 's/-ge 30/-ge 5/' /etc/systemd/system/corosync.service.d/delay.conf
          systemctl daemon-reload
        redo: |
          sed -i 's/-ge 5/-ge 30/' /etc/systemd/system/corosync.service.d/delay.conf
          systemctl daemon-reload
          sync
drills:
  - id: isolated
    title: The active node is cut off from the majority
    question:
      text: Who fences whom?
      choices:
        - The isolated node fences the other two
        - The other two fence the isolated node
        - Nobody, because the isolated node gives up
      answer: The other two fence the isolated node
    active: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" } }
    fault: { kind: unplug, on: "{{active}}" }
    outage: { ping: "{{vip}}", from: storage, maxSeconds: 120, minSeconds: 5 }
    timeout: 240
    then:
      - command:
          description: The virtual IP address is on a node whose partition has fenced another node
          on: one-node
          # The fenced node may already have rejoined, so the current votes prove nothing.
          run: "{{run check-takeover-after-fencing.sh}}"
    after:
      - membership: *members
      - online: *online
      - use: pacemaker/vip-assigned
coldStart:
  tasks: [setup, service]
  checks:
    - command:
        description: Corosync started at least 30 seconds after the boot
        on: nodes
        run: "{{run pacemaker/check-start-delay.sh}} 30"
  client: { ping: "{{vip}}", from: storage }
takeaways:
  - With three votes, at most one partition has quorum. The majority fences the isolated node, so there is no fence race.
  - Quorum decides who may act. Only fencing proves that the other node has stopped.
  - Corosync encrypts its traffic with a shared key. Every node needs that key and the same corosync.conf.
  - You can add and remove nodes while the cluster runs. You must update the fence devices yourself.
manPages: ["pcs(8)", "pcsd(8)", "votequorum(5)", "corosync.conf(5)", "fence_virt(8)"]
