# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: migrate-to-pacemaker
title: Migrating from Heartbeat to Pacemaker
minutes: 45
machines: 2
requires: [monitoring-and-stonith]
start:
  description: Disabling the service monitor and removing meatware from ha.cf
  steps:
    - on: nodes
      run: |
        if [ -e /etc/systemd/system/watch-web.service ]; then systemctl disable --quiet --now watch-web; fi
        if [ -e /etc/monit ]; then systemctl disable --quiet --now monit; fi
        if grep -q '^ *stonith_host' /etc/ha.d/ha.cf; then
            sed -i '/^ *stonith_host/d' /etc/ha.d/ha.cf
            if systemctl --quiet is-active heartbeat; then /usr/libexec/heartbeat/heartbeat -r; fi
        fi
entry:
  - ha-cf: { nodes: all, auto-failback: false }
  - heartbeat-members: { nodes: all }
  - haresources: { ip: "{{vip}}", preferred-node: node1 }
  - address: { ip: "{{vip}}", on: one-node, managed: true }
  - drbd: { connected: true, disk: UpToDate, primary: one-node }
tasks:
  - id: stuck
    title: See how Heartbeat handles a failed stop
    timeout: 240
    exercise: true
    checks:
      - command:
          description: node1 went down while it was handing over its resources
          on: node2
          run: |
            script=/etc/ha.d/resource.d/stuck
            [ -e $script ] || { echo "There is no $script here."; exit 1; }
            journalctl --quiet --unit=heartbeat --since="@$(stat --format=%Y $script)" \
                --grep='Cancelling pending standby' --lines=1 --output=cat | grep . ||
                echo "The Heartbeat log on node2 shows no cancelled standby request."
          matches: Cancelling pending standby
      - command:
          description: haresources no longer contains the resource that cannot stop
          on: nodes
          run: |
            grep -w stuck /etc/ha.d/haresources || echo "haresources is clean."
          matches: is clean
      - heartbeat-members: { nodes: all }
      - address: { ip: "{{vip}}", on: one-node, managed: true }
      - command: &page
          description: "every VM can fetch the page from {{vname}}"
          on: all
          run: &read-page |
            curl -fsS --max-time 2 http://{{vname}}/
          matches: \S
      - drbd: { connected: true, disk: UpToDate, primary: one-node }
    hints:
      - Write a resource script whose stop action fails, and append it to node1's group. Let Heartbeat start it on node1, then put node1 in standby.
      - The lesson text has the script. hb_takeover all starts it, and hb_standby tries to stop it. Afterwards, remove it from haresources on both nodes and start Heartbeat on node1 again.
      - |
        On both nodes:

        ```text on=nodes
        $ sudo tee /etc/ha.d/resource.d/stuck > /dev/null <<'END'
        #!/bin/sh
        # Starts successfully, but always fails to stop.
        case $1 in
        start)  touch /run/stuck ;;
        stop)   [ ! -e /run/stuck ] ;;
        status) [ -e /run/stuck ] && echo running || echo stopped ;;
        esac
        END
        $ sudo chmod +x /etc/ha.d/resource.d/stuck
        $ sudo sed -i '/^node1/s/$/ stuck/' /etc/ha.d/haresources
        ```

        Move all resources to node1. When the move is complete, put node1 in
        standby:

        ```
        node1$ sudo /usr/share/heartbeat/hb_takeover all
        node1$ /etc/ha.d/resource.d/stuck status
        running
        node2$ cl_status rscstatus
        none
        node1$ sudo /usr/share/heartbeat/hb_standby
        ```

        Wait until node1 has gone down and come back:

        ```
        node2$ cat /proc/drbd
        ...
         0: cs:WFConnection ...
        node2$ cat /proc/drbd
        ...
         0: cs:Connected ... ds:UpToDate/UpToDate ...
        ```

        Then on both nodes:

        ```text on=nodes
        $ sudo sed -i 's/ stuck$//' /etc/ha.d/haresources
        ```

        Finally:

        ```
        node1$ sudo systemctl start heartbeat
        ```
    solution:
      common:
        - on: nodes
          run: |
            cat > /etc/ha.d/resource.d/stuck <<'END'
            #!/bin/sh
            # Starts successfully, but always fails to stop.
            case $1 in
            start)  touch /run/stuck ;;
            stop)   [ ! -e /run/stuck ] ;;
            status) [ -e /run/stuck ] && echo running || echo stopped ;;
            esac
            END
            chmod +x /etc/ha.d/resource.d/stuck
            sed -i -e 's/ stuck//' -e '/^node1/s/$/ stuck/' /etc/ha.d/haresources
        - on: node1
          run: |
            /usr/share/heartbeat/hb_takeover all
            timeout 240 sh -c 'until [ -e /run/stuck ]; do sleep 1; done' ||
                { echo "Heartbeat did not start stuck on node1." >&2; exit 1; }
        - on: nodes
          run: |
            # Heartbeat ignores hb_standby during a takeover.
            for _ in {1..240}; do
                case "$HOSTNAME $(cl_status rscstatus)" in 'node1 all' | 'node2 none') exit 0 ;; esac
                sleep 1
            done
            echo "node1 did not take over all resources." >&2
            exit 1
        - on: node1
          run: /usr/share/heartbeat/hb_standby
        - on: node2
          run: |
            for _ in {1..120}; do
                [ "$(drbdadm cstate r0)" != WFConnection ] || break
                sleep 1
            done
            for _ in {1..240}; do
                [ "$(drbdadm cstate r0) $(drbdadm dstate r0)" != 'Connected UpToDate/UpToDate' ] || break
                sleep 1
            done
        - on: nodes
          run: sed -i 's/ stuck//' /etc/ha.d/haresources
        - on: node1
          run: systemctl start heartbeat

  - id: goodbye
    title: Stop and disable Heartbeat
    timeout: 120
    checks:
      - unit: { name: heartbeat.service, active: false, enabled: false, on: nodes }
      - unit: { name: drbd.service, enabled: false, on: nodes }
      - address: { ip: "{{vip}}", on: nowhere }
      - address: { ip: "{{vip2}}", on: nowhere }
      - drbd: { connected: true, disk: UpToDate, primary: none }
      - command:
          description: DRBD's handlers notify Pacemaker instead of dopd
          on: nodes
          run: |
            for handler in fence-peer after-resync-target; do
                # shellcheck disable=SC2046 # Word splitting puts the output on one line.
                echo $handler $(drbdadm --dry-run $handler r0 2> /dev/null | grep -oP '^/bin/sh -c \K[^\\ ]+')
            done
          matches: '^(?=[^]*fence-peer /usr/lib/drbd/crm-fence-peer\.sh)(?=[^]*after-resync-target /usr/lib/drbd/crm-unfence-peer\.sh)'
    hints:
      - Two cluster managers must not control the same service. Heartbeat has to release its resources on both nodes and must not start at boot. DRBD must not start at boot either, because Pacemaker will start it.
      - Run systemctl disable --now heartbeat on one node after the other. Disable drbd without --now, because the disks can stay connected. Then replace the handler in /etc/drbd.d/r0.res.
      - |
        ```
        node1$ sudo systemctl disable --now heartbeat
        node2$ sudo systemctl disable --now heartbeat
        ```

        Then on both nodes:

        ```text on=nodes
        $ sudo systemctl disable drbd
        $ sudo sed -i '/drbd-peer-outdater/d' /etc/drbd.d/r0.res
        $ sudo sed -i '/handlers/r /dev/stdin' /etc/drbd.d/r0.res <<END
                fence-peer          /usr/lib/drbd/crm-fence-peer.sh;
                after-resync-target /usr/lib/drbd/crm-unfence-peer.sh;
        END
        ```
    solution:
      common:
        - on: node1
          run: systemctl disable --quiet --now heartbeat
        - on: node2
          run: systemctl disable --quiet --now heartbeat
        - on: nodes
          run: |
            systemctl disable --quiet drbd
            sed -i -E '/^\s*(fence-peer|after-resync-target)\s/d' /etc/drbd.d/r0.res
            sed -i '/handlers/r /dev/stdin' /etc/drbd.d/r0.res <<END
                    fence-peer          /usr/lib/drbd/crm-fence-peer.sh;
                    after-resync-target /usr/lib/drbd/crm-unfence-peer.sh;
            END
    undo:
      - description: Heartbeat disabled at boot
        on: node2
        run: systemctl enable --quiet --no-reload heartbeat
        redo: systemctl disable --quiet --no-reload heartbeat
      - description: the virtual IPs released (one was added by hand)
        on: node1
        run: ip address add {{vip}}/{{prefix}} dev {{device}}
        redo: ip address del {{vip}}/{{prefix}} dev {{device}}

  - id: members
    title: Start Corosync and Pacemaker
    timeout: 120
    checks:
      - corosync-conf: { nodes: [node1, node2], two-node: true }
      - membership: { nodes: all, quorate: true }
      - online: { nodes: all, dc: true }
    hints:
      - /etc/corosync/corosync.conf replaces ha.cf, and the lesson text has the complete file. Then start two services on both nodes.
      - Create the same file on both nodes, then start corosync and pacemaker. The nodes take about half a minute to come online.
      - |
        On both nodes:

        ```text on=nodes
        $ sudo tee /etc/corosync/corosync.conf > /dev/null <<END
        totem {
            version: 2
            cluster_name: halab
            transport: knet
            token: 5000
            crypto_cipher: none
            crypto_hash: none
        }
        nodelist {
            node {
                ring0_addr: {{node1_ip}}
                name: node1
                nodeid: 1
            }
            node {
                ring0_addr: {{node2_ip}}
                name: node2
                nodeid: 2
            }
        }
        quorum {
            provider: corosync_votequorum
            two_node: 1
        }
        logging {
            to_syslog: yes
        }
        END
        $ sudo systemctl start corosync pacemaker
        ```
    solution:
      common:
        - on: nodes
          run: |
            cat > /etc/corosync/corosync.conf <<END
            totem {
                version: 2
                cluster_name: halab
                transport: knet
                token: 5000
                crypto_cipher: none
                crypto_hash: none
            }
            nodelist {
                node {
                    ring0_addr: {{node1_ip}}
                    name: node1
                    nodeid: 1
                }
                node {
                    ring0_addr: {{node2_ip}}
                    name: node2
                    nodeid: 2
                }
            }
            quorum {
                provider: corosync_votequorum
                two_node: 1
            }
            logging {
                to_syslog: yes
            }
            END
            systemctl start corosync pacemaker
    undo:
      - description: Pacemaker on node2
        on: node2
        run: systemctl stop pacemaker
        redo: systemctl start pacemaker

  - id: same-service
    title: Run the same service under Pacemaker
    timeout: 240
    checks:
      - promoted: { agent: "ocf:linbit:drbd", with: { drbd_resource: r0 }, monitor: true }
      - resource: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/data }, started: once, on: one-node, monitor: true }
      - mount: { target: /srv/data, source: /dev/drbd0, on: one-node }
      - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" }, started: once, on: one-node, monitor: true }
      - resource: &apache { agent: "systemd:apache2", started: once, on: one-node, monitor: true }
      - ordered: { first: { agent: "ocf:linbit:drbd" }, then: &data { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/data } }, action: promote }
      - colocated: { resource: *data, with: { agent: "ocf:linbit:drbd" }, role: Promoted }
      - ordered: { first: *data, then: { agent: "systemd:apache2" } }
      - colocated: { resource: { agent: "systemd:apache2" }, with: *data }
      - command: *page
      - failover: {}
    hints:
      - Each entry in the haresources line becomes a resource with a monitor operation, and the line becomes a group. DRBD stays outside the group, because it runs on both nodes.
      - The lesson text has the complete configuration for crmsh. Load it on one node, and Pacemaker replicates it to the other.
      - |
        With crmsh, write the configuration to a file and load it in one step:

        ```text flavour=crmsh
        node1$ sudo tee plan.txt > /dev/null <<'END'
        property stonith-enabled=false
        op_defaults timeout=120s
        primitive disk ocf:linbit:drbd params drbd_resource=r0 \
            op monitor interval=59s role=Promoted \
            op monitor interval=61s role=Unpromoted
        clone disk-clone disk \
            meta promotable=true promoted-max=1 clone-max=2 notify=true
        primitive data ocf:heartbeat:Filesystem \
            params device=/dev/drbd0 directory=/srv/data fstype=ext4 \
            op monitor interval=20s
        primitive vip ocf:heartbeat:IPaddr2 \
            params ip={{vip}} cidr_netmask={{prefix}} op monitor interval=10s
        primitive apache systemd:apache2 op monitor interval=10s
        group web data vip apache
        colocation web-with-disk inf: web disk-clone:Promoted
        order disk-then-web Mandatory: disk-clone:promote web:start
        END
        node1$ sudo crm configure load update plan.txt
        ```

        With pcs, edit a copy of the configuration and push it in one step:

        ```
        node1$ sudo pcs cluster cib plan.xml
        node1$ sudo pcs -f plan.xml property set stonith-enabled=false
        node1$ sudo pcs -f plan.xml resource op defaults update timeout=120s
        node1$ sudo pcs -f plan.xml resource create --future disk \
            ocf:linbit:drbd drbd_resource=r0 \
            op monitor interval=59s role=Promoted \
            op monitor interval=61s role=Unpromoted \
            promotable meta promoted-max=1 clone-max=2 notify=true
        node1$ sudo pcs -f plan.xml resource create --future data \
            ocf:heartbeat:Filesystem \
            device=/dev/drbd0 directory=/srv/data fstype=ext4 group web
        node1$ sudo pcs -f plan.xml resource create --future vip \
            ocf:heartbeat:IPaddr2 ip={{vip}} cidr_netmask={{prefix}} group web
        node1$ sudo pcs -f plan.xml resource create --future apache \
            systemd:apache2 op monitor interval=10s group web
        node1$ sudo pcs -f plan.xml constraint colocation add web \
            with Promoted disk-clone
        node1$ sudo pcs -f plan.xml constraint order promote disk-clone \
            then start web
        node1$ sudo pcs cluster cib-push plan.xml --config
        ```
    solution:
      common:
        - on: node1
          run: |
            # Remove any earlier attempt. Stop it first: the cluster never settles with an orphaned clone.
            if crm_resource --list-raw 2> /dev/null | grep -q .; then
                crm_attribute --name stop-all-resources --update true
                crm_resource --wait --timeout 240
                cibadmin --replace --scope constraints --xml-text '<constraints/>'
                cibadmin --replace --scope resources --xml-text '<resources/>'
                crm_attribute --name stop-all-resources --delete
                crm_resource --wait --timeout 240
            fi
            crm configure load update - <<'END'
            property stonith-enabled=false
            op_defaults timeout=120s
            primitive disk ocf:linbit:drbd params drbd_resource=r0 op monitor interval=59s role=Promoted op monitor interval=61s role=Unpromoted
            clone disk-clone disk meta promotable=true promoted-max=1 clone-max=2 notify=true
            primitive data ocf:heartbeat:Filesystem params device=/dev/drbd0 directory=/srv/data fstype=ext4 op monitor interval=20s
            primitive vip ocf:heartbeat:IPaddr2 params ip={{vip}} cidr_netmask={{prefix}} op monitor interval=10s
            primitive apache systemd:apache2 op monitor interval=10s
            group web data vip apache
            colocation web-with-disk inf: web disk-clone:Promoted
            order disk-then-web Mandatory: disk-clone:promote web:start
            END
    undo:
      - description: Apache's monitor operation
        on: node1
        run: cibadmin --delete --xpath "//primitive[@type='apache2']/operations/op[@name='monitor']"
        redo: configuration
      - description: the order constraint that waits for the promotion
        on: node1
        run: cibadmin --delete-all --force --xpath "//rsc_order"
        redo: configuration
      - description: the colocation with the promoted DRBD instance
        on: node1
        run: cibadmin --delete-all --force --xpath "//rsc_colocation"
        redo: configuration
drills:
  - id: apache-ends
    title: Apache exits under Pacemaker
    active: { address: "{{vip}}" }
    compare: apache crashes
    fault:
      on: "{{active}}"
      description: Apache was terminated on the node that has the virtual IP.
      run: pkill -x apache2
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: storage, maxSeconds: 90, minSeconds: 0 }
    timeout: 90
    then:
      - resource: *apache
      - command: { description: both nodes can fetch the page, run: *read-page, on: nodes, matches: \S }
    after:
      - online: { nodes: all, dc: true }
      - resource: *apache
takeaways:
  - After a failed stop, no other node can safely take over. Heartbeat retries ten times and then reboots its own node.
  - The settings in ha.cf and haresources have equivalents in Corosync and Pacemaker. Pacemaker adds resource monitoring, and replicates its configuration to all nodes.
  - Never let two cluster managers control the same service. Stop and disable the old one before you start the new one.
  - Without fencing, Pacemaker can only assume that an unresponsive node is down, just as Heartbeat did. The Pacemaker course shows how to fix that.
manPages: ["corosync.conf(5)", "votequorum(5)", "crm_mon(8)", "pcs(8)", "crm(8)"]
