# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: vrrp
title: A virtual IP address with keepalived and VRRP
minutes: 40
requires: []
entry: []
start:
  description: Setting up host names, web servers and the tools of this course
  steps:
    - on: all
      run: |
        grep -qw {{vname}} /etc/hosts || cat >> /etc/hosts <<'END'
        {{lb1_ip}} lb1
        {{lb2_ip}} lb2
        {{web1_ip}} web1
        {{web2_ip}} web2
        {{client_ip}} client
        {{vip}} {{vname}}
        END
    - on: [web1, web2]
      run: |
        echo ok > /var/www/html/health
        {{install peer.cgi}} /usr/lib/cgi-bin/peer
        {{install stream.cgi}} /usr/lib/cgi-bin/stream
        {{install site.conf}} /etc/apache2/conf-enabled/site.conf
        ln -sf ../mods-available/cgid.{conf,load} /etc/apache2/mods-enabled/
    - on: nodes
      run: |
        echo ok > /var/www/html/alive
        {{install vrrp-status}} /usr/local/sbin/vrrp-status
        {{install keepalived-log-filter.conf}} /etc/systemd/system/keepalived.service.d/halab.conf
    - on: [lb1, lb2, web1, web2]
      run: |
        hostname > /var/www/html/index.html
        systemctl enable --quiet --now apache2
        sync
tasks:
  - id: virtual-router
    title: Share a virtual IP address between lb1 and lb2
    syllabus: [lpic/vrrp, lpic/keepalived]
    timeout: 60
    checks:
      - use: keepalived-enabled
      - vrrp: { ip: "{{vip}}", master: lb1, preferred: lb1, loaded: true }
      - address: { ip: "{{vip}}", on: lb1 }
      - use: site-served
    hints:
      - Both nodes need a `vrrp_instance` in /etc/keepalived/keepalived.conf. `sudo keepalived --config-test` reports mistakes in the file.
      - If both nodes are masters, they do not accept each other's advertisements. Compare the interface, `virtual_router_id` and `advert_int`, and read `sudo journalctl -u keepalived`. After the repair, the client may still send to the wrong node for a minute. `sudo ip neighbour flush all` on client clears its ARP cache.
    undo:
      - description: keepalived being enabled at boot
        on: lb2
        run: systemctl disable --quiet --no-reload keepalived
        redo: systemctl enable --quiet --no-reload keepalived
      - description: matching advertisement intervals (lb2 is still waiting for a master)
        on: lb2
        run: |
          sed -i 's/advert_int 1$/advert_int 200/' /etc/keepalived/keepalived.conf
          systemctl restart keepalived
        redo: |
          sed -i 's/advert_int 200/advert_int 1/' /etc/keepalived/keepalived.conf
          systemctl restart keepalived
      - description: a file that matches the running configuration
        on: lb2
        run: sed -i.kept 's/router_id 51/router_id 52/' /etc/keepalived/keepalived.conf
        redo: mv /etc/keepalived/keepalived.conf{.kept,}
      - description: a file that keepalived would read at its next start
        on: lb2
        run: chmod 755 /etc/keepalived/keepalived.conf
        redo: chmod 644 /etc/keepalived/keepalived.conf
      - description: a backup that would accept packets for the address
        on: lb2
        run: |
          sed -i.kept '1i global_defs {\nvrrp_strict\n}' /etc/keepalived/keepalived.conf
          systemctl restart keepalived
          until vrrp-status | grep -q 'master priority: 150'; do sleep 1; done
        redo: &restore mv /etc/keepalived/keepalived.conf{.kept,} && systemctl reload keepalived

  - id: track-script
    title: Move the address when Apache fails
    syllabus: [lpic/keepalived]
    timeout: 60
    checks:
      - unit: { name: apache2.service, active: false, on: lb1 }
      - vrrp: { ip: "{{vip}}", master: lb2, tracks-service: true, service-failed-on: lb1, loaded: true }
      - address: { ip: "{{vip}}", on: lb2 }
      - use: site-served
    hints:
      - A `vrrp_script` block only defines a test. The instance must also list the test under `track_script`.
      - Reload keepalived on both nodes, and leave Apache stopped on lb1. `sudo vrrp-status` shows the result of the test.
    undo:
      - description: a track script that can fail
        on: lb2
        run: |
          sed -i.kept 's|script ".*"|script "/usr/bin/true"|' /etc/keepalived/keepalived.conf
          systemctl reload keepalived
          until vrrp-status | grep -q bin/true; do sleep 1; done
        redo: *restore

  - id: preemption
    title: Bring lb1 back without moving the address
    syllabus: [lpic/vrrp]
    timeout: 60
    checks:
      - unit: &apache { name: apache2.service, active: true, enabled: true, on: nodes }
      - vrrp: { ip: "{{vip}}", preempt: false, tracks-service: true, loaded: true }
      - address: { ip: "{{vip}}", on: lb2 }
    hints:
      - Add one keyword to the instance on both nodes, and reload keepalived before you start Apache.
      - The keyword is `nopreempt`. keepalived ignores it in an instance that has `state MASTER`.
      - If lb1 has already taken the address back, stop Apache there again. Start it once lb2 is the master and preemption is off.
    undo:
      - description: a track script that still works without preemption
        on: lb1
        run: |
          sed -i.kept '/rise 2/a weight -60' /etc/keepalived/keepalived.conf
          systemctl reload keepalived
          until vrrp-status | grep -q 'weight -60'; do sleep 1; done
        redo: *restore
      - description: the address staying on lb2
        on: nodes
        run: |
          [ "$(uname -n)" = lb2 ] || exit 0
          systemctl restart keepalived
          until vrrp-status | grep -q 'master priority: 150'; do sleep 1; done
        redo: |
          [ "$(uname -n)" = lb1 ] || exit 0
          systemctl restart keepalived
          until vrrp-status | grep -q 'master priority: 100'; do sleep 1; done

  - id: unicast
    title: Repair a split brain with unicast advertisements
    timeout: 60
    checks:
      - vrrp: &complete { ip: "{{vip}}", preempt: false, unicast: true, tracks-service: true, loaded: true }
      - address: { ip: "{{vip}}", on: one-node }
      - use: site-served
      - use: keepalived-enabled
      - unit: *apache
      - command:
          description: The filter for multicast is removed
          on: nodes
          run: |
            tables=$(nft list tables) || exit
            [[ $tables != *nomulticast* ]] || { echo "The table nomulticast still exists."; exit 1; }
            echo "There is no table nomulticast."
    hints:
      - "`sudo tcpdump -ni {{device}} vrrp` shows who sends advertisements, and to which address."
      - On each node, `unicast_peer` lists the other node, and `unicast_src_ip` is the node's own address.
    undo:
      - description: advertisements that reach the backup
        on: nodes
        run: |
          nft 'table ip undo { chain input { type filter hook input priority 0; ip protocol vrrp drop; }; }'
          until vrrp-status | grep -q MASTER; do sleep 1; done
        redo: nft delete table ip undo
      - description: the removal of the filter
        on: lb2
        run: nft add table ip nomulticast
        redo: nft delete table ip nomulticast
