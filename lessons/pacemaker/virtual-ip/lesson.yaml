# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: virtual-ip
title: Virtual IP failover
minutes: 25
machines: 2
requires: [first-cluster]
entry:
  - membership: { nodes: all, quorate: true }
  - online: { nodes: all, dc: true }
  - property: { name: stonith-enabled, is: false }
  - hosts: { name: "{{vname}}", ip: "{{vip}}", on: all }
tasks:
  - id: vip
    title: Create a resource for the virtual IP address
    syllabus: [cfs/active-passive, ex436/failover, lpic/resources, lpic/resource-classes]
    timeout: 90
    checks:
      - use: vip-running
      - use: vip-assigned
      - failover: {}
    hints:
      - A resource agent now does what you did with `ip address add`. Tell the cluster which agent to use and which parameters to pass to it. Run the command on one node only.
      - The agent is ocf:heartbeat:IPaddr2. It requires ip, and you should also set cidr_netmask and nic. Remember the monitor operation.
      - |
        To correct the resource, delete it, and then create it again.

        <!-- pcs -->
        `sudo pcs resource delete vip` deletes it.
        <!-- crmsh -->
        `sudo crm configure delete --force vip` deletes it.
        <!-- end -->
    undo:
      - description: the monitor operation
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[instance_attributes/nvpair[@value='{{vip}}']]/operations/op[@name='monitor']"
        redo: configuration
      - description: the cluster resource (the address is added by hand)
        on: node1
        run: |
          cibadmin --query --scope resources > /run/halab-kept.xml
          cibadmin --delete-all --force --xpath "//primitive[instance_attributes/nvpair[@value='{{vip}}']]"
          crm_resource --wait
          ip address add {{vip}}/{{prefix}} dev {{device}}
        redo: |
          ip address delete {{vip}}/{{prefix}} dev {{device}}
          cibadmin --replace --scope resources --xml-file /run/halab-kept.xml

  - id: standby
    title: Put the active node in standby
    syllabus: [cfs/active-passive, ex436/failover, lpic/node-health]
    timeout: 60
    exercise: true
    checks:
      - standby: { nodes: one }
      - use: vip-running
      - use: vip-assigned
      - command:
          description: The address has moved away from the node that was active
          # The history keeps a stop only until that node starts or probes the resource again.
          run: |
            node=$(cibadmin --query | xmllint --xpath \
                "string(//node_state[.//lrm_resource[@type='IPaddr2']/lrm_rsc_op[@operation='stop']]/@uname)" -)
            if [ -z "$node" ]; then
                echo 'No node has given up the address. Is the node in standby the one that was passive?'
                exit 1
            fi
            echo "$node has given up the address"
          on: node1
    hints:
      - Which node has the address now? `sudo crm_mon -1` shows the node at the end of the resource's line.
      - |
        <!-- pcs -->
        Give `pcs node standby` the name of the node that has the address. If the wrong node is in standby, first run `sudo pcs node unstandby --all`.
        <!-- crmsh -->
        Give `crm node standby` the name of the node that has the address. If the wrong node is in standby, first run `sudo crm node online` on it.
        <!-- end -->
    undo:
      - description: standby mode
        on: node1
        run: |
          for node in node1 node2; do
              if [ "$(crm_standby --node "$node" --query --quiet)" = on ]; then echo "$node" > /run/halab-kept; fi
              crm_standby --node "$node" --delete
          done
        redo: |
          crm_standby --node "$(cat /run/halab-kept)" --update on
      - description: the move (the node in standby has never had the address)
        on: node1
        run: |
          for node in node1 node2; do
              if [ "$(crm_standby --node "$node" --query --quiet)" = on ]; then
                  crm_resource --refresh --resource vip --node "$node"
              fi
          done
          crm_resource --wait
        redo: |
          for node in node1 node2; do
              if [ "$(crm_standby --node "$node" --query --quiet)" = on ]; then
                  crm_standby --node "$node" --delete
              else
                  crm_standby --node "$node" --update on
              fi
          done
          crm_resource --wait

  - id: stickiness
    title: Set a default resource stickiness
    timeout: 30
    wait: false
    checks:
      - resource-default: { name: resource-stickiness, at-least: 1 }
    hints:
      - Set a default for all resources, not an attribute of vip alone.
      - |
        <!-- pcs -->
        The meta attribute is resource-stickiness. Set it with `pcs resource defaults update`.
        <!-- crmsh -->
        The meta attribute is resource-stickiness. Set it with `crm configure rsc_defaults`.
        <!-- end -->
    undo:
      - description: the default stickiness
        on: node1
        run: |
          crm_attribute --type rsc_defaults --name resource-stickiness --delete
        redo: configuration

  - id: return
    title: Take the node out of standby
    timeout: 60
    exercise: true
    checks:
      - standby: { nodes: none }
      - online: { nodes: all, dc: true }
      - use: vip-running
      - use: vip-assigned
      - no-leftovers: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" } }
    hints:
      - Standby lasts until you end it, even across a reboot. `sudo crm_mon -1` shows which node is in standby.
      - |
        <!-- pcs -->
        The opposite of `standby` is `unstandby`.
        <!-- crmsh -->
        The opposite of `standby` is `online`.
        <!-- end -->
      - If the check reports leftovers, `sudo crm_resource --clear --resource vip` removes a constraint, and `sudo crm_resource --cleanup --resource vip` clears a failure.
    undo:
      - description: the end of standby
        on: node1
        run: crm_standby --node node2 --update on
        redo: crm_standby --node node2 --delete
      - description: the removal of a leftover constraint
        on: node1
        run: crm_resource --resource vip --ban --node node2
        redo: configuration
