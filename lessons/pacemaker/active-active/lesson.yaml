# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: active-active
title: Work for both nodes (active-active)
minutes: 25
machines: 2
requires: [virtual-ip]
start:
  description: Putting a small wiki behind the virtual address, on node1, and nothing on node2
  steps:
    - on: nodes
      run: |
        set -e
        # Each listens only on its own address, so that one node can run both.
        unit() {
            mkdir -p /srv/$1
            echo "$3 $(hostname)." > /srv/$1/index.html
            cat > /etc/systemd/system/$1.service <<END
        [Unit]
        Description=The company's $1, a very small web server

        [Service]
        ExecStart=busybox httpd -f -p $2:80 -h /srv/$1
        END
        }
        unit wiki {{vip}} "This is the wiki, on"
        unit tickets {{vip2}} "These are the tickets, on"
        systemctl daemon-reload
    - on: node1
      run: |
        set -e
        resources=/run/halab-resources.xml
        # Stop them before deleting them: an orphan gets only 20 seconds to stop.
        for id in $(cibadmin --query --scope resources | xmllint --xpath "//primitive[not(.//nvpair[@value='{{vip}}'])]/@id" - 2> /dev/null | sed 's/.*="\(.*\)"/\1/'); do
            crm_resource --resource "$id" --meta --set-parameter target-role --parameter-value Stopped > /dev/null
        done
        crm_resource --wait --timeout 240
        cibadmin --replace --scope constraints --xml-text '<constraints/>'
        # The calculations in the lesson text assume this value.
        crm_attribute --type rsc_defaults --name resource-stickiness --update 100
        # Fix the placement, so that the lesson text can name the nodes.
        crm_standby --node node2 --update on
        cibadmin --query --scope resources > $resources
        python3 - $resources <<END
        import sys, xml.etree.ElementTree as tree
        file = tree.parse(sys.argv[1])
        resources = file.getroot()
        address = resources.find(".//nvpair[@value='{{vip}}']/../..")
        server = tree.fromstring("""
            <primitive id="wiki-server" class="systemd" type="wiki"><operations>
                <op id="wiki-server-monitor-10s" name="monitor" interval="10s" timeout="20s"/>
            </operations></primitive>""")
        wiki = tree.Element("group", {"id": "wiki"})
        wiki[:] = [address, server]
        resources[:] = [wiki]
        file.write(sys.argv[1])
        END
        cibadmin --replace --scope resources --xml-file $resources
        crm_resource --wait --timeout 240
        crm_standby --node node2 --delete
entry:
  - membership: { nodes: all, quorate: true }
  - online: { nodes: all, dc: true }
  - property: { name: stonith-enabled, is: false }
  - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" }, started: once, monitor: true }