drills:
  - id: web-server-stops
    title: Stop Apache on the master
    question:
      text: Preemption is off. Can the backup still take over?
      choices:
        - No, the site stays down
        - Yes, the site comes back
      answer: Yes, the site comes back
    compare: web server stops, static site
    active: { address: "{{vip}}" }
    fault: { kind: stop-service, unit: apache2, on: "{{active}}" }
    outage: &outage
      command: busybox wget -q -T 2 -O /dev/null http://{{vip}}/
      from: client
      minSeconds: 0
      maxSeconds: 40
    then: &serving
      - address: { ip: "{{vip}}", on: one-node }
      - use: site-served
    after: &recovered
      - vrrp: { ip: "{{vip}}" }
      - address: { ip: "{{vip}}", on: one-node }
      - use: site-served
  - id: power-cut
    title: Cut the power to the master
    question:
      text: What does the backup do?
      choices:
        - It takes the address
        - It waits for your confirmation
      answer: It takes the address
    compare: power cut, static site
    active: { address: "{{vip}}" }
    fault: { power-off: "{{active}}" }
    outage: *outage
    then: *serving
    after: *recovered
  - id: partition
    title: Cut lb1 and lb2 off from each other
    question:
      text: Which node has the address?
      choices:
        - The old master
        - The old backup
        - Both
        - Neither
      answer: Both
    active: { address: "{{vip}}" }
    fault:
      description: Dropping all packets between lb1 and lb2
      on: lb2
      run: |
        nft -f - <<'END'
        table ip partition {
            chain input {
                type filter hook input priority 0
                ip saddr { {{lb1_ip}}, {{lb1_back_ip}} } drop
            }
            chain output {
                type filter hook output priority 0
                ip daddr { {{lb1_ip}}, {{lb1_back_ip}}, 224.0.0.18 } drop
            }
        }
        END
      undo: nft destroy table ip partition
    then:
      - use: address-duplicated
    after: *recovered
coldStart:
  tasks: [unicast]
  client: { command: "busybox wget -q -T 2 -O /dev/null http://{{vip}}/", from: client }
challenge:
  title: Give lb2 an address of its own
  timeout: 60
  checks:
    - vrrp: { ip: "{{vip2}}", master: lb2, preferred: lb2, preempt: true, unicast: true, tracks-service: true, loaded: true }
    - http: { url: "http://{{vip2}}/", from: client, contains: lb2 }
    - vrrp: *complete
  hints:
    - All addresses of an instance move together, so the new address needs its own instance.
    - Two instances on one network need different values of `virtual_router_id`. They can share a track script.
    - Copy the instance. Change its name, its ID and its address, swap the priorities, and leave out `nopreempt`.
takeaways:
  - A VRRP backup takes the address after it has missed about three advertisements.
  - VRRP watches the machine. A track script tells keepalived whether the service works.
  - Preemption causes a second failover when the preferred node returns. Without preemption, a track script must have no weight.
  - If advertisements are lost, both nodes become masters. Use VRRP only for services that can safely run twice.
manPages: ["keepalived(8)", "keepalived.conf(5)", "arping(8)"]
