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
          run: ipvsadm --save -n | grep -F ' {{vip2}}:80 ' || echo "There is no virtual service for {{vip2}}:80."
          matches: '-m -w [1-9].*\n.* -m -w [1-9]'
      - command: &forwarded
          description: Both real servers respond at {{vip2}}, and see the client's own address
          on: client
          run: |
            curl -fsS --fail-early -m 3 -H 'Connection: close' 'http://{{vip2}}/peer?[1-4]' 2>&1 | sort -u | paste -sd ' '
          matches: '^web1 sees {{client_ip}} web2 sees {{client_ip}}$'
    hints:
      - lb1 needs the address, IP forwarding, and a virtual service with two real servers. `sudo ipvsadm -Ln` shows the table.
      - If requests time out, the replies probably bypass lb1. Run `ip route get {{client_ip}}` on web1 and web2.
      - |
        ```
        lb1$ sudo ip address add {{vip2}}/{{prefix}} dev {{device}}
        lb1$ sudo sysctl net.ipv4.ip_forward=1
        lb1$ sudo ipvsadm -A -t {{vip2}}:80 -s rr
        lb1$ sudo ipvsadm -a -t {{vip2}}:80 -r {{web1_back_ip}} -m
        lb1$ sudo ipvsadm -a -t {{vip2}}:80 -r {{web2_back_ip}} -m
        ```

        ```
        web1$ sudo ip route add {{client_ip}} via {{lb1_back_ip}}
        web2$ sudo ip route add {{client_ip}} via {{lb1_back_ip}}
        ```
    solution:
      common:
        - on: lb1
          run: |
            ip address replace {{vip2}}/{{prefix}} dev {{device}}
            sysctl -q net.ipv4.ip_forward=1
            ipvsadm -C
            ipvsadm -A -t {{vip2}}:80 -s rr
            ipvsadm -a -t {{vip2}}:80 -r {{web1_back_ip}} -m
            ipvsadm -a -t {{vip2}}:80 -r {{web2_back_ip}} -m
        - on: [web1, web2]
          run: &route ip route replace {{client_ip}} via {{lb1_back_ip}}
    undo:
      - description: web2's route through the director
        on: web2
        run: ip route delete {{client_ip}}
        redo: *route

  - id: direct-routing
    title: Change to direct routing, and solve the ARP problem
    syllabus: [lpic/lvs, lpic/backend-network]
    checks:
      - command:
          description: lb1 forwards {{vip2}}:80 to two real servers by direct routing
          on: lb1
          run: ipvsadm --save -n | grep -F ' {{vip2}}:80 ' || echo "There is no virtual service for {{vip2}}:80."
          matches: '-g -w [1-9].*\n.* -g -w [1-9]'
      - command:
          description: The real servers have {{vip2}} on a local interface, also after a reboot
          on: [web1, web2]
          run: |
            read -r device _ < <(ip -brief address show to {{vip2}})
            case $device in
                '') echo "No interface has the address."; exit 1 ;;
                eth*) echo "The address is on $device, where the server answers ARP requests for it."; exit 1 ;;
            esac
            grep -rlsE '^[^#;]*{{vip2}}\b' /etc/systemd/{network,system} /etc/rc.local | grep . ||
                { echo "No network file or unit in /etc/systemd adds the address."; exit 1; }
      - command:
          description: The real servers keep {{vip2}} out of ARP, also after a reboot
          on: [web1, web2]
          run: |
            # The kernel uses the higher of the values for "all" and for the interface.
            summarise() {
                awk -F '[ \t]*=[ \t]*' -v label="$1" '
                    function effective(name, own) {
                        own = ("{{device}}", name) in value ? value["{{device}}", name] : value["default", name]
                        return name "=" (own > value["all", name] ? own : value["all", name] + 0)
                    }
                    /^[ \t-]*net.ipv4.conf/ { sub(/\*/, "all", $1); split($1, key, "[./]"); value[key[4], key[5]] = $2 + 0 }
                    END { print label, effective("arp_ignore"), effective("arp_announce") }'
            }
            sysctl net.ipv4.conf.{all,{{device}}}.arp_{ignore,announce} | summarise now:
            /usr/lib/systemd/systemd-sysctl --cat-config | summarise 'at boot:'
          matches: '^now: arp_ignore=[12] arp_announce=2\nat boot: arp_ignore=[12] arp_announce=2$'
      - command: *forwarded
    hints:
      - Each real server needs {{vip2}}/32 on `lo`, and the sysctls `arp_ignore` and `arp_announce` for `all` or {{device}}. Setting them for `lo` has no effect.
      - If requests time out, remove the route of the NAT task. If one server gets every request, the client has cached that server's MAC address.
      - |
        ```
        lb1$ sudo sysctl net.ipv4.ip_forward=0
        lb1$ sudo ipvsadm -C
        lb1$ sudo ipvsadm -A -t {{vip2}}:80 -s rr
        lb1$ sudo ipvsadm -a -t {{vip2}}:80 -r {{web1_ip}} -g
        lb1$ sudo ipvsadm -a -t {{vip2}}:80 -r {{web2_ip}} -g
        web1$ sudo ip route delete {{client_ip}}
        web2$ sudo ip route delete {{client_ip}}
        ```

        ```
        web1$ sudo nano /etc/systemd/network/30-lo.network
        web2$ sudo nano /etc/systemd/network/30-lo.network
        ```

        ```
        [Match]
        Name=lo

        [Network]
        Address={{vip2}}/32
        KeepConfiguration=static
        ```

        ```
        web1$ sudo networkctl reload
        web2$ sudo networkctl reload
        ```

        ```
        web1$ sudo nano /etc/sysctl.d/60-lvs.conf
        web2$ sudo nano /etc/sysctl.d/60-lvs.conf
        ```

        ```
        net.ipv4.conf.all.arp_ignore = 1
        net.ipv4.conf.all.arp_announce = 2
        ```

        ```
        web1$ sudo sysctl -p /etc/sysctl.d/60-lvs.conf
        web2$ sudo sysctl -p /etc/sysctl.d/60-lvs.conf
        client$ sudo ip neighbour flush to {{vip2}}
        client$ sudo arping -b -w 2 -I {{device}} {{vip2}}
        ```
    solution:
      common:
        - on: [web1, web2]
          run: |
            ip route flush {{client_ip}}/32
            cat > /etc/sysctl.d/60-lvs.conf <<'END'
            net.ipv4.conf.all.arp_ignore = 1
            net.ipv4.conf.all.arp_announce = 2
            END
            sysctl -q -p /etc/sysctl.d/60-lvs.conf
            cat > /etc/systemd/network/30-lo.network <<'END'
            [Match]
            Name=lo

            [Network]
            Address={{vip2}}/32
            KeepConfiguration=static
            END
            networkctl reload
        - on: lb1
          run: |
            sysctl -q net.ipv4.ip_forward=0
            ipvsadm -C
            ipvsadm -A -t {{vip2}}:80 -s rr
            ipvsadm -a -t {{vip2}}:80 -r {{web1_ip}} -g
            ipvsadm -a -t {{vip2}}:80 -r {{web2_ip}} -g
        - on: client
          run: ip neighbour flush to {{vip2}}
    undo:
      - description: ARP settings for the right interface at boot
        on: web2
        run: sed -i 's/\.all\./.lo./' /etc/sysctl.d/60-lvs.conf
        redo: sed -i 's/\.lo\./.all./' /etc/sysctl.d/60-lvs.conf
      - description: the address on web1 at boot
        on: web1
        run: mv /etc/systemd/network/30-lo.network /root/
        redo: mv /root/30-lo.network /etc/systemd/network/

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
                awk '/libwww-perl/ { last = $7 " " $9 } END { print (last ? last : "No request from ldirectord.") }'
          matches: ^/+health [45]
      - command:
          description: All new connections to {{vip2}} go to web1
          on: client
          run: |
            curl -fsS --fail-early -m 3 -H 'Connection: close' 'http://{{vip2}}/peer?[1-4]' 2>&1 | sort -u | paste -sd ' '
          matches: ^web1 sees {{client_ip}}$
    hints:
      - The lines below `virtual=` must be indented by at least four spaces. ldirectord logs to /var/log/ldirectord.log.
      - "`checktype=connect` only opens a connection, so it does not notice a missing page. Use `negotiate`, and leave the page missing on web2."
      - |
        ```
        lb1$ sudo nano /etc/ha.d/ldirectord.cf
        ```

        ```
        checkinterval=2
        negotiatetimeout=5
        quiescent=yes

        virtual={{vip2}}:80
            real={{web1_ip}}:80 gate
            real={{web2_ip}}:80 gate
            protocol=tcp
            scheduler=rr
            service=http
            checktype=negotiate
            request="health"
            receive="ok"
        ```

        ```
        lb1$ sudo ipvsadm -C
        lb1$ sudo systemctl start ldirectord
        web2$ sudo rm /var/www/html/health
        ```
    solution:
      common:
        - on: lb1
          run: |
            cat > /etc/ha.d/ldirectord.cf <<'END'
            checkinterval=2
            negotiatetimeout=5
            quiescent=yes

            virtual={{vip2}}:80
                real={{web1_ip}}:80 gate
                real={{web2_ip}}:80 gate
                protocol=tcp
                scheduler=rr
                service=http
                checktype=negotiate
                request="health"
                receive="ok"
            END
            ipvsadm -C
            systemctl restart ldirectord
        - on: web2
          run: rm -f /var/www/html/health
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
      - unit: { name: keepalived.service, active: true, enabled: true, on: nodes }
      - command: &lvs-master
          description: One director is the master for {{vip2}}
          on: one-node
          run: vrrp-status {{vip2}}
          matches: "^state: MASTER"
      - command: &lvs-backup
          description: One director is the backup, and does not have {{vip2}}
          on: one-node
          run: vrrp-status {{vip2}} && ! ip -brief address show to {{vip2}} | grep .
          matches: '^state: BACKUP\n.*\nmaster priority: [1-9]'
      - command: &tables
          description: Both directors forward to two real servers by direct routing
          on: nodes
          run: ipvsadm --save -n | grep -F ' {{vip2}}:80 ' || echo "There is no virtual service for {{vip2}}:80."
          matches: '-g -w [1-9].*\n.* -g -w [1-9]'
      - command:
          description: keepalived on both directors requests /health from each real server
          on: [web1, web2]
          run: |
            awk '$7 ~ /^\/health/ && /KeepAliveClient/ { seen[$1] = 1 }
                END {
                    print "lb1:", (seen["{{lb1_back_ip}}"] || seen["{{lb1_ip}}"] ? "yes" : "no")
                    print "lb2:", (seen["{{lb2_back_ip}}"] || seen["{{lb2_ip}}"] ? "yes" : "no")
                }' <(tail -n 100 /var/log/apache2/access.log)
          matches: '^lb1: yes\nlb2: yes$'
      # The access logs may still hold the requests of an earlier configuration.
      - command:
          description: The configuration checks /health on each real server itself
          on: nodes
          run: |
            find /etc/keepalived -name '*.conf' -exec sed 's/[#!].*//' {} + | awk -v RS='[ \t\n{}"]+' '
                function host(address) { sub(/.*\./, "", address); return address }
                keyword == "real_server" { server = $0; target[server] = server }
                keyword == "connect_ip" { target[server] = $0 }
                keyword == "path" && /^\/health/ { hasPath[server] = 1 }
                { keyword = $0 }
                END {
                    if (!server) { print "There is no real_server block."; exit 1 }
                    for (server in target) {
                        if (!hasPath[server]) { print server, "has no check of /health."; exit 1 }
                        if (host(target[server]) != host(server)) { print "The check of", server, "goes to", target[server] "."; exit 1 }
                    }
                    print "Each real server has its own check."
                }'
      - command: *forwarded
      - command: &keepalived-loaded
          description: keepalived has loaded its current configuration
          on: nodes
          run: /usr/local/lib/halab/check-loaded keepalived
    hints:
      - First restore /health on web2, stop ldirectord, and remove the address that you added to lb1 by hand.
      - The new instance needs its own `virtual_router_id`. keepalived reads lvs.conf only if keepalived.conf has an `include` line for it.
      - |
        ```
        web2$ echo ok | sudo tee /var/www/html/health
        lb1$ sudo systemctl stop ldirectord
        lb1$ sudo ip address delete {{vip2}}/{{prefix}} dev {{device}}
        ```

        On both nodes:

        ```text on=nodes
        $ sudo nano /etc/keepalived/lvs.conf
        ```

        ```
        vrrp_instance lvs {
            interface {{device}}
            virtual_router_id 52
            state BACKUP
            nopreempt
            @lb1 priority 150
            @lb2 priority 100
            virtual_ipaddress {
                {{vip2}}/{{prefix}}
            }
        }
        virtual_server {{vip2}} 80 {
            protocol TCP
            lvs_sched rr
            lvs_method DR
            delay_loop 3
            real_server {{web1_ip}} 80 {
                HTTP_GET {
                    url {
                        path /health
                    }
                }
            }
            real_server {{web2_ip}} 80 {
                HTTP_GET {
                    url {
                        path /health
                    }
                }
            }
        }
        ```

        ```text on=nodes
        $ echo 'include lvs.conf' | sudo tee -a /etc/keepalived/keepalived.conf
        $ sudo systemctl reload keepalived
        ```
    solution:
      common:
        - on: web2
          run: echo ok > /var/www/html/health
        - on: lb1
          run: |
            systemctl stop ldirectord
            ip address flush to {{vip2}}/32
        - on: nodes
          run: |
            cd /etc/keepalived
            cat > lvs.conf <<'END'
            vrrp_instance lvs {
                interface {{device}}
                virtual_router_id 52
                state BACKUP
                nopreempt
                @lb1 priority 150
                @lb2 priority 100
                virtual_ipaddress {
                    {{vip2}}/{{prefix}}
                }
            }
            virtual_server {{vip2}} 80 {
                protocol TCP
                lvs_sched rr
                lvs_method DR
                delay_loop 3
                real_server {{web1_ip}} 80 {
                    HTTP_GET {
                        url {
                            path /health
                        }
                    }
                }
                real_server {{web2_ip}} 80 {
                    HTTP_GET {
                        url {
                            path /health
                        }
                    }
                }
            }
            END
            grep -q '^include.*lvs.conf' keepalived.conf || echo 'include lvs.conf' >> keepalived.conf
            systemctl reload-or-restart keepalived
    undo:
      - description: the second real server on lb2
        on: lb2
        run: ipvsadm -e -t {{vip2}}:80 -r {{web2_ip}} -g -w 0
        redo: ipvsadm -e -t {{vip2}}:80 -r {{web2_ip}} -g -w 1

  - id: stale-state
    title: Expire the connections of a dead real server
    checks:
      - command:
          description: Both directors expire the connections of a removed real server
          on: nodes
          run: sysctl net.ipv4.vs.expire_nodest_conn 2>&1
          matches: "= 1$"
      - command:
          description: Both directors load ip_vs and set expire_nodest_conn at boot
          on: nodes
          run: |
            systemd-analyze cat-config modules-load.d | grep -qE '^\s*ip[_-]vs' ||
                { echo "No file in modules-load.d lists ip_vs."; exit 1; }
            systemd-analyze cat-config sysctl.d | grep -E '^\s*-?net.ipv4.vs.expire_nodest_conn\s*=' |
                tail -n 1 | grep . || echo "No file in sysctl.d sets expire_nodest_conn."
          matches: '=\s*1\s*$'
    hints:
      - At boot, systemd loads the modules in /etc/modules-load.d, and then applies the files in /etc/sysctl.d.
      - List ip_vs in one file, and set the sysctl in another. `sudo sysctl -p FILE` applies the second file at once.
      - |
        On both nodes:

        ```text on=nodes
        $ echo ip_vs | sudo tee /etc/modules-load.d/ipvs.conf
        $ echo net.ipv4.vs.expire_nodest_conn=1 | sudo tee /etc/sysctl.d/ipvs.conf
        $ sudo sysctl -p /etc/sysctl.d/ipvs.conf
        ```
    solution:
      common:
        - on: nodes
          run: &stale-state |
            echo ip_vs > /etc/modules-load.d/ipvs.conf
            echo net.ipv4.vs.expire_nodest_conn=1 > /etc/sysctl.d/ipvs.conf
            sysctl -q -p /etc/sysctl.d/ipvs.conf
    undo:
      - description: the running value of the sysctl on lb2
        on: lb2
        run: sysctl -q net.ipv4.vs.expire_nodest_conn=0
        redo: *stale-state
      - description: the module at boot on lb2
        on: lb2
        run: rm /etc/modules-load.d/ipvs.conf
        redo: *stale-state
      - description: the sysctl at boot on lb2
        on: lb2
        run: rm /etc/sysctl.d/ipvs.conf
        redo: *stale-state

  - id: synchronisation
    title: Copy the connection table to the backup
    timeout: 90
    checks:
      - command:
          description: Both directors run a sync daemon that starts at boot
          on: nodes
          run: |
            ipvsadm -L --daemon | grep -o '.* sync daemon' || { echo "No sync daemon is running."; exit 1; }
            grep -rqE --include '*.conf' '^[^#!]*lvs_sync_daemon' /etc/keepalived ||
                { echo "keepalived does not start it."; exit 1; }
      - command: &downloading
          description: The client's download is still receiving data
          on: client
          run: |
            [ -n "$(find /run/download.log -newermt '5 seconds ago' 2> /dev/null)" ] ||
                { echo "No download has received data in the last 5 seconds."; exit 1; }
            echo "Data is arriving."
      - command:
          description: The backup knows the connection of the client's download
          on: one-node
          run: |
            [ -z "$(ip -brief address show to {{vip2}})" ] || { echo "This is the master."; exit; }
            ipvsadm -Lnc | awk '$3 == "ESTABLISHED" && $5 == "{{vip2}}:80" { count++ }
                END { print (count ? "It knows an" : "It knows no"), "established connection." }'
          matches: knows an
      - command: *keepalived-loaded
    hints:
      - The setting is `lvs_sync_daemon`, in `global_defs`. Both directors need the same interface and id.
      - Start the download from {{vip2}} after the sync daemons, and leave it running for the drill.
      - |
        On both nodes:

        ```text on=nodes
        $ sudo sed -i '/^global_defs/a\    lvs_sync_daemon eth2 id 52' \
            /etc/keepalived/keepalived.conf
        $ sudo systemctl reload keepalived
        $ sync
        $ sudo ipvsadm -L --daemon
        master sync daemon (mcast=eth2, syncid=52, ...
        backup sync daemon (mcast=eth2, syncid=52, ...
        ```

        ```
        client$ sudo systemctl restart download@{{vip2}}
        ```
    solution:
      common:
        - on: nodes
          run: |
            sed -i -e /lvs_sync_daemon/d -e '/^global_defs/a\    lvs_sync_daemon eth2 id 52' /etc/keepalived/keepalived.conf
            systemctl reload keepalived
            sync
            until ipvsadm -L --daemon | grep -q backup; do sleep 1; done
        - on: client
          run: systemctl restart download@{{vip2}}
    undo:
      - description: the sync daemons on lb2
        on: lb2
        run: for role in master backup; do ipvsadm --stop-daemon $role; done
        redo: for role in master backup; do ipvsadm --start-daemon $role --mcast-interface eth2 --syncid 52; done
drills:
  - id: power-cut
    title: Cut the power to the active director during a download
    active: { address: "{{vip2}}" }
    fault: { power-off: "{{active}}" }
    outage:
      command: busybox wget -q -T 2 -O /dev/null http://{{vip2}}/
      from: client
      minSeconds: 0
      maxSeconds: 40
    hold: 15
    then:
      - command: *lvs-master
      - command: *downloading
    after:
      - command: *lvs-backup
      - command: *tables
      - command: *forwarded
takeaways:
  - LVS forwards packets and never reads a request. The real servers see the client's address, and nothing retries a failed connection.
  - With NAT, the replies must return through the director. With direct routing, they bypass it.
  - With direct routing, each real server has the virtual IP address, but must keep it out of ARP.
  - IPVS has no health checks. ldirectord or keepalived runs them and edits the table.
  - With connection synchronisation, an open connection survives the loss of the director.
manPages: ["ipvsadm(8)", "ldirectord(8)", "keepalived.conf(5)", "systemd.network(5)"]
