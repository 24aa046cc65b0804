# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: choosing-a-design
title: Choosing a design
minutes: 45
requires: [haproxy]
entry:
  - hosts: { name: lb1, ip: "{{lb1_ip}}", on: nodes }
  - hosts: { name: lb2, ip: "{{lb2_ip}}", on: nodes }
start:
  description: Replacing keepalived and HAProxy with an empty Pacemaker cluster
  steps:
    - on: client
      run: systemctl stop requests 'download@*'
    - on: nodes
      run: |
        systemctl disable --quiet --no-reload --now keepalived haproxy
        {{install corosync.conf}} /etc/corosync/corosync.conf
        {{run pacemaker/delay-corosync-start.sh}}
        systemctl enable --quiet --now corosync pacemaker
        sync
    - on: lb1
      run: |
        until cibadmin --query 2> /dev/null | grep -q dc-uuid; do sleep 3; done
        crm configure load update - <<'END'
        primitive fence stonith:fence_virt \
            params serial_device=/dev/ttyS1 pcmk_host_map="lb1:halab_lb1;lb2:halab_lb2" \
            pcmk_delay_base="lb1:10s" op monitor interval=600s
        property stonith-enabled=true
        rsc_defaults resource-stickiness=100
        op_defaults timeout=100s
        END
tasks:
  - id: availability
    title: Calculate availability and an error budget
    syllabus: [lpic/goals]
    checks:
      - command:
          description: The five results in ~/availability.txt are correct
          on: client
          run: "{{run check-availability.sh}}"
    hints:
      - Calculate with fractions, such as 0.999, and convert to a percentage at the end. Write one line for each result, in the form `name = number`.
      - The pair is down for 0.004 × 0.004 of the time. The site needs both the pair and the database. A month of 30 days has 43,200 minutes.
    undo:
      - description: the web servers' share of the site's downtime
        on: client
        run: sed -i 's/^site.*/site = 99.9/' /home/vagrant/availability.txt
        redo: sed -i 's/^site.*/site = 99.8984/' /home/vagrant/availability.txt

  - id: pacemaker
    title: Run the same site under Pacemaker
    timeout: 120
    checks:
      - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" }, started: once }
      - resource: &apache { agent: "systemd:apache2", started: once, monitor-at-most: 10 }
      - colocated:
          resource: { agent: "systemd:apache2" }
          with: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" } }
      - address: &address { ip: "{{vip}}", on: one-node, managed: true }
      - unit: { name: keepalived.service, active: false, enabled: false, on: nodes }
      - fencing: { proven: false }
      - use: site-served
      - failover: {}
    hints:
      - You need two resources, with the agents ocf:heartbeat:IPaddr2 and systemd:apache2. Configure them on one node only.
      - Put both resources into a group, with the address first. Do not start or enable Apache with systemctl.
    undo:
      - description: fencing
        on: lb1
        run: crm_attribute --name stonith-enabled --update false
        redo: configuration
      - description: keepalived being disabled
        on: lb2
        run: systemctl enable --quiet --no-reload keepalived
        redo: systemctl disable --quiet --no-reload keepalived
      - description: a second node that may run the site
        on: lb1
        run: |
          idle=lb1; [ -z "$(ip -brief address show to {{vip}})" ] || idle=lb2
          crm_resource --ban --resource site --node $idle
        redo: configuration
      - description: a short enough monitor interval (it is 60 s)
        on: lb1
        run: "{{run pacemaker/set-operation.sh}} apache2 monitor interval 60s"
        redo: configuration

  - id: choose
    title: Choose a design for four services
    syllabus: [lpic/design]
    checks:
      - command:
          description: ~/designs.txt names the simplest design that meets each set of requirements
          on: client
          run: "{{run check-designs.sh}}"
    hints:
      - First ask whether two running copies could damage data. Then ask whether one machine can carry the load.
      - A proxy can read a URL, but all replies pass through it. With direct routing, neither is true.
    undo:
      - description: a design that protects the database from a split brain
        on: client
        run: sed -i '/^database/s/pacemaker/vrrp/' /home/vagrant/designs.txt
        redo: sed -i '/^database/s/vrrp/pacemaker/' /home/vagrant/designs.txt
drills:
  - id: web-server-stops
    title: Stop Apache on the active node
    question:
      text: What does Pacemaker do?
      choices:
        - It moves only the address
        - It waits for you
        - It starts Apache again
      answer: It starts Apache again
    compare: web server stops, static site
    active: { address: "{{vip}}" }
    fault: { kind: stop-service, unit: apache2, on: "{{active}}" }
    outage: &outage
      command: busybox wget -q -T 2 -O /dev/null http://{{vip}}/
      from: client
      minSeconds: 0
      maxSeconds: 120
    then: &serving
      - resource: *apache
      - address: *address
    repair:
      - on: lb1
        run: crm_resource --cleanup
    after: &recovered
      - online: { nodes: all, dc: true }
      - resource: *apache
      - use: site-served
  - id: power-cut
    title: Cut the power to the active node
    question:
      text: The node cannot confirm that Apache has stopped. What happens to the site?
      choices:
        - It comes back without your help
        - It stays down until you confirm
      answer: It comes back without your help
    compare: power cut, static site
    active: { address: "{{vip}}" }
    fault: { power-off: "{{active}}" }
    outage: *outage
    then: *serving
    after: *recovered
coldStart:
  tasks: [pacemaker]
  client: { command: "busybox wget -q -T 2 -O /dev/null http://{{vip}}/", from: client }
takeaways:
  - Availability is MTBF / (MTBF + MTTR). Failover improves it by shortening the repair time that the client sees.
  - A service is less available than the weakest part that it needs. Redundancy helps only against independent failures.
  - VRRP is fast because it assumes that a silent node is dead. Pacemaker is slower because it waits longer, fences the node, and then has to start the service.
  - Balance the services that can run twice. Use a cluster manager with fencing for those that must not.
manPages: ["crm_mon(8)", "corosync.conf(5)", "pacemaker-fenced(7)"]
