# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: placement
title: Rules, connectivity and utilization
minutes: 45
memory: 768
requires: [three-nodes]
entry:
  - online: &online { nodes: all, dc: true }
  - use: pacemaker/vip-assigned
tasks:
  - id: rule
    title: Prefer nodes by an attribute
    syllabus: [ex436/preferred-node, lpic/constraints]
    timeout: 90
    checks:
      - node-attribute: { name: uplink, value: slow, on: [node1, node2], permanent: true }
      - node-attribute: { name: uplink, value: fast, on: node3, permanent: true }
      - address: { ip: "{{vip}}", on: node3, managed: true }
      - placement:
          description: The virtual IP address prefers any node with a fast uplink, and may still run on the others
          resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" } }
          if-attributes:
            - { name: uplink, value: fast, on: [node1, node2] }
            - { name: uplink, value: slow, on: node3 }
          prefers: [node1, node2]
          allowed-on: node3
    hints:
      - Set the attribute on each node first. Then write a location constraint that tests the attribute and names no node.
      - The expression is `uplink eq fast`. Its score must exceed the stickiness of 100, or the address stays where it is.
    undo:
      - description: a rule that tests the attribute (it names node3 instead)
        on: node1
        run: |
          cibadmin --query --scope constraints | sed '/attribute="uplink"/ { s/"uplink"/"#uname"/; s/"fast"/"node3"/ }' |
              cibadmin --replace --scope constraints --xml-pipe
        redo: configuration

  - id: connectivity
    title: Keep the address on a node that clients can reach
    syllabus: [ex436/constraints, lpic/constraints, lpic/clones]
    timeout: 120
    checks:
      - resource: { agent: "ocf:pacemaker:ping", started: on every node, monitor-at-most: 60 }
      - command:
          description: The ping resource tests storage on the cluster network, and no other host
          on: node2
          run: |
            cibadmin --query --scope resources |
                xmllint --xpath "concat('The ping targets are [', normalize-space(//primitive[@type='ping']//nvpair[@name='host_list']/@value), '].')" -
          matches: '\[(storage|{{storage_ip}})\]'
      - use: pacemaker/vip-assigned
      - use: follows-connectivity
        with:
          description: The virtual IP address is banned from a node whose ping attribute is 0 or undefined
          agent: "ocf:heartbeat:IPaddr2"
          banned: node1
      - failover: {}
    hints:
      - You need a resource that measures connectivity on every node, and a constraint that uses the result.
      - Clone an ocf:pacemaker:ping resource with host_list={{storage_ip}}. Then give vip a rule with the score -INFINITY for `not_defined pingd or pingd lt 1`.
    undo:
      - description: the test for a value of 0
        on: node1
        run: cibadmin --delete --xpath "//expression[@attribute='pingd'][@operation='lt']"
        redo: configuration

  - id: utilization
    title: Place resources by capacity
    timeout: 90
    checks:
      - command: &capacities
          description: Each node offers memory=4096, each report needs memory=3072, and the scheduler uses these values
          on: node1
          run: "{{run check-utilization.sh}}"
          matches: is (balanced|utilization|minimal)\.
      - placement: &reports-apart
          description: report1 and report2 run on different nodes
          resource: { id: report1 }
          apart-from: { id: report2 }
    hints:
      - The scheduler needs the capacity of each node, the needs of each resource, and a strategy that compares them.
      - Set the utilization attribute memory on all nodes and on both resources. Then set the cluster property placement-strategy to balanced.
    undo:
      - description: the placement strategy
        on: node1
        run: crm_attribute --name placement-strategy --delete
        redo: configuration

  - id: unhealthy
    title: Move resources off an unhealthy node
    syllabus: [lpic/node-health]
    timeout: 180
    exercise: true
    checks:
      - online: *online
      - property: { name: node-health-strategy, is: migrate-on-red }
      - node-attribute: { name: "#health-disk", value: red, on: node3 }
      - command:
          description: The health of node3 is red, and it runs no resources
          on: node1
          run: |
            node="/*/nodes/node[@name='node3']"
            crm_mon --output-as=xml | xmllint --xpath "concat('node3 is ', $node/@health, ', and runs ', $node/@resources_running, ' resources.')" -
          matches: is red, and runs 0
      - use: pacemaker/vip-assigned
      - placement: *reports-apart
    hints:
      - Pacemaker ignores health attributes until you choose a strategy.
      - Set the property node-health-strategy to migrate-on-red, and the attribute `#health-disk` of node3 to red. Quote the name, or the shell reads it as a comment.
    undo:
      - description: the attribute for the disk (another health attribute is red)
        on: node3
        run: |
          attrd_updater --name '#health-fan' --update red
          attrd_updater --name '#health-disk' --delete
        redo: |
          attrd_updater --name '#health-disk' --update red
          attrd_updater --name '#health-fan' --delete

  - id: healthy
    title: Return the node to service
    timeout: 180
    exercise: true
    checks:
      - node-attribute: { name: "#health-disk", not: red, on: node3 }
      - address: { ip: "{{vip}}", on: node3, managed: true }
      - fencing: { proven: false }
      - use: pacemaker/quorum-enforced
    hints:
      - Pacemaker does not test the disk. The node stays unhealthy until something changes the attribute.
      - Delete the attribute with attrd_updater on node3, or set it to green.
    undo:
      - description: fencing and the quorum policy
        on: node1
        run: "{{run disable-fencing-and-quorum.sh}}"
        redo: configuration
