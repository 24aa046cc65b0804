# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: active-active
title: Active/active clusters
minutes: 25
machines: 2
requires: [virtual-ip]
start:
  description: Setting up a small wiki behind the virtual IP address on node1, and leaving node2 idle
  steps:
    - on: nodes
      run: |
        mkdir -p /srv/wiki /srv/tickets
        echo "This is the wiki, on $(hostname)." > /srv/wiki/index.html
        echo "These are the tickets, on $(hostname)." > /srv/tickets/index.html
        {{install wiki.service}} /etc/systemd/system/wiki.service
        {{install tickets.service}} /etc/systemd/system/tickets.service
        systemctl daemon-reload
    - on: node1
      run: "{{run create-wiki-group.sh}}"
entry:
  - membership: { nodes: all, quorate: true }
  - online: { nodes: all, dc: true }
  - property: { name: stonith-enabled, is: false }
  - use: vip-running
tasks:
  - id: second
    title: Add a second service for the idle node
    syllabus: [lpic/architectures, lpic/resource-classes]
    timeout: 120
    checks:
      - { use: vip-running, with: { ip: "{{vip2}}" } }
      - resource: &tickets { agent: "systemd:tickets", started: once, on: one-node, monitor: true }
      - colocated: { resource: { agent: "systemd:tickets" }, with: &second { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip2}}" } } }
      - ordered: { first: *second, then: { agent: "systemd:tickets" } }
      - resource: &wiki { agent: "systemd:wiki", started: once, on: one-node, monitor: true }
      - http: { url: "http://{{vip2}}/", from: all, contains: tickets }
    hints:
      - |
        Use the wiki as a model for the tickets group.

        <!-- pcs -->
        `sudo pcs resource config wiki` shows its configuration.
        <!-- crmsh -->
        `sudo crm configure show wiki vip wiki-server` shows its configuration.
        <!-- end -->
      - Put an address ({{vip2}}) and a web server (systemd:tickets) in a new group. The server binds to that address, so which of the two must start first?
      - If the server started before its address and failed, finish the group and run `sudo crm_resource --cleanup`.
    undo:
      - description: the web server's monitor operation
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@type='tickets']/operations/op[@name='monitor']"
        redo: configuration
      - description: the ordering within the group
        on: node1
        run: |
          crm_resource --resource tickets --meta --set-parameter ordered --parameter-value false > /dev/null
        redo: configuration
      - description: the colocation within the group
        on: node1
        run: |
          crm_resource --resource tickets --meta --set-parameter collocated --parameter-value false > /dev/null
        redo: configuration
      - description: the page
        on: nodes
        run: mv /srv/tickets/index.html /srv/tickets/kept
        redo: mv /srv/tickets/kept /srv/tickets/index.html

  - id: home
    title: Set a preferred node for each service
    syllabus: [ex436/preferred-node, lpic/constraints]
    timeout: 60
    checks:
      - command:
          description: The wiki prefers node1, and the tickets group prefers node2
          on: node1
          run: "{{run describe-preferred-nodes.sh}}"
          matches: the wiki on node1, and the ticket system on node2\.
      - resource: *wiki
      - resource: *tickets
      - failover: { skip: [fencing, standby, reboot, client] }
    hints:
      - Nothing ties the services to their current nodes yet. A location constraint gives a resource a score on a node.
      - Give the preferred node a positive score, such as 50. Do not ban the other node, or the service cannot fail over to it. Apply the constraints to the groups, so that each moves as a unit.
      - |
        <!-- pcs -->
        For the wiki, run `sudo pcs constraint location wiki prefers node1=50`.
        <!-- crmsh -->
        For the wiki, run `sudo crm configure location wiki-home wiki 50: node1`.
        <!-- end -->
    undo:
      - description: the wiki's location constraint
        on: node1
        run: |
          cibadmin --delete-all --force --xpath "//rsc_location[@node='node1']"
        # A rule is another way to state the preference.
        redo: "crm configure location wiki-home wiki rule 50: '#uname' eq node1"
      - description: the tickets group's preference for node2 (a ban from node1 replaces it)
        on: node1
        run: |
          cibadmin --delete-all --force --xpath "//rsc_location[@node='node2']"
          cibadmin --create --scope constraints --xml-text '<rsc_location id="never" rsc="tickets" node="node1" score="-INFINITY"/>'
        redo: configuration
      - description: a second node for the tickets group (it prefers node2, and is also banned from node1)
        on: node1
        run: |
          cibadmin --create --scope constraints --xml-text '<rsc_location id="never" rsc="tickets" node="node1" score="-INFINITY"/>'
          crm_resource --wait --timeout 240
        redo: configuration

  - id: forbid
    title: Add a mandatory anti-colocation and lose a node
    syllabus: [ex436/constraints]
    timeout: 120
    checks:
      - standby: { nodes: one }
      # The learner predicts the result, so no description or failure message may state it.
      - command:
          description: The cluster has reacted to the standby and to a mandatory anti-colocation
          on: node1
          run: |
            status=$(crm_mon --one-shot --inactive --output-as=xml) || { echo "crm_mon cannot read the cluster status."; exit 1; }
            locate() { xmllint --xpath "string(//resource[@resource_agent='systemd:$1']/node/@name)" - <<< "$status"; }
            wiki=$(locate wiki) tickets=$(locate tickets)
            [ -n "$wiki" ] || { echo "The wiki is not running. Check that the constraint names the tickets group first."; exit 1; }
            [ "$tickets" != "$wiki" ] || { echo "Both services run on $wiki, which a mandatory anti-colocation does not allow."; exit 1; }
            [ -z "$tickets" ] || { echo "Both nodes are still in use."; exit 1; }
            echo "The services do not share a node."
      - placement:
          description: You have neither disabled nor banned the tickets group
          resource: { agent: "systemd:tickets" }
          if-without: colocation
          runs-on: nodes
    hints:
      - A colocation with a negative score keeps two resources apart. The lowest possible score makes this mandatory.
      - Colocate tickets with wiki, with a score of -INFINITY. Then put node2 in standby to simulate a failure, and see what happens to the tickets group.
    undo:
      - description: the anti-colocation (the tickets group is disabled instead)
        on: node1
        run: |
          crm_resource --resource tickets --meta --set-parameter target-role --parameter-value Stopped > /dev/null
          cibadmin --delete-all --force --xpath "//rsc_colocation"
        redo: configuration
      - description: the score -INFINITY (the anti-colocation is advisory)
        on: node1
        run: |
          id=$(cibadmin --query | xmllint --xpath "string(//rsc_colocation/@id)" -)
          cibadmin --modify --scope constraints --xml-text "<rsc_colocation id='$id' score='-1000'/>"
          crm_resource --wait --timeout 240
        redo: configuration

  - id: rather
    title: Make the anti-colocation advisory
    timeout: 120
    checks:
      - standby: { nodes: one }
      - resource: *wiki
      - resource: *tickets
      - command:
          description: An anti-colocation has a finite score
          on: node1
          run: |
            # A resource set can have its own score. Pacemaker treats -1000000 as -INFINITY.
            count=$(cibadmin --query | xmllint --xpath \
                "count(//rsc_colocation/descendant-or-self::*[@score < 0 and @score > -1000000])" -) || exit
            [ "$count" != 0 ] || { echo "No colocation constraint has a finite negative score."; exit 1; }
            echo "A colocation constraint has a finite negative score."
      - placement:
          description: The services would separate as soon as both nodes are available
          resource: { agent: "systemd:tickets" }
          if-attributes: [{ name: standby, value: null, on: nodes }]
          apart-from: { agent: "systemd:wiki" }
    hints:
      - Pacemaker obeys -INFINITY at any cost. A colocation with a finite score is advisory, so Pacemaker drops it if the service would have no node left. Location constraints have no such exception.
      - Leave node2 in standby, and create the same colocation again with a finite negative score. The score must outweigh the group's stickiness, which is 100 for each of its two members.
      - |
        Any score below -150 works.

        <!-- pcs -->
        Delete the old constraint first, with `pcs constraint colocation delete`.
        <!-- crmsh -->
        Delete the old constraint first, with `crm configure delete`.
        <!-- end -->
    undo:
      - description: the anti-colocation (the services would stay together)
        on: node1
        run: |
          cibadmin --delete-all --force --xpath "//rsc_colocation"
        redo: configuration
      - description: a score that outweighs the stickiness
        on: node1
        run: |
          id=$(cibadmin --query | xmllint --xpath "string(//rsc_colocation/@id)" -)
          cibadmin --modify --scope constraints --xml-text "<rsc_colocation id='$id' score='-100'/>"
        redo: configuration
      - description: the advisory anti-colocation (a strong preference separates the services instead)
        on: node1
        run: |
          cibadmin --delete-all --force --xpath "//rsc_colocation"
          cibadmin --create --scope constraints --xml-text '<rsc_location id="strong" rsc="tickets" node="node2" score="300"/>'
        redo: configuration

  - id: return
    title: Take the node out of standby
    timeout: 120
    checks:
      - standby: { nodes: none }
      - online: { nodes: all, dc: true }
      - resource: *wiki
      - resource: *tickets
      - placement: &apart
          description: Each node runs one of the two services
          resource: { agent: "systemd:tickets" }
          apart-from: { agent: "systemd:wiki" }
      - no-leftovers: { agent: "systemd:tickets" }
      - failover: {}
    hints:
      - You do not need to move anything by hand. Just make the node available again.
      - |
        Pacemaker places the services by their scores, which takes a few seconds.

        <!-- pcs -->
        The opposite of `pcs node standby` is `pcs node unstandby`.
        <!-- crmsh -->
        The opposite of `crm node standby` is `crm node online`.
        <!-- end -->
