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
        cat > /usr/lib/cgi-bin/peer <<'END'
        #!/bin/bash
        # Reports the client's address as this server sees it.
        printf 'Content-Type: text/plain\n\n'
        echo "$HOSTNAME sees $REMOTE_ADDR${HTTP_X_FORWARDED_FOR:+, forwarded for $HTTP_X_FORWARDED_FOR}"
        END
        cat > /usr/lib/cgi-bin/stream <<'END'
        #!/bin/bash
        # Sends one line a second until the client disconnects.
        printf 'Content-Type: text/plain\n\n'
        while echo "$HOSTNAME line $((++count))"; do sleep 1; done
        END
        chmod +x /usr/lib/cgi-bin/{peer,stream}
        cat > /etc/apache2/conf-enabled/site.conf <<'END'
        ScriptAlias /peer /usr/lib/cgi-bin/peer
        ScriptAlias /stream /usr/lib/cgi-bin/stream
        END
        ln -sf ../mods-available/cgid.{conf,load} /etc/apache2/mods-enabled/
    - on: nodes
      run: |
        echo ok > /var/www/html/alive
        mkdir -p /usr/local/lib/halab /etc/systemd/system/keepalived.service.d
        cat > /usr/local/sbin/vrrp-status <<'EOF'
        #!/bin/bash
        # Summarises the VRRP instance of an address. SIGUSR1 makes keepalived dump its state.
        address=${1:-{{vip}}} dump=/tmp/keepalived.data
        exec 9> /run/vrrp-status.lock || exit
        flock 9
        rm -f $dump
        { read -r pid < /run/vrrp.pid && kill -USR1 "$pid"; } 2> /dev/null ||
            { echo "keepalived runs no VRRP instance."; exit 1; }
        until grep -qs '< Interfaces >' $dump; do
            ((SECONDS < 5)) || { echo "keepalived did not write $dump."; exit 1; }
            sleep 0.1
        done
        awk -v address="$address" '
            /^-/ { block = ""; next }
            /^ [^ ]/ { block = $2 " " $NF; next }
            /^   [^ ]/ {
                list = $0
                if (at = index($0, " = ")) value[block, substr($0, 4, at - 4)] = substr($0, at + 3)
                next
            }
            list ~ /Virtual IP/ && index($1 "/", address "/") == 1 { instance = block }
            list ~ /Unicast Peer/ { peers[block] = peers[block] " " $1 }
            list ~ /Tracked (scripts|process)/ {
                sub(/,/, "")
                owner[++count] = block; name[count] = $1; weight[count] = $3
                isScript[count] = list ~ /scripts/
            }
            END {
                if (!instance) { print "No VRRP instance has " address "."; exit 1 }
                print "state:", value[instance, "State"]
                print "priority:", value[instance, "Effective priority"]
                master = value[instance, "Master priority"]
                if (master != "") print "master priority:", (master + 0 ? master : "unknown (no advertisement accepted)")
                print "preemption:", value[instance, "Preempt"]
                print "peers:" (peers[instance] ? peers[instance] : " multicast")
                for (i = 1; i <= count; i++) {
                    if (owner[i] != instance && owner[i] !~ /^Sync/) continue
                    block = (isScript[i] ? "Script " : "Track ") name[i]
                    isGood = value[block, "Status"] == "GOOD" || value[block, "Have quorum"] == "true"
                    print "tracks:", name[i], (isGood ? "GOOD" : "BAD"), "weight", weight[i]
                    print "  " (isScript[i] ? value[block, "Command"] : "pidof " value[block, "Process"])
                }
            }' $dump
        EOF
        cat > /usr/local/lib/halab/check-tracking <<'END'
        #!/bin/bash
        # Succeeds if the VRRP instance of the address $1 would notice a failure of the local service.
        status=$(vrrp-status "$1") || { echo "$status"; exit 1; }
        problem="The VRRP instance tracks no script or process."
        while read -r key name _ _ weight; do
            [ "$key" = tracks: ] || continue
            read -r command
            if [[ $weight != 0 && $status = *'preemption: disabled'* ]]; then
                problem="$name only changes the priority, which moves nothing without preemption."
            # In these namespaces, the script finds no port, no process and no systemd.
            elif unshare --net --pid --fork --mount-proc sh &> /dev/null \
                <<< "mount -n -t tmpfs none /run; $command"; then
                problem="$name succeeds even if the service is not running."
            else
                echo "keepalived tracks $name, which would detect a failure."
                exit
            fi
        done <<< "$status"
        echo "$problem"
        exit 1
        END
        cat > /usr/local/lib/halab/check-loaded <<'END'
        #!/bin/bash
        # Succeeds if the service $1 has started or reloaded since its configuration last changed.
        read -r loaded _ < <(journalctl --quiet --boot --unit "$1" --output short-unix --lines 1 \
            --grep '^Reloading \.\.\.|^Starting Keepalived|Loading success')
        [ -n "$loaded" ] || { echo "The journal shows no start of $1."; exit 1; }
        compgen -G "/etc/$1/$1.c*[fg]" > /dev/null || { echo "The file in /etc/$1 is missing."; exit 1; }
        changed=$(find -L "/etc/$1" \( -name '*.conf' -o -name '*.cfg' \) -newermt "@$loaded")
        [ -z "$changed" ] || { echo "$changed has changed since $1 was last reloaded."; exit 1; }
        echo "No file has changed since $1 read it."
        END
        chmod +x /usr/local/sbin/vrrp-status /usr/local/lib/halab/check-*
        cat > /etc/systemd/system/keepalived.service.d/halab.conf <<'END'
        [Service]
        # Each run of vrrp-status would otherwise add a line to the journal.
        LogFilterPatterns=~Printing VRRP data
        END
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
      - unit: { name: keepalived.service, active: true, enabled: true, on: nodes }
      - command:
          description: lb1 is the master for {{vip}}, with priority 150
          on: lb1
          run: vrrp-status {{vip}}
          matches: '^state: MASTER\npriority: 150\n'
      - command:
          description: lb2 is the backup, with priority 100, and accepts the master's advertisements
          on: lb2
          run: vrrp-status {{vip}}
          # Every instance starts as a backup, even if it will never accept the master's advertisements.
          matches: '^state: BACKUP\npriority: 100\nmaster priority: [1-9]'
      - address: { ip: "{{vip}}", on: lb1 }
      - command: &served
          description: The client gets a page from {{vip}}
          on: client
          run: busybox wget -q -T 3 -O /dev/null http://{{vip}}/ && echo "The page arrived."
      - command: &keepalived-loaded
          description: keepalived has loaded its current configuration
          on: nodes
          run: /usr/local/lib/halab/check-loaded keepalived
    hints:
      - Both nodes need a `vrrp_instance` in /etc/keepalived/keepalived.conf. `sudo keepalived --config-test` reports mistakes in the file.
      - If both nodes are masters, they do not accept each other's advertisements. Compare the interface, `virtual_router_id` and `advert_int`, and read `sudo journalctl -u keepalived`. After the repair, the client may still send to the wrong node for a minute. `sudo ip neighbour flush all` on client clears its ARP cache.
      - |
        On both nodes:

        ```text on=nodes
        $ sudo nano /etc/keepalived/keepalived.conf
        ```

        ```
        vrrp_instance web {
            interface {{device}}
            virtual_router_id 51
            state BACKUP
            @lb1 priority 150
            @lb2 priority 100
            advert_int 1
            virtual_ipaddress {
                {{vip}}/{{prefix}}
            }
        }
        ```

        ```text on=nodes
        $ sudo keepalived --config-test
        $ sudo systemctl enable --now keepalived
        ```
    solution:
      common:
        - on: nodes
          run: |
            cat > /etc/keepalived/keepalived.conf <<'END'
            vrrp_instance web {
                interface {{device}}
                virtual_router_id 51
                state BACKUP
                @lb1 priority 150
                @lb2 priority 100
                advert_int 1
                virtual_ipaddress {
                    {{vip}}/{{prefix}}
                }
            }
            END
            systemctl enable --quiet keepalived
            systemctl restart keepalived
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

  - id: track-script
    title: Move the address when Apache fails
    syllabus: [lpic/keepalived]
    timeout: 60
    checks:
      - command: &tracked
          description: On both nodes, keepalived gives up the address if the local service fails
          on: nodes
          run: /usr/local/lib/halab/check-tracking {{vip}}
      - unit: { name: apache2.service, active: false, on: lb1 }
      - command:
          description: keepalived on lb1 has noticed that Apache is stopped
          on: lb1
          run: vrrp-status {{vip}}
          matches: 'tracks: \S+ BAD'
      - address: { ip: "{{vip}}", on: lb2 }
      - command: &one-master
          description: One node is the master for {{vip}}
          on: one-node
          run: vrrp-status {{vip}}
          matches: "^state: MASTER"
      - command: *served
      - command: *keepalived-loaded
    hints:
      - A `vrrp_script` block only defines a test. The instance must also list the test under `track_script`.
      - Reload keepalived on both nodes, and leave Apache stopped on lb1. `sudo vrrp-status` shows the result of the test.
      - |
        ```
        lb1$ sudo systemctl stop apache2
        ```

        On both nodes:

        ```text on=nodes
        $ sudo nano /etc/keepalived/keepalived.conf
        ```

        ```
        global_defs {
            script_user nobody nogroup
            enable_script_security
        }
        vrrp_script alive {
            script "/usr/bin/busybox wget -qO /dev/null http://127.0.0.1/alive"
            interval 2
            fall 3
            rise 2
        }
        vrrp_instance web {
            interface {{device}}
            virtual_router_id 51
            state BACKUP
            @lb1 priority 150
            @lb2 priority 100
            advert_int 1
            virtual_ipaddress {
                {{vip}}/{{prefix}}
            }
            track_script {
                alive
            }
        }
        ```

        ```text on=nodes
        $ sudo systemctl reload keepalived
        ```
    solution:
      common:
        - on: nodes
          run: |
            cat > /etc/keepalived/keepalived.conf <<'END'
            global_defs {
                script_user nobody nogroup
                enable_script_security
            }
            vrrp_script alive {
                script "/usr/bin/busybox wget -qO /dev/null http://127.0.0.1/alive"
                interval 2
                fall 3
                rise 2
            }
            vrrp_instance web {
                interface {{device}}
                virtual_router_id 51
                state BACKUP
                @lb1 priority 150
                @lb2 priority 100
                advert_int 1
                virtual_ipaddress {
                    {{vip}}/{{prefix}}
                }
                track_script {
                    alive
                }
            }
            END
            systemctl reload-or-restart keepalived
        - on: lb1
          run: systemctl stop apache2
    undo:
      - description: a track script that can fail
        on: lb2
        run: |
          sed -i.kept 's|script ".*"|script "/usr/bin/true"|' /etc/keepalived/keepalived.conf
          systemctl reload keepalived
          until vrrp-status | grep -q bin/true; do sleep 1; done
        redo: &restore mv /etc/keepalived/keepalived.conf{.kept,} && systemctl reload keepalived

  - id: preemption
    title: Bring lb1 back without moving the address
    syllabus: [lpic/vrrp]
    timeout: 60
    checks:
      - command:
          description: Neither node takes the address from a working master
          on: nodes
          run: vrrp-status {{vip}}
          matches: "preemption: disabled"
      - unit: { name: apache2.service, active: true, enabled: true, on: nodes }
      - command: *one-master
      - command: &one-backup
          description: One node is the backup for {{vip}}
          on: one-node
          run: vrrp-status {{vip}}
          matches: '^state: BACKUP\n.*\nmaster priority: [1-9]'
      - command: *tracked
      - command: *keepalived-loaded
    hints:
      - Add one keyword to the instance on both nodes, and reload keepalived before you start Apache.
      - The keyword is `nopreempt`. keepalived ignores it in an instance that has `state MASTER`.
      - |
        On both nodes:

        ```text on=nodes
        $ sudo sed -i '/state BACKUP/a\    nopreempt' \
            /etc/keepalived/keepalived.conf
        $ sudo systemctl reload keepalived
        ```

        ```
        lb1$ sudo systemctl start apache2
        ```
    solution:
      common:
        - on: nodes
          run: |
            cat > /etc/keepalived/keepalived.conf <<'END'
            global_defs {
                script_user nobody nogroup
                enable_script_security
            }
            vrrp_script alive {
                script "/usr/bin/busybox wget -qO /dev/null http://127.0.0.1/alive"
                interval 2
                fall 3
                rise 2
            }
            vrrp_instance web {
                interface {{device}}
                virtual_router_id 51
                state BACKUP
                nopreempt
                @lb1 priority 150
                @lb2 priority 100
                advert_int 1
                virtual_ipaddress {
                    {{vip}}/{{prefix}}
                }
                track_script {
                    alive
                }
            }
            END
            systemctl reload-or-restart keepalived
            systemctl start apache2
    undo:
      - description: a track script that still works without preemption
        on: lb1
        run: |
          sed -i.kept '/rise 2/a weight -60' /etc/keepalived/keepalived.conf
          systemctl reload keepalived
          until vrrp-status | grep -q 'weight -60'; do sleep 1; done
        redo: *restore

  - id: unicast
    title: Repair a split brain with unicast advertisements
    timeout: 60
    checks:
      - command:
          description: lb1 sends its advertisements directly to lb2
          on: lb1
          run: vrrp-status {{vip}}
          matches: 'peers:.* ({{lb2_ip}}|{{lb2_back_ip}})\b'
      - command:
          description: lb2 sends its advertisements directly to lb1
          on: lb2
          run: vrrp-status {{vip}}
          matches: 'peers:.* ({{lb1_ip}}|{{lb1_back_ip}})\b'
      - command: *one-master
      - command: *one-backup
      - address: { ip: "{{vip}}", on: one-node }
      - command: *served
      - command: *tracked
      - command: *keepalived-loaded
    hints:
      - "`sudo tcpdump -ni {{device}} vrrp` shows who sends advertisements, and to which address."
      - On each node, `unicast_peer` lists the other node, and `unicast_src_ip` is the node's own address.
      - |
        On both nodes:

        ```text on=nodes
        $ sudo nano /etc/keepalived/keepalived.conf
        ```

        ```
        global_defs {
            script_user nobody nogroup
            enable_script_security
            vrrp_higher_prio_send_advert true
        }
        vrrp_script alive {
            script "/usr/bin/busybox wget -qO /dev/null http://127.0.0.1/alive"
            interval 2
            fall 3
            rise 2
        }
        vrrp_instance web {
            interface {{device}}
            virtual_router_id 51
            state BACKUP
            nopreempt
            @lb1 priority 150
            @lb2 priority 100
            advert_int 1
            @lb1 unicast_src_ip {{lb1_ip}}
            @lb2 unicast_src_ip {{lb2_ip}}
            unicast_peer {
                @lb1 {{lb2_ip}}
                @lb2 {{lb1_ip}}
            }
            virtual_ipaddress {
                {{vip}}/{{prefix}}
            }
            track_script {
                alive
            }
        }
        ```

        ```text on=nodes
        $ sudo systemctl reload keepalived
        ```

        ```text on=nodes
        $ sudo nft destroy table ip nomulticast
        $ sync
        ```
    solution:
      common:
        - on: nodes
          run: |
            cat > /etc/keepalived/keepalived.conf <<'END'
            global_defs {
                script_user nobody nogroup
                enable_script_security
                vrrp_higher_prio_send_advert true
            }
            vrrp_script alive {
                script "/usr/bin/busybox wget -qO /dev/null http://127.0.0.1/alive"
                interval 2
                fall 3
                rise 2
            }
            vrrp_instance web {
                interface {{device}}
                virtual_router_id 51
                state BACKUP
                nopreempt
                @lb1 priority 150
                @lb2 priority 100
                advert_int 1
                @lb1 unicast_src_ip {{lb1_ip}}
                @lb2 unicast_src_ip {{lb2_ip}}
                unicast_peer {
                    @lb1 {{lb2_ip}}
                    @lb2 {{lb1_ip}}
                }
                virtual_ipaddress {
                    {{vip}}/{{prefix}}
                }
                track_script {
                    alive
                }
            }
            END
            systemctl reload-or-restart keepalived
            nft destroy table ip nomulticast
            sync
    undo:
      - description: advertisements that reach the backup
        on: nodes
        run: |
          nft 'table ip undo { chain input { type filter hook input priority 0; ip protocol vrrp drop; }; }'
          until vrrp-status | grep -q MASTER; do sleep 1; done
        redo: nft delete table ip undo
drills:
  - id: web-server-stops
    title: Stop Apache on the master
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
      - command: *served
    after: &recovered
      - command: *one-master
      - command: *one-backup
      - address: { ip: "{{vip}}", on: one-node }
      - command: *served
  - id: power-cut
    title: Cut the power to the master
    compare: power cut, static site
    active: { address: "{{vip}}" }
    fault: { power-off: "{{active}}" }
    outage: *outage
    then: *serving
    after: *recovered
  - id: partition
    title: Cut lb1 and lb2 off from each other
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
      - command:
          description: Both nodes have {{vip}}
          on: nodes
          run: ip -brief address show to {{vip}}
          matches: \S
    after: *recovered
takeaways:
  - A VRRP backup takes the address after it has missed about three advertisements.
  - VRRP watches the machine. A track script tells keepalived whether the service works.
  - Preemption causes a second failover when the preferred node returns. Without preemption, a track script must have no weight.
  - If advertisements are lost, both nodes become masters. Use VRRP only for services that can safely run twice.
manPages: ["keepalived(8)", "keepalived.conf(5)", "arping(8)"]
