# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: virtual-ip
title: A virtual address that moves by itself
minutes: 20
machines: 2
requires: [first-cluster]
entry:
  - membership: { nodes: all, quorate: true }
  - online: { nodes: all, dc: true }
  - property: { name: stonith-enabled, is: false }
  - hosts: { name: "{{vname}}", ip: "{{vip}}", on: all }
tasks:
  - id: vip
    title: Give the virtual address to the cluster
    timeout: 90
    checks:
      - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" }, started: once, monitor: true }
      - address: { ip: "{{vip}}", on: one-node, managed: true }
    hints:
      - What you did with `ip address add`, an agent does now. You tell the cluster which agent, and its parameters. One node is enough to type it on.
      - The agent is ocf:heartbeat:IPaddr2. It needs ip, and it is good to name cidr_netmask and nic as well. And do not forget the monitor operation.
      - |
        With pcs:

        ```
        node1$ sudo pcs resource create vip ocf:heartbeat:IPaddr2 \
            ip={{vip}} cidr_netmask={{prefix}} nic={{device}} \
            op monitor interval=10s timeout=20s
        ```

        or with crmsh:

        ```
        node1$ sudo crm configure primitive vip ocf:heartbeat:IPaddr2 \
            params ip={{vip}} cidr_netmask={{prefix}} nic={{device}} \
            op monitor interval=10s timeout=20s
        ```
    solution:
      pcs:
        - on: node1
          run: |
            # Remove any earlier resource for this address, whatever its name.
            # If it is running, it gets 20 seconds to stop, which is enough for an address.
            # (cibadmin edits the XML configuration, and --xpath selects the part to change.)
            cibadmin --delete-all --force \
                --xpath "//primitive[instance_attributes/nvpair[@value='{{vip}}']]"
            pcs resource create vip ocf:heartbeat:IPaddr2 \
                ip={{vip}} cidr_netmask={{prefix}} nic={{device}} \
                op monitor interval=10s timeout=20s
      crmsh:
        - on: node1
          run: |
            # Remove any earlier resource for this address, whatever its name.
            # If it is running, it gets 20 seconds to stop, which is enough for an address.
            # (cibadmin edits the XML configuration, and --xpath selects the part to change.)
            cibadmin --delete-all --force \
                --xpath "//primitive[instance_attributes/nvpair[@value='{{vip}}']]"
            crm configure primitive vip ocf:heartbeat:IPaddr2 \
                params ip={{vip}} cidr_netmask={{prefix}} nic={{device}} \
                op monitor interval=10s timeout=20s
    undo:
      - description: the monitor operation
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[instance_attributes/nvpair[@value='{{vip}}']]/operations/op[@name='monitor']"
        redo: configuration
      - description: the cluster's part in it (the address is added by hand)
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
    title: Send the active node to standby
    timeout: 60
    exercise: true
    checks:
      - standby: { nodes: one }
      - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" }, started: once, monitor: true }
      - address: { ip: "{{vip}}", on: one-node, managed: true }
    hints:
      - Which node has the address now? `sudo crm_mon -1` says so at the end of the line of your resource.
      - Both tools have a command for nodes, and standby is what it does. Name the node that has the address.
      - |
        Without a name, both tools mean the node on which you type. So type it on the
        node that has the address. With pcs:

        ```text on=active
        $ sudo pcs node standby
        ```

        or with crmsh, on the node that has the address:

        ```text on=active
        $ sudo crm node standby
        ```
    solution:
      pcs:
        - on: node1
          run: |
            node=$(crm_mon -1 | sed -n 's/.*IPaddr2.*Started \([^ ]*\).*/\1/p')
            pcs node standby "$node"
      crmsh:
        - on: node1
          run: |
            node=$(crm_mon -1 | sed -n 's/.*IPaddr2.*Started \([^ ]*\).*/\1/p')
            crm node standby "$node"
    undo:
      - description: the standby
        on: node1
        run: |
          for node in node1 node2; do
              if [ "$(crm_standby --node "$node" --query --quiet)" = on ]; then echo "$node" > /run/halab-kept; fi
              crm_standby --node "$node" --delete
          done
        redo: |
          crm_standby --node "$(cat /run/halab-kept)" --update on

  - id: stickiness
    title: Let resources stay where they are
    timeout: 30
    checks:
      - resource-default: { name: resource-stickiness, at-least: 1 }
    hints:
      - It is a default for all resources, not a setting of this one.
      - Its name is resource-stickiness. Any number above 0 will do here. pcs calls the place "resource defaults", crmsh "rsc_defaults".
      - |
        With pcs:

        ```
        node1$ sudo pcs resource defaults update resource-stickiness=100
        ```

        or with crmsh:

        ```
        node1$ sudo crm configure rsc_defaults resource-stickiness=100
        ```
    solution:
      pcs:
        - on: node1
          run: |
            pcs resource defaults update resource-stickiness=100
      crmsh:
        - on: node1
          run: |
            crm configure rsc_defaults resource-stickiness=100
    undo:
      - description: the default
        on: node1
        run: |
          crm_attribute --type rsc_defaults --name resource-stickiness --delete
        redo: configuration

  - id: return
    title: Bring the node back
    timeout: 60
    exercise: true
    checks:
      - standby: { nodes: none }
      - online: { nodes: all, dc: true }
      - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" }, started: once, monitor: true }
      - address: { ip: "{{vip}}", on: one-node, managed: true }
      - no-leftovers: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" } }
    hints:
      - Standby lasts until you end it, even over a reboot. Which node is it? `sudo crm_mon -1` shows it.
      - pcs has unstandby beside standby. With crmsh the opposite of standby is online.
      - |
        With pcs:

        ```
        node1$ sudo pcs node unstandby --all
        ```

        With crmsh, on the node in standby; on both nodes it does no harm:

        ```text on=nodes
        $ sudo crm node online
        ```

        If the check speaks of leftovers: `sudo crm_resource --clear --resource vip`
        for a constraint, `sudo crm_resource --cleanup --resource vip` for a failure.
    solution:
      pcs:
        - on: node1
          run: |
            pcs node unstandby --all
      crmsh:
        - on: node1
          run: |
            node=$(crm_mon -1 | sed -n 's/.*Node \([^ ]*\): standby.*/\1/p')
            crm node online "$node"