drills:
  - id: power-cut
    title: Cut the power to the node that runs the tickets group
    question:
      text: What happens to the wiki when the other service loses its node?
      choices:
        - It stops, to make room for the tickets group
        - It restarts together with the tickets group
        - It keeps running next to the tickets group
      answer: It keeps running next to the tickets group
    active: { agent: "systemd:tickets" }
    fault: { power-off: "{{active}}" }
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vip2}}/", from: storage, maxSeconds: 120, minSeconds: 0 }
    timeout: 120
    then:
      - resource: *wiki
      - resource: *tickets
      - command:
          description: One node runs both services, and the wiki was not interrupted
          on: one-node
          run: |
            age() { ps -o etimes= -p "$(systemctl show --property MainPID --value "$1")" 2> /dev/null; }
            wiki=$(age wiki) && tickets=$(age tickets) || { echo "The two services are not both running here."; exit 1; }
            echo "The wiki has run for $((wiki)) s, the tickets for $((tickets)) s."
            ((wiki > tickets + 10))
    after:
      - membership: { nodes: all, quorate: true }
      - online: { nodes: all, dc: true }
      - resource: *wiki
      - resource: *tickets
      - placement: *apart
coldStart:
  start: [{ on: nodes, run: systemctl start corosync pacemaker }]
  tasks: [second, return]
  client: { command: "curl -fsS --max-time 2 --fail-early http://{{vip}}/ http://{{vip2}}/", from: storage }
takeaways:
  - In an active/active cluster, each node runs its own service. Either node must be able to carry both.
  - With an anti-colocation of -INFINITY, one service stops when only one node is left. A finite score lets them share that node.
  - A service fails back if its location preference and the anti-colocation outweigh its stickiness.
  - Each service needs its own address and its own storage.
manPages: ["crm_simulate(8)", "crm_mon(8)", "ocf_heartbeat_IPaddr2(7)", "pcs(8)", "crm(8)"]
