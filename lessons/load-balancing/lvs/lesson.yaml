# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: lvs
title: Load balancing in the kernel with LVS
minutes: 65
requires: [haproxy]
entry:
  - unit: { name: keepalived.service, active: true, on: nodes }
  - unit: { name: apache2.service, active: true, on: [web1, web2] }
tasks:
  - id: nat
    title: Balance connections with NAT
    syllabus: [lpic/lvs, lpic/backend-network]
    checks:
      - command:
          description: lb1 forwards {{vip2}}:80 to two real servers by NAT
          on: lb1
          run: "{{run check-virtual-service.sh}} Masq"
      - http: &forwarded
          description: Both real servers respond at {{vip2}}, and see the client's own address
          url: http://{{vip2}}/peer
          from: client
          contains: sees {{client_ip}}
          served-by: [web1, web2]
    hints:
      - lb1 needs the address, IP forwarding, and a virtual service with two real servers. `sudo ipvsadm -Ln` shows the table.
      - If requests time out, the replies probably bypass lb1. Run `ip route get {{client_ip}}` on web1 and web2.
    undo:
      - description: web2's route through the director
        on: web2
        run: ip route delete {{client_ip}}
        redo: ip route add {{client_ip}} via {{lb1_back_ip}}

  - id: direct-routing
    title: Change to direct routing, and solve the ARP problem
    syllabus: [lpic/lvs, lpic/backend-network]
    checks:
      - command:
          description: lb1 forwards {{vip2}}:80 to two real servers by direct routing
          on: lb1
          run: "{{run check-virtual-service.sh}} Route"
      - command: &real-servers
          description: The real servers have {{vip2}}, and keep it out of ARP
          on: [web1, web2]
          run: "{{run check-real-server.sh}}"
      - command:
          description: The real servers have saved the address and the ARP settings for the next boot
          on: [web1, web2]
          run: "{{run check-real-server-files.sh}}"
      - http: *forwarded
    hints:
      - On lb1, clear the table with `ipvsadm -C`. Add the real servers with their front addresses, and with `-g` in place of `-m`.
      - Each real server needs {{vip2}}/32 on `lo`, and the sysctls `arp_ignore` and `arp_announce` for `all` or {{device}}. Setting them for `lo` has no effect.
      - If requests time out, remove the route of the NAT task. If one server gets every request, the client has cached that server's MAC address.
    undo:
      - description: arp_ignore on web2
        on: web2
        run: sysctl -q net.ipv4.conf.all.arp_ignore=0
        redo: sysctl -q -p /etc/sysctl.d/60-lvs.conf
      - description: the file with the ARP settings on web2
        on: web2
        run: mv /etc/sysctl.d/60-lvs.conf{,.kept}
        redo: mv /etc/sysctl.d/60-lvs.conf{.kept,}
      - description: the file with the address on web1
        on: web1
        run: mv /etc/systemd/network/30-lo.network{,.kept}
        redo: mv /etc/systemd/network/30-lo.network{.kept,}

  - id: ldirectord
    title: Let ldirectord take a failed real server out of service
    syllabus: [lpic/ldirectord]
    timeout: 120
    checks:
      - command:
          description: ldirectord is running on lb1
          on: lb1
          run: pgrep --list-name --exact ldirectord || { echo "No ldirectord process exists."; exit 1; }
      - command:
          description: ldirectord requests /health from web2, and gets an error
          on: web2
          run: |
            tail -n 60 /var/log/apache2/access.log |
                awk '/libwww-perl/ { last = "Its last request for " $7 " got the status " $9 "." } END { print (last ? last : "No request from ldirectord.") }'
          matches: for /+health got the status [45]
      - http: { url: "http://{{vip2}}/peer", from: client, contains: "sees {{client_ip}}", served-by: [web1] }
    hints:
      - The lines below `virtual=` must be indented by at least four spaces. ldirectord logs to /var/log/ldirectord.log.
      - "`checktype=connect` only opens a connection, so it does not notice a missing page. Use `negotiate`, and leave the page missing on web2."
    undo:
      - description: ldirectord
        on: lb1
        run: systemctl stop ldirectord
        redo: systemctl start ldirectord

  - id: two-directors
    title: Run the virtual service on both directors with keepalived
    syllabus: [lpic/keepalived]
    timeout: 60
    checks:
      - unit: { name: ldirectord.service, active: false, enabled: false, on: nodes }
      - use: keepalived-enabled
      - vrrp: &directors { ip: "{{vip2}}", preempt: false, loaded: true }
      - address: &one-director { ip: "{{vip2}}", on: one-node }
      - command:
          description: "{{vip2}} has its own VRRP instance, which does not move when HAProxy fails"
          on: nodes
          run: "{{run check-lvs-instance.sh}}"
      - command: &tables
          description: Both directors forward {{vip2}}:80 to two real servers by direct routing
          on: nodes
          run: "{{run check-virtual-service.sh}} Route"
      - command: &health-checks
          description: keepalived on both directors requests /health from each real server
          on: nodes
          run: "{{run check-lvs-health-checks.sh}}"
      - http: *forwarded
    hints:
      - First restore /health on web2, stop ldirectord, and remove the address that you added to lb1 by hand.
      - The new instance needs its own `virtual_router_id`. keepalived reads lvs.conf only if keepalived.conf has an `include` line for it.
    undo:
      - description: the second real server on lb2
        on: lb2
        run: ipvsadm -e -t {{vip2}}:80 -r {{web2_ip}} -g -w 0
        redo: ipvsadm -e -t {{vip2}}:80 -r {{web2_ip}} -g -w 1
      - description: the address being on only one director
        on: nodes
        run: ip address add {{vip2}}/32 dev lo
        redo: ip address delete {{vip2}}/32 dev lo
      - description: a health check that goes to web2 itself
        on: lb2
        run: |
          sed -i.kept '/HTTP_GET/a connect_ip {{web1_ip}}' /etc/keepalived/lvs.conf
          systemctl reload keepalived && sleep 2
        redo: mv /etc/keepalived/lvs.conf{.kept,} && systemctl reload keepalived
      - description: an instance that does not track HAProxy
        on: lb2
        run: |
          sed -i.kept '/^vrrp_instance/a track_script {\nalive\n}' /etc/keepalived/lvs.conf
          systemctl reload keepalived
          until vrrp-status {{vip2}} | grep -q 'tracks: alive'; do sleep 1; done
        redo: mv /etc/keepalived/lvs.conf{.kept,} && systemctl reload keepalived

  - id: stale-state
    title: Expire the connections of a dead real server
    checks:
      - command: &expiry
          description: Both directors expire the connections of a removed real server
          on: nodes
          run: echo "expire_nodest_conn is $(sysctl -n net.ipv4.vs.expire_nodest_conn 2> /dev/null || echo missing)."
          matches: is 1\.
      - command:
          description: Both directors load ip_vs and set the sysctl at boot
          on: nodes
          run: |
            saved=$(/lib/systemd/systemd-sysctl --cat-config | tr -d ' \t' | tr / . |
                sed -nE 's/^-?net\.ipv4\.vs\.expire_nodest_conn=//p' | tail -n 1)
            [ "$saved" = 1 ] || { echo "The .conf files in /etc/sysctl.d do not set the sysctl to 1."; exit 1; }
            # The module of a scheduler, such as ip_vs_rr, loads ip_vs too.
            grep -qsE '^\s*ip[_-]vs([_-]\w+)?\s*$' {/etc,/usr/local/lib,/usr/lib}/modules-load.d/*.conf ||
                { echo "No .conf file in /etc/modules-load.d lists ip_vs."; exit 1; }
            echo "The module and the sysctl are saved."
    hints:
      - At boot, systemd loads the modules in /etc/modules-load.d, and then applies the files in /etc/sysctl.d.
      - List ip_vs in one file, and set the sysctl in another. `sudo sysctl -p FILE` applies the second file at once.
    undo:
      - description: the sysctl on lb2
        on: lb2
        run: sysctl -q net.ipv4.vs.expire_nodest_conn=0
        redo: sysctl -q -p /etc/sysctl.d/ipvs.conf
      - description: loading ip_vs at boot on lb2
        on: lb2
        run: mv /etc/modules-load.d/ipvs.conf{,.kept}
        redo: mv /etc/modules-load.d/ipvs.conf{.kept,}

  - id: synchronisation
    title: Copy the connection table to the backup
    timeout: 90
    checks:
      - command: &sync-daemons
          description: Both directors run a sync daemon
          on: nodes
          run: ipvsadm -L --daemon | grep -o '.* sync daemon' || { echo "No sync daemon is running."; exit 1; }
      - command:
          description: keepalived starts the sync daemons, and they use eth2
          on: nodes
          run: |
            grep -Rqs '^[^#!]*lvs_sync_daemon' /etc/keepalived ||
                { echo "No file in /etc/keepalived configures a sync daemon."; exit 1; }
            devices=$(ipvsadm -L --daemon | sed -nE 's/.*mcast=([^,)]+).*/\1/p' | sort -u | paste -sd ' ')
            echo "The sync daemons use ${devices:-no interface}."
          matches: use eth2\.
      - use: download-running
      - command:
          description: The backup knows the connection of the client's download
          on: one-node
          run: |
            [ -z "$(ip -brief address show to {{vip2}})" ] || { echo "This is the master."; exit; }
            ipvsadm -Lnc | awk '$3 == "ESTABLISHED" && $5 == "{{vip2}}:80" { count++ }
                END { print (count ? "It knows an" : "It knows no"), "established connection." }'
          matches: knows an
      - vrrp: *directors
      - command: *health-checks
      - command: *real-servers
      - command: *expiry
    hints:
      - The setting is `lvs_sync_daemon`, in `global_defs`. Both directors need the same interface and id.
      - Start the download from {{vip2}} after the sync daemons, and leave it running for the drill.
    undo:
      - description: the sync daemons on lb2
        on: lb2
        run: for role in master backup; do ipvsadm --stop-daemon $role; done
        redo: for role in master backup; do ipvsadm --start-daemon $role --mcast-interface eth2 --syncid 52; done
      - description: synchronisation over eth2 (the sync daemons use eth1)
        on: nodes
        run: |
          for role in master backup; do
              ipvsadm --stop-daemon $role
              ipvsadm --start-daemon $role --mcast-interface eth1 --syncid 52
          done
        redo: |
          for role in master backup; do
              ipvsadm --stop-daemon $role
              ipvsadm --start-daemon $role --mcast-interface eth2 --syncid 52
          done