tasks:
  - id: second
    title: Give the idle node a service of its own
    timeout: 120
    checks:
      - resource: &address { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip2}}" }, started: once, monitor: true }
      - resource: &tickets { agent: "systemd:tickets", started: once, on: one-node, monitor: true }
      - colocated: { resource: { agent: "systemd:tickets" }, with: &second { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip2}}" } } }
      - ordered: { first: *second, then: { agent: "systemd:tickets" } }
      - resource: &wiki { agent: "systemd:wiki", started: once, on: one-node, monitor: true }
      - command:
          description: Every machine reads the tickets from {{vip2}}
          on: all
          run: busybox wget -q -T 2 -O - http://{{vip2}}/
          matches: tickets
    hints:
      - halab has built the wiki as you would have. `sudo pcs resource config wiki` or `sudo crm configure show wiki` shows it. The tickets are its twin.
      - An address ({{vip2}}) and a program (systemd:tickets), in a group of their own. The program listens on that address alone, so which of the two comes first?
      - |
        With pcs:

        ```
        node1$ sudo pcs resource create --future vip2 ocf:heartbeat:IPaddr2 \
            ip={{vip2}} cidr_netmask={{prefix}} nic={{device}} \
            op monitor interval=10s timeout=20s group tickets
        node1$ sudo pcs resource create --future tickets-server systemd:tickets \
            op monitor interval=10s group tickets
        ```

        or with crmsh, in one commit:

        ```
        node1$ sudo crm configure
        crm(live/node1)configure# primitive vip2 ocf:heartbeat:IPaddr2 \
            params ip={{vip2}} cidr_netmask={{prefix}} nic={{device}} \
            op monitor interval=10s timeout=20s
        crm(live/node1)configure# primitive tickets-server systemd:tickets \
            op monitor interval=10s
        crm(live/node1)configure# group tickets vip2 tickets-server
        crm(live/node1)configure# commit
        crm(live/node1)configure# quit
        ```
    solution:
      pcs:
        - on: node1
          run: &away |
            # Remove any earlier attempt, starting with what refers to it.
            mine="@type='tickets' or .//nvpair[@value='{{vip2}}']"
            cibadmin --delete-all --force --xpath "//constraints/*"
            cibadmin --delete-all --force --xpath "//group[primitive[$mine]][not(.//nvpair[@value='{{vip}}'])]"
            cibadmin --delete-all --force --xpath "//primitive[$mine]"
            crm_resource --wait --timeout 240
        - on: node1
          run: |
            pcs resource create --future vip2 ocf:heartbeat:IPaddr2 \
                ip={{vip2}} cidr_netmask={{prefix}} nic={{device}} \
                op monitor interval=10s timeout=20s group tickets
            pcs resource create --future tickets-server systemd:tickets \
                op monitor interval=10s group tickets
      crmsh:
        - on: node1
          run: *away
        - on: node1
          run: |
            crm configure load update - <<EOF
            primitive vip2 ocf:heartbeat:IPaddr2 params ip={{vip2}} cidr_netmask={{prefix}} nic={{device}} op monitor interval=10s timeout=20s
            primitive tickets-server systemd:tickets op monitor interval=10s
            group tickets vip2 tickets-server
            EOF
    undo:
      - description: the monitor operation of the program
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@type='tickets']/operations/op[@name='monitor']"
        redo: configuration
      - description: the order of the group
        on: node1
        run: |
          crm_resource --resource tickets --meta --set-parameter ordered --parameter-value false > /dev/null
        redo: configuration
      - description: the group's common node
        on: node1
        run: |
          crm_resource --resource tickets --meta --set-parameter collocated --parameter-value false > /dev/null
        redo: configuration
      - description: the page
        on: nodes
        run: mv /srv/tickets/index.html /srv/tickets/kept
        redo: mv /srv/tickets/kept /srv/tickets/index.html

  - id: home
    title: Give each service a home
    timeout: 60
    checks:
      - command:
          description: The wiki is at home on node1, and the tickets are on node2
          on: node1
          run: |
            cib=$(cibadmin --query --scope configuration)
            # Prints the nodes that a location constraint prefers for the service or a part of it.
            home() {
                xmllint --xpath "//rsc_location[@rsc = //primitive[@type='$1' or .//nvpair[@value='$2']]/ancestor-or-self::*/@id]
                    [@score > 0 or @score = 'INFINITY' or @score = '+INFINITY']/@node" - <<< "$cib" 2> /dev/null |
                    sed 's/.*="\(.*\)"/\1/' | sort -u | xargs
            }
            wiki=$(home wiki {{vip}}) tickets=$(home tickets {{vip2}})
            echo "Points go to the wiki on ${wiki:-no node}, and to the tickets on ${tickets:-no node}."
          matches: the wiki on node1, and to the tickets on node2\.
      - resource: *wiki
      - resource: *tickets
    hints:
      - That each has a node now is chance. What gives a node points for a resource is a location constraint. You met it in the lesson on the virtual address.
      - Give points to the node that is the home, 50 for instance, and forbid the other one nothing. A node that is forbidden cannot help. Name the groups, so that each moves as a whole.
      - |
        With pcs:

        ```
        node1$ sudo pcs constraint location wiki prefers node1=50
        node1$ sudo pcs constraint location tickets prefers node2=50
        ```

        or with crmsh:

        ```
        node1$ sudo crm configure location wiki-home wiki 50: node1
        node1$ sudo crm configure location tickets-home tickets 50: node2
        ```
    solution:
      pcs:
        - on: node1
          run: &homeless |
            cibadmin --delete-all --force --xpath "//rsc_location"
        - on: node1
          run: |
            # Prints the id of the group of a service, or of its primitive if it has no group.
            id() { cibadmin --query | xmllint --xpath "string(//*[self::group or self::primitive][descendant-or-self::primitive[@type='$1']]/@id)" -; }
            pcs constraint location "$(id wiki)" prefers node1=50
            pcs constraint location "$(id tickets)" prefers node2=50
      crmsh:
        - on: node1
          run: *homeless
        - on: node1
          run: |
            # Prints the id of the group of a service, or of its primitive if it has no group.
            id() { cibadmin --query | xmllint --xpath "string(//*[self::group or self::primitive][descendant-or-self::primitive[@type='$1']]/@id)" -; }
            crm configure load update - <<EOF
            location wiki-home $(id wiki) 50: node1
            location tickets-home $(id tickets) 50: node2
            EOF
    undo:
      - description: the home of the wiki
        on: node1
        run: |
          cibadmin --delete-all --force --xpath "//rsc_location[@node='node1']"
        redo: configuration
      - description: the points for the tickets' home (node1 is forbidden in their place)
        on: node1
        run: |
          cibadmin --delete-all --force --xpath "//rsc_location[@node='node2']"
          cibadmin --create --scope constraints --xml-text '<rsc_location id="never" rsc="tickets" node="node1" score="-INFINITY"/>'
        redo: configuration

  - id: forbid
    title: Forbid the two to meet, and lose a node
    timeout: 120
    checks:
      - standby: { nodes: one }
      - resource: *wiki
      - managed: { agent: "systemd:tickets", is: true, role: Stopped }
      - command:
          description: Only the colocation keeps the tickets from the node that is left
          on: node1
          run: |
            plan=/run/halab-plan.xml
            cibadmin --query > $plan
            CIB_file=$plan cibadmin --delete-all --force --xpath "//rsc_colocation"
            then=$(crm_simulate --simulate --xml-file $plan 2>&1 | sed -n '/^Revised/,$ s/.*(systemd:tickets):[[:space:]]*//p')
            echo "Without a colocation they would be: ${then:-nowhere}"
          matches: "be: Started"
    hints:
      - A colocation can also keep two resources apart. Its score is then below 0, and the lowest that there is forbids.
      - The tickets must not be where the wiki is, with the score -INFINITY. Then send node2 to standby, which is as good as a dead node here, and see what becomes of them.
      - |
        With pcs:

        ```
        node1$ sudo pcs constraint colocation add tickets with wiki \
            score=-INFINITY
        node1$ sudo pcs node standby node2
        ```

        or with crmsh:

        ```
        node1$ sudo crm configure colocation apart -inf: tickets wiki
        node1$ sudo crm node standby node2
        ```
    solution:
      pcs:
        - on: node1
          run: &loose |
            cibadmin --delete-all --force --xpath "//rsc_colocation"
        - on: node1
          run: |
            id() { cibadmin --query | xmllint --xpath "string(//*[self::group or self::primitive][descendant-or-self::primitive[@type='$1']]/@id)" -; }
            pcs constraint colocation add "$(id tickets)" with "$(id wiki)" score=-INFINITY
            pcs node standby node2
      crmsh:
        - on: node1
          run: *loose
        - on: node1
          run: |
            id() { cibadmin --query | xmllint --xpath "string(//*[self::group or self::primitive][descendant-or-self::primitive[@type='$1']]/@id)" -; }
            crm configure colocation apart -inf: "$(id tickets)" "$(id wiki)"
            crm node standby node2
    undo:
      - description: the colocation (the tickets are turned off in its place)
        on: node1
        run: |
          crm_resource --resource tickets --meta --set-parameter target-role --parameter-value Stopped > /dev/null
          cibadmin --delete-all --force --xpath "//rsc_colocation"
        redo: configuration

  - id: rather
    title: Keep them apart as long as there are two nodes
    timeout: 120
    checks:
      - standby: { nodes: one }
      - resource: *wiki
      - resource: *tickets
      - command:
          description: As soon as both nodes are there, the two part
          on: node1
          run: |
            plan=/run/halab-plan.xml
            cibadmin --query > $plan
            CIB_file=$plan cibadmin --delete-all --force --xpath "//nvpair[@name='standby']"
            then=$(crm_simulate --simulate --xml-file $plan 2>&1 | sed -n '/^Revised/,$p')
            where() { sed -n "s/.*(systemd:$1):.*Started \(node[12]\).*/\1/p" <<< "$then"; }
            wiki=$(where wiki) tickets=$(where tickets)
            echo "With both nodes, the wiki would be on ${wiki:-none}, and the tickets on ${tickets:-none}."
            [ "$wiki" != "$tickets" ]
          matches: on node[12], and the tickets on node[12]
    hints:
      - The cluster keeps to -INFINITY whatever it costs. A finite score is a wish, which it lets go when a service would have no node at all.
      - Leave node2 in standby. The same colocation once more, with a finite score. It must be lower than what holds the tickets where they are, and that is 100 points of stickiness for each of the two in the group.
      - |
        With pcs:

        ```
        node1$ sudo pcs constraint colocation delete tickets wiki
        node1$ sudo pcs constraint colocation add tickets with wiki score=-1000
        ```

        or with crmsh:

        ```
        node1$ sudo crm configure delete apart
        node1$ sudo crm configure colocation apart -1000: tickets wiki
        ```
    solution:
      pcs:
        - on: node1
          run: *loose
        - on: node1
          run: |
            id() { cibadmin --query | xmllint --xpath "string(//*[self::group or self::primitive][descendant-or-self::primitive[@type='$1']]/@id)" -; }
            pcs constraint colocation add "$(id tickets)" with "$(id wiki)" score=-1000
      crmsh:
        - on: node1
          run: *loose
        - on: node1
          run: |
            id() { cibadmin --query | xmllint --xpath "string(//*[self::group or self::primitive][descendant-or-self::primitive[@type='$1']]/@id)" -; }
            crm configure colocation apart -1000: "$(id tickets)" "$(id wiki)"
    undo:
      - description: the colocation (the two would stay together)
        on: node1
        run: |
          cibadmin --delete-all --force --xpath "//rsc_colocation"
        redo: configuration
      - description: a score that outvotes the stickiness
        on: node1
        run: |
          id=$(cibadmin --query | xmllint --xpath "string(//rsc_colocation/@id)" -)
          cibadmin --modify --scope constraints --xml-text "<rsc_colocation id='$id' score='-100'/>"
        redo: configuration

  - id: return
    title: Bring the node back
    timeout: 120
    checks:
      - standby: { nodes: none }
      - online: { nodes: all, dc: true }
      - resource: *wiki
      - resource: *tickets
      - command: &apart
          description: Each node has one of the two addresses
          on: nodes
          run: |
            count=$(ip -brief address show dev {{device}} | grep -o -w -F -e {{vip}} -e {{vip2}} | wc -l)
            echo "This node has $count of the two."
          matches: has 1 of
      - no-leftovers: { agent: "systemd:tickets" }
    hints:
      - Now nothing needs to be moved by hand. Only the node has to be there.
      - pcs has unstandby beside standby. With crmsh the opposite of standby is online. Then the scores decide, and that takes a few seconds.
      - |
        With pcs:

        ```
        node1$ sudo pcs node unstandby --all
        ```

        With crmsh, on the node in standby; on both nodes it does no harm:

        ```text on=nodes
        $ sudo crm node online
        ```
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
  - id: power-cut
    title: Pull the plug on the node that has the tickets
    active: { agent: "systemd:tickets" }
    fault: { power-off: "{{active}}" }
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vip2}}/", from: storage, maxSeconds: 120, minSeconds: 0 }
    timeout: 120
    then:
      - resource: *wiki
      - resource: *tickets
      - command:
          description: One node carries both, and the wiki there has not been interrupted
          on: one-node
          run: |
            age() { ps -o etimes= -p "$(systemctl show --property MainPID --value "$1")" 2> /dev/null; }
            wiki=$(age wiki) && tickets=$(age tickets) || { echo "Not both run here."; exit 1; }
            echo "The wiki has run for $((wiki)) s, the tickets for $((tickets)) s."
            ((wiki > tickets + 10))
    after:
      - membership: { nodes: all, quorate: true }
      - online: { nodes: all, dc: true }
      - resource: *wiki
      - resource: *tickets
      - command: *apart
takeaways:
  - Active-active means that each node has work of its own, and is the spare for the other.
  - Two nodes that are each busy to more than half are no cluster. The failure of one takes the other along.
  - A location constraint gives a service a home. A colocation with a negative score keeps two services apart.
  - With -INFINITY the second service has no place when one node is left. A finite score asks for the same, and gives way.
  - Whether a service comes home by itself is a sum. Stickiness holds it where it is, and the home and the neighbour pull.
  - Each service has an address and data of its own. An ordinary file system is mounted on one node at a time.
manPages: ["crm_simulate(8)", "crm_mon(8)", "ocf_heartbeat_IPaddr2(7)", "pcs(8)", "crm(8)"]