drills:
  - id: address-lost
    title: The address vanishes behind the cluster's back
    active: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" } }
    fault: { stop-resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" } } }
    outage: { ping: "{{vip}}", from: storage, maxSeconds: 60, minSeconds: 0 }
    timeout: 90
    then:
      - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" }, started: once, monitor: true }
      - address: { ip: "{{vip}}", on: one-node, managed: true }
    after:
      - online: { nodes: all, dc: true }
      - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" }, started: once, monitor: true }
      - address: { ip: "{{vip}}", on: one-node, managed: true }
  - id: power-cut
    title: Pull the plug on the active node
    compare: power cut, an address
    active: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" } }
    fault: { power-off: "{{active}}" }
    outage: { ping: "{{vip}}", from: storage, maxSeconds: 90, minSeconds: 0 }
    timeout: 90
    then:
      - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" }, started: once, on: one-node, monitor: true }
      - address: { ip: "{{vip}}", on: one-node, managed: true }
    after:
      - membership: { nodes: all, quorate: true }
      - online: { nodes: all, dc: true }
      - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" }, started: once, monitor: true }
      - address: { ip: "{{vip}}", on: one-node, managed: true }
takeaways:
  - A resource is anything that a cluster looks after. Its agent can start it, stop it, and tell whether it runs.
  - Without a monitor operation the cluster never looks again after the start.
  - Standby empties a node in good order. It is how you do maintenance.
  - Stickiness keeps a resource where it is, so that a node that comes back causes no second interruption.
  - A failed action stays on record until you clean it up. Find the cause first.
  - Most of a failover's time goes into waiting until the silence has lasted long enough and the rest agree on it. That is not proof that the other node is gone.
manPages: ["ocf_heartbeat_IPaddr2(7)", "crm_mon(8)", "crm_resource(8)", "crm_standby(8)", "crm_simulate(8)", "pcs(8)", "crm(8)"]