drills:
  - id: power-cut
    title: Cut the power to the active node
    question:
      text: The survivor has one of two votes. What does it do?
      choices: [It waits for its peer to return, It takes over the address, It waits for your command]
      answer: It takes over the address
    follows: vip
    compare: power cut, virtual IP
    active: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" } }
    fault: { power-off: "{{active}}" }
    outage: { ping: "{{vip}}", from: storage, maxSeconds: 90, minSeconds: 0 }
    timeout: 90
    then:
      - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" }, started: once, on: one-node, monitor: true }
      - use: vip-assigned
    after:
      - membership: { nodes: all, quorate: true }
      - online: { nodes: all, dc: true }
      - use: vip-running
      - use: vip-assigned
  - id: address-lost
    title: Remove the address without telling the cluster
    question:
      text: No node has failed. What happens to the address?
      choices: [The cluster brings it back on one node, The cluster adds it to both nodes, It stays down until you add it again]
      answer: The cluster brings it back on one node
    active: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" } }
    fault: { stop-resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" } } }
    outage: { ping: "{{vip}}", from: storage, maxSeconds: 60, minSeconds: 0 }
    timeout: 90
    then:
      - use: vip-running
      - use: vip-assigned
    after:
      - online: { nodes: all, dc: true }
      - use: vip-running
      - use: vip-assigned
coldStart:
  start: [{ on: nodes, run: systemctl start corosync pacemaker }]
  tasks: [vip, stickiness]
  client: { ping: "{{vip}}", from: storage }
challenge:
  title: Add an address that fails back
  timeout: 90
  setup:
    - on: node1
      run: crm_resource --cleanup
  checks:
    - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip2}}" }, started: once, on: node2, monitor-at-most: 5 }
    - address: { ip: "{{vip2}}", on: node2, managed: true }
    - command:
        description: "If {{vip2}} were on node1, the cluster would move it back to node2"
        run: "{{run simulate-failback.sh}} {{vip2}} node2 node1"
        on: node1
    - resource-default: { name: resource-stickiness, at-least: 1 }
    - use: vip-assigned
    - failover: {}
  hints:
    - Create the resource like the first one. Then work out the score of each node while the address is on node1.
    - A location constraint adds to the score of node2. It causes a failback only if it outweighs the stickiness.
  undo:
    - description: a preference that outweighs the stickiness
      on: node1
      run: crm_resource --resource vip2 --meta --set-parameter resource-stickiness --parameter-value 500
      redo: configuration
    - description: a second node for the address
      on: node1
      run: crm_resource --resource vip2 --ban --node node1
      redo: configuration
    - description: the short monitor interval
      on: node1
      run: "{{run set-operation.sh}} IPaddr2 monitor interval 10s"
      redo: configuration
    - description: the default stickiness
      on: node1
      run: crm_attribute --type rsc_defaults --name resource-stickiness --delete
      redo: configuration
    - description: the first address
      on: node1
      run: |
        crm_resource --resource vip --meta --set-parameter target-role --parameter-value Stopped
        crm_resource --wait
      redo: configuration
takeaways:
  - A resource agent starts, stops and monitors a resource. Without a recurring monitor operation, the cluster never checks the resource again.
  - A failover has to wait for failure detection. A switchover with standby does not, so use it for maintenance.
  - Stickiness prevents an automatic failback, so a returning node does not cause a second outage.
  - A failure stays on record until you clean it up. Find the cause first.
manPages: ["ocf_heartbeat_IPaddr2(7)", "crm_mon(8)", "crm_resource(8)", "crm_standby(8)", "crm_simulate(8)", "pcs(8)", "crm(8)"]