drills:
  - id: clients-lost
    title: The active node loses its clients but stays a member
    question:
      text: The address is still configured, and its monitor succeeds. What happens to it?
      choices:
        - It moves to another node
        - It stays where it is
        - It stops on all nodes
      answer: It moves to another node
    active: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" } }
    fault:
      on: "{{active}}"
      description: The firewall on {{active}} drops pings and ping replies from storage
      run: iptables -I INPUT -p icmp -s {{storage_ip}} -j DROP
      undo: while iptables -D INPUT -p icmp -s {{storage_ip}} -j DROP 2> /dev/null; do :; done
    outage: { ping: "{{vip}}", from: storage, maxSeconds: 150, minSeconds: 2 }
    timeout: 150
    then:
      - use: pacemaker/vip-assigned
      - online: *online
    after:
      - address: { ip: "{{vip}}", on: node3, managed: true }
challenge:
  title: Place a licensed report
  timeout: 90
  setup:
    - on: node1
      run: |
        for node in node1 node2; do crm_attribute --node $node --name licence --update valid; done
        crm_resource --resource report1 --meta --set-parameter priority --parameter-value 10
  checks:
    - placement:
        description: report2 gets the capacity of the last licensed node
        resource: { id: report2 }
        if-attributes: [{ name: standby, value: "on", on: [node1, node3] }]
        runs-on: node2
        simulate-on: node2
    - placement:
        description: report2 also gets the capacity if node1 is the last licensed node
        resource: { id: report2 }
        if-attributes: [{ name: standby, value: "on", on: [node2, node3] }]
        runs-on: node1
    - placement:
        description: Both reports run if only the two licensed nodes are available
        resource: { id: report1 }
        if-attributes: [{ name: standby, value: "on", on: node3 }]
        apart-from: { id: report2 }
        simulate-on: node2
    - placement:
        description: report2 may run only where the licence is valid
        resource: { id: report2 }
        if-attributes:
          - { name: licence, value: null, on: node1 }
          - { name: licence, value: expired, on: node2 }
          - { name: licence, value: valid, on: node3 }
        banned-from: [node1, node2]
        allowed-on: node3
        simulate-on: node3
    - command: *capacities
    - placement: *reports-apart
  hints:
    - A preference for the licensed nodes does not keep a resource off the others. Also compare the meta attributes of the two reports.
    - Ban report2 with a rule that matches wherever the licence is not valid. The resource with the higher `priority` gets capacity first.
  undo:
    - description: the rule
      on: node1
      run: cibadmin --delete --xpath "//rsc_location[@rsc='report2']"
      redo: configuration
    - description: the priority
      on: node1
      run: crm_resource --resource report2 --meta --delete-parameter priority
      redo: configuration
    - description: the priority on node1 (report1 is only banned from node2)
      on: node1
      run: |
        crm_resource --resource report2 --meta --delete-parameter priority
        crm_resource --resource report1 --ban --node node2
      redo: configuration
    - description: room for report1 on the licensed nodes (it is banned from both)
      on: node1
      run: for node in node1 node2; do crm_resource --resource report1 --ban --node $node; done
      redo: configuration
    - description: the capacity limit and a running report1
      on: node1
      run: |
        crm_attribute --name placement-strategy --delete
        crm_resource --resource report1 --meta --set-parameter target-role --parameter-value Stopped
        crm_resource --wait
      redo: configuration
takeaways:
  - A rule selects nodes by their attributes, so it still applies when you add or replace a node.
  - The ping agent only sets an attribute. Nothing moves unless a rule tests that attribute.
  - Utilization values are declared, not measured. Pacemaker ignores them until you set placement-strategy.
  - With a node health strategy, one attribute moves all resources off a node.
manPages: ["ocf_pacemaker_ping(7)", "crm_attribute(8)", "attrd_updater(8)", "crm_simulate(8)", "pacemaker-schedulerd(7)"]