drills:
  - id: power-cut
    title: Cut the power to the active director during a download
    question:
      text: What happens to the download?
      choices:
        - It ends with a reset
        - It continues
        - It stalls until the director is back
      answer: It continues
    active: { address: "{{vip2}}" }
    fault: { power-off: "{{active}}" }
    outage:
      command: busybox wget -q -T 2 -O /dev/null http://{{vip2}}/
      from: client
      minSeconds: 0
      maxSeconds: 40
    hold: 15
    then:
      - address: *one-director
      - use: download-running
    after:
      - vrrp: { ip: "{{vip2}}" }
      - command: *tables
      - http: *forwarded
coldStart:
  tasks: [two-directors, stale-state]
  checks:
    - command: *real-servers
    - command: *sync-daemons
    # The HTTP check opens the connections. After a boot, only the sync daemon can tell the backup.
    - command:
        description: Both directors know the client's recent connections
        on: nodes
        run: ipvsadm -Lnc | grep -m 1 -F ' {{vip2}}:80 ' || { echo "The connection table has no entry for {{vip2}}."; exit 1; }
    - use: balancers-elected
  active: { address: "{{vip2}}" }
  # HAProxy would answer too, but the page would then show the address of a balancer.
  client:
    command: busybox wget -q -T 3 -O - http://{{vip2}}/peer | grep -F 'sees {{client_ip}}'
    from: client
takeaways:
  - LVS forwards packets and never reads a request. The real servers see the client's address, and nothing retries a failed connection.
  - With NAT, the replies must return through the director. With direct routing, they bypass it.
  - With direct routing, each real server has the virtual IP address, but must keep it out of ARP.
  - IPVS has no health checks. ldirectord or keepalived runs them and edits the table.
  - With connection synchronisation, an open connection survives the loss of the director.
manPages: ["ipvsadm(8)", "ldirectord(8)", "keepalived.conf(5)", "systemd.network(5)"]
