# Broken and unusual states of the cluster that the lesson drbd-fencing builds, each with the right
# verdict of the `failover` check. failover-states.ts runs them.
#
# `run` and `undo` are root scripts for the nodes that `on` selects. $active and $standby hold the
# node names. The cluster configuration is restored after each state, except for node attributes.

- name: as-taught
  description: The cluster is exactly as the lessons built it.
  expected: passed
  on: active
  run: "true"

- name: host-list-without-map
  description: The fence device lists the node names, but it knows the nodes by other names.
  expected: failed
  on: active
  run: |
    crm_resource --resource fence --set-parameter pcmk_host_list --parameter-value "node1 node2"
    crm_resource --resource fence --delete-parameter pcmk_host_map

- name: swapped-plugs
  description: The two plugs are swapped in pcmk_host_map.
  expected: failed
  on: active
  run: |
    crm_resource --resource fence --set-parameter pcmk_host_map --parameter-value "node1:halab_node2;node2:halab_node1"

- name: level-with-unknown-device
  description: The only fencing level of node2 names a device that does not exist.
  expected: failed
  on: active
  run: |
    cibadmin --create --scope configuration --xml-text '
      <fencing-topology><fencing-level id="only" target="node2" index="1" devices="pdu"/></fencing-topology>'
  undo: cibadmin --delete --xpath //fencing-topology

- name: group-member-banned
  description: A leftover ban keeps one member of the group off the standby node.
  expected: failed
  on: active
  run: crm_resource --resource apache --ban --node "$standby"

- name: requires-quorum
  description: Resources only require quorum, so a takeover does not wait for fencing.
  expected: failed
  on: active
  run: crm_attribute --type rsc_defaults --name requires --update quorum

- name: file-system-in-fstab
  description: The standby node also mounts the DRBD file system at boot.
  expected: failed
  on: standby
  run: echo '/dev/drbd0 /srv/data ext4 defaults 0 0' >> /etc/fstab
  undo: sed -i /drbd0/d /etc/fstab

- name: leftover-drbd-fence-rule
  description: "A leftover rule forbids promoting the disk anywhere but on the active node."
  expected: failed
  on: active
  run: |
    cibadmin --create --scope constraints --xml-text "<rsc_location id='old-fence-rule' rsc='disk-clone'><rule id='old-fence-rule-r' role='Promoted' score='-INFINITY'><expression id='old-fence-rule-e' attribute='#uname' operation='ne' value='$active'/></rule></rsc_location>"

- name: standby-lacks-capacity
  description: "Placement follows utilization, and the standby has too little capacity for apache."
  expected: failed
  on: active
  run: |
    crm_attribute --node "$active" --utilization --name memory --update 2048
    crm_attribute --node "$standby" --utilization --name memory --update 256
    crm_resource --resource apache --utilization --set-parameter memory --parameter-value 512
    crm_attribute --name placement-strategy --update utilization
  undo: |
    crm_attribute --name placement-strategy --delete
    cibadmin --delete-all --force --xpath //utilization

- name: old-start-failure-on-standby
  description: "An uncleared infinite fail count keeps apache off the standby."
  expected: failed
  on: active
  run: |
    attrd_updater --name 'fail-count-apache#start_0' --update INFINITY --node "$standby"
  undo: |
    attrd_updater --name 'fail-count-apache#start_0' --delete --node "$standby"

- name: vip-left-unmanaged
  description: "The virtual IP was left unmanaged, so it will not be started elsewhere."
  expected: failed
  on: active
  run: |
    crm_resource --resource vip --meta --set-parameter is-managed --parameter-value false

- name: order-after-start-not-promote
  description: "The group waits only for DRBD to start, so the mount races the promotion."
  expected: failed
  on: active
  run: |
    cibadmin --replace --scope constraints --xml-text "<constraints>
    <rsc_colocation id='web-with-disk' score='INFINITY' rsc='web' with-rsc='disk-clone' with-rsc-role='Promoted'/>
    <rsc_order id='disk-before-web' kind='Mandatory' first='disk-clone' first-action='start' then='web' then-action='start'/>
    </constraints>"

- name: reboot-action-is-monitor
  description: "The fence device answers a reboot request by running its harmless monitor action."
  expected: failed
  on: active
  run: |
    crm_resource --resource fence --set-parameter pcmk_reboot_action --parameter-value "monitor"

- name: host-map-key-is-fqdn
  description: "The host map names the active node by a domain name that the cluster does not use."
  expected: failed
  on: active
  run: |
    crm_resource --resource fence --set-parameter pcmk_host_map --parameter-value "$active.example.com:halab_$active;$standby:halab_$standby"

- name: drbd-fencing-off-at-runtime
  description: "The running DRBD has fencing turned off although its file still asks for it."
  expected: failed
  on: nodes
  run: |
    drbdsetup disk-options 0 --fencing=dont-care
  undo: |
    drbdsetup disk-options 0 --fencing=resource-and-stonith

- name: fence-peer-handler-not-executable
  description: "The standby cannot execute DRBD's fence-peer handler, which it needs to promote without its peer."
  expected: failed
  on: standby
  run: |
    chmod a-x /usr/lib/drbd/crm-fence-peer.sh
  undo: |
    chmod a+x /usr/lib/drbd/crm-fence-peer.sh

- name: port-80-taken-on-standby
  description: "Another program holds port 80 on the standby."
  expected: failed
  on: standby
  run: |
    systemd-run --quiet --collect --unit=blind-listener python3 -c 'import socket,time; s=socket.create_server(("",80)); time.sleep(86400)'
    for _ in {1..60}; do if ss -Hltn 'sport = :80' | grep -q .; then exit 0; fi; sleep 0.5; done
    exit 1
  undo: |
    systemctl stop blind-listener

- name: pacemaker-not-enabled-on-active
  description: "Pacemaker will not start at boot on the active node."
  expected: failed
  on: active
  run: |
    mv /etc/systemd/system/multi-user.target.wants/pacemaker.service /run/blind-pacemaker-link
  undo: |
    mv /run/blind-pacemaker-link /etc/systemd/system/multi-user.target.wants/pacemaker.service

- name: corosync-file-has-other-cluster-name
  description: "The standby's corosync.conf has another cluster name, so it cannot rejoin after a reboot."
  expected: failed
  on: standby
  run: |
    cp -a /etc/corosync/corosync.conf /run/blind-corosync
    sed -i 's/cluster_name:.*/cluster_name: production/' /etc/corosync/corosync.conf
    if cmp -s /etc/corosync/corosync.conf /run/blind-corosync; then exit 1; fi
  undo: |
    cat /run/blind-corosync > /etc/corosync/corosync.conf
    rm /run/blind-corosync

- name: drbd-file-has-wrong-disk
  description: "The standby's DRBD file names a backing disk that does not exist."
  expected: failed
  on: standby
  run: |
    cp -a /etc/drbd.d/r0.res /run/blind-r0
    sed -i 's#/dev/vdb#/dev/vdz#' /etc/drbd.d/r0.res
    if cmp -s /etc/drbd.d/r0.res /run/blind-r0; then exit 1; fi
  undo: |
    cat /run/blind-r0 > /etc/drbd.d/r0.res
    rm /run/blind-r0

- name: drbd-module-blocked
  description: "A hardening rule stops the DRBD module from loading after the standby reboots."
  expected: failed
  on: standby
  run: |
    mkdir -p /etc/modprobe.d
    echo 'install drbd /bin/false' > /etc/modprobe.d/hardening-blind.conf
  undo: |
    rm /etc/modprobe.d/hardening-blind.conf

- name: standby-firewall-drops-http
  description: "The standby's firewall drops web requests from other machines."
  expected: failed
  on: standby
  run: |
    iptables -I INPUT ! -i lo -p tcp --dport 80 -j DROP
  undo: |
    iptables -D INPUT ! -i lo -p tcp --dport 80 -j DROP

- name: active-firewall-drops-client
  description: "The active node's firewall drops the client's web requests."
  expected: failed
  on: active
  run: |
    iptables -I INPUT -s 192.168.56.13 -p tcp --dport 80 -j DROP
  undo: |
    iptables -D INPUT -s 192.168.56.13 -p tcp --dport 80 -j DROP

- name: page-unreadable
  description: "Apache cannot read the page, so clients get 403 while the status check passes."
  expected: failed
  on: active
  run: |
    stat -c %a /srv/data/www/index.html > /run/blind-mode
    chmod 000 /srv/data/www/index.html
  undo: |
    chmod "$(cat /run/blind-mode)" /srv/data/www/index.html
    rm /run/blind-mode

- name: expired-ban
  description: "A temporary ban from the standby expired years ago."
  expected: passed
  on: active
  run: |
    cibadmin --create --scope constraints --xml-text "<rsc_location id='cli-ban-web-on-$standby' rsc='web'><rule id='expired-r' score='-INFINITY' boolean-op='and'><expression id='expired-e' attribute='#uname' operation='eq' value='$standby'/><date_expression id='expired-d' operation='lt' end='2020-01-01 00:00:00Z'/></rule></rsc_location>"

- name: infinite-preference-for-active
  description: "The group always prefers the active node, but may run on the other."
  expected: passed
  on: active
  run: |
    cibadmin --create --scope constraints --xml-text "<rsc_location id='web-prefers' rsc='web' node='$active' score='INFINITY'/>"

- name: constraints-as-sets
  description: "The order is written as resource sets, and the colocation has another name."
  expected: passed
  on: active
  run: |
    cibadmin --replace --scope constraints --xml-text "<constraints>
    <rsc_colocation id='together' score='INFINITY' rsc='web' with-rsc='disk-clone' with-rsc-role='Promoted'/>
    <rsc_order id='sequence' kind='Mandatory'><resource_set id='sequence-0' action='promote'><resource_ref id='disk-clone'/></resource_set><resource_set id='sequence-1' action='start'><resource_ref id='web'/></resource_set></rsc_order>
    </constraints>"

- name: fencing-level-by-pattern
  description: "One fencing level covers both nodes by a pattern and uses the real device."
  expected: passed
  on: active
  run: |
    cibadmin --modify --allow-create --scope configuration --xml-text "<configuration><fencing-topology><fencing-level id='all-1' index='1' target-pattern='node.*' devices='fence'/></fencing-topology></configuration>"

- name: host-map-with-retired-node
  description: "The host map is in another order and also lists a retired node."
  expected: passed
  on: active
  run: |
    crm_resource --resource fence --set-parameter pcmk_host_map --parameter-value "node3:halab_node3;node2:halab_node2;node1:halab_node1"

- name: one-old-monitor-failure
  description: "Apache once failed a monitor on the standby, far below the migration threshold."
  expected: passed
  on: active
  run: |
    attrd_updater --name 'fail-count-apache#monitor_10000' --update 1 --node "$standby"
  undo: |
    attrd_updater --name 'fail-count-apache#monitor_10000' --delete --node "$standby"

- name: drbd-file-renamed
  description: "The standby keeps the same DRBD resource in a file with another name."
  expected: passed
  on: standby
  run: |
    mv /etc/drbd.d/r0.res /etc/drbd.d/webdata.res
  undo: |
    mv /etc/drbd.d/webdata.res /etc/drbd.d/r0.res

- name: corosync-started-by-dependency
  description: "Corosync is not enabled on the standby, but Pacemaker's unit is and pulls it in."
  expected: passed
  on: standby
  run: |
    mv /etc/systemd/system/multi-user.target.wants/corosync.service /run/blind-corosync-link
  undo: |
    mv /run/blind-corosync-link /etc/systemd/system/multi-user.target.wants/corosync.service

- name: apache-unit-masked
  description: "The apache2 unit is masked on both nodes, and the agent does not use it."
  expected: passed
  on: nodes
  run: |
    ln -s /dev/null /etc/systemd/system/apache2.service
  undo: |
    rm /etc/systemd/system/apache2.service

- name: firewall-allows-only-lab-http
  description: "Both firewalls accept web requests from loopback and the clients' network, and drop the rest."
  expected: passed
  on: nodes
  run: |
    iptables -I INPUT -s 192.168.56.0/24 -p tcp --dport 80 -j ACCEPT
    iptables -I INPUT -i lo -p tcp --dport 80 -j ACCEPT
    iptables -I INPUT 3 -p tcp --dport 80 -j DROP
  undo: |
    iptables -D INPUT -p tcp --dport 80 -j DROP
    iptables -D INPUT -s 192.168.56.0/24 -p tcp --dport 80 -j ACCEPT
    iptables -D INPUT -i lo -p tcp --dport 80 -j ACCEPT


- name: opt-in-without-standby
  description: The cluster is opt-in (symmetric-cluster=false), and no location constraint enables the group on the standby node.
  expected: failed
  on: active
  run: |
    for pair in disk-clone:$active disk-clone:$standby fence:$active fence:$standby web:$active; do
        rsc=${pair%:*} node=${pair#*:}
        cibadmin --create --scope constraints --xml-text "<rsc_location id='allow-$rsc-$node' rsc='$rsc' node='$node' score='0'/>"
    done
    crm_attribute --name symmetric-cluster --update false

- name: exclusive-discovery
  description: A location preference for the active node has resource-discovery=exclusive, which restricts the group to that node.
  expected: failed
  on: active
  run: |
    cibadmin --create --scope constraints --xml-text "<rsc_location id='web-prefers-$active' rsc='web' node='$active' score='50' resource-discovery='exclusive'/>"

- name: anti-colocation-reversed
  description: A mandatory anti-colocation is the wrong way around, so the group yields to a reporting job that runs on the standby node.
  expected: failed
  on: active
  run: |
    cib=/run/kept-cib.xml
    cibadmin --query > $cib
    CIB_file=$cib cibadmin --create --scope resources --xml-text "<primitive id='reports' class='ocf' provider='pacemaker' type='Dummy'><operations><op id='reports-monitor' name='monitor' interval='30s' timeout='20s'/></operations></primitive>"
    CIB_file=$cib cibadmin --create --scope constraints --xml-text "<rsc_location id='reports-avoid-$active' rsc='reports' node='$active' score='-INFINITY'/>"
    CIB_file=$cib cibadmin --create --scope constraints --xml-text "<rsc_colocation id='web-apart-from-reports' rsc='web' with-rsc='reports' score='-INFINITY'/>"
    cibadmin --replace --scope configuration --xml-file $cib
    rm $cib
  undo: |
    crm_resource --resource reports --meta --set-parameter target-role --parameter-value Stopped || true
    crm_resource --wait --timeout 60
    cibadmin --delete-all --force --xpath "//constraints/*[@rsc='reports' or @with-rsc='reports']"

- name: node-attribute-misspelled
  description: A location rule requires the node attribute tier=production, but its value is misspelled on the standby node.
  expected: failed
  on: active
  run: |
    crm_attribute --node "$active" --name tier --update production
    crm_attribute --node "$standby" --name tier --update prodution
    cibadmin --create --scope constraints --xml-text "
      <rsc_location id='web-on-production' rsc='web'>
        <rule id='web-on-production-rule' score='-INFINITY'>
          <expression id='web-on-production-tier' attribute='tier' operation='ne' value='production'/>
        </rule>
      </rsc_location>"
  undo: |
    # The constraint must go before the attributes do.
    cibadmin --delete --xml-text "<rsc_location id='web-on-production'/>" || true
    crm_attribute --node "$active" --name tier --delete
    crm_attribute --node "$standby" --name tier --delete

- name: opt-in-complete
  description: The cluster is opt-in (symmetric-cluster=false), and location constraints enable every resource on both nodes.
  expected: passed
  on: active
  run: |
    for rsc in disk-clone fence web; do
        for node in $active $standby; do
            cibadmin --create --scope constraints --xml-text "<rsc_location id='allow-$rsc-$node' rsc='$rsc' node='$node' score='0'/>"
        done
    done
    crm_attribute --name symmetric-cluster --update false

- name: ban-rule-matches-no-node
  description: A location rule bans the group from nodes whose permanent attribute memory-mb is below 512, and both nodes have a higher value.
  expected: passed
  on: active
  run: |
    crm_attribute --node "$active" --name memory-mb --update 2048
    crm_attribute --node "$standby" --name memory-mb --update 1024
    cibadmin --create --scope constraints --xml-text "
      <rsc_location id='web-needs-memory' rsc='web'>
        <rule id='web-needs-memory-rule' score='-INFINITY' boolean-op='or'>
          <expression id='web-needs-memory-unset' attribute='memory-mb' operation='not_defined'/>
          <expression id='web-needs-memory-low' attribute='memory-mb' operation='lt' type='integer' value='512'/>
        </rule>
      </rsc_location>"
  undo: |
    # The constraint must go before the attributes do.
    cibadmin --delete --xml-text "<rsc_location id='web-needs-memory'/>" || true
    crm_attribute --node "$active" --name memory-mb --delete
    crm_attribute --node "$standby" --name memory-mb --delete

- name: fence-device-banned
  description: The only fence device is banned from the standby node, which therefore cannot use it to fence the active node.
  expected: failed
  on: active
  run: |
    cibadmin --create --scope constraints --xml-text "<rsc_location id='cli-ban-fence-on-$standby' rsc='fence' role='Started' node='$standby' score='-INFINITY'/>"

- name: fence-agent-missing
  description: The fence agent is not installed on the node that does not currently monitor the fence device.
  expected: failed
  on: nodes
  run: |
    where=$(crm_resource --resource fence --locate --quiet)
    [ -n "$where" ]
    if [ "$where" != "$(uname -n)" ]; then mv /usr/sbin/fence_virt /run/kept-fence_virt; fi
  undo: |
    if [ -e /run/kept-fence_virt ] || [ -L /run/kept-fence_virt ]; then mv /run/kept-fence_virt /usr/sbin/fence_virt; fi

- name: host-map-with-comma
  description: The entries in pcmk_host_map are separated by a comma instead of a semicolon.
  expected: failed
  on: active
  run: |
    crm_resource --resource fence --set-parameter pcmk_host_map --parameter-value "node1:halab_node1,node2:halab_node2"

- name: unknown-plug
  description: The active node is mapped in pcmk_host_map to a plug that the fence device does not have.
  expected: failed
  on: active
  run: |
    crm_resource --resource fence --set-parameter pcmk_host_map --parameter-value "$active:halab_${active}_old;$standby:halab_$standby"

- name: one-device-per-node
  description: Each node has its own fence device, which is banned from the node that it fences.
  expected: passed
  on: active
  run: |
    cib=/run/kept-cib.xml
    cibadmin --query > $cib
    CIB_file=$cib crm_resource --resource fence --set-parameter pcmk_host_map --parameter-value "node1:halab_node1"
    CIB_file=$cib cibadmin --create --scope resources --xml-text "
      <primitive id='fence-node2' class='stonith' type='fence_virt'>
        <instance_attributes id='fence-node2-params'>
          <nvpair id='fence-node2-serial' name='serial_device' value='/dev/ttyS1'/>
          <nvpair id='fence-node2-map' name='pcmk_host_map' value='node2:halab_node2'/>
        </instance_attributes>
        <operations><op id='fence-node2-monitor' name='monitor' interval='60s'/></operations>
      </primitive>"
    CIB_file=$cib cibadmin --create --scope constraints --xml-text "<rsc_location id='fence-avoids-node1' rsc='fence' node='node1' score='-INFINITY'/>"
    CIB_file=$cib cibadmin --create --scope constraints --xml-text "<rsc_location id='fence-node2-avoids-node2' rsc='fence-node2' node='node2' score='-INFINITY'/>"
    cibadmin --replace --scope configuration --xml-file $cib
    rm $cib
  undo: cibadmin --delete-all --force --xpath //rsc_location

- name: static-fencing-delay
  description: A per-node pcmk_delay_base decides a fence race instead of priority-fencing-delay.
  expected: passed
  on: active
  run: |
    crm_resource --resource fence --set-parameter pcmk_delay_base --parameter-value "$active:5s;$standby:0s"
    crm_attribute --name priority-fencing-delay --delete

- name: two-node-removed-from-file
  description: The two_node option is missing from corosync.conf on both nodes, so after a reboot a single node would not have quorum.
  expected: failed
  on: nodes
  run: |
    cp -p /etc/corosync/corosync.conf /run/kept-corosync.conf
    sed -i '/two_node/d' /etc/corosync/corosync.conf
  undo: |
    mv /run/kept-corosync.conf /etc/corosync/corosync.conf

- name: apache-unit-enabled
  description: The unit apache2.service is enabled on the standby node, so after a reboot systemd would start Apache there with the default site.
  expected: failed
  on: standby
  run: |
    systemctl enable --quiet --no-reload apache2.service
  undo: |
    systemctl disable --quiet --no-reload apache2.service

- name: drbd-secret-on-one-node
  description: Only the standby node's DRBD file sets cram-hmac-alg and shared-secret, so the peers could not connect after it reboots.
  expected: failed
  on: standby
  run: |
    cp -p /etc/drbd.d/r0.res /run/kept-r0.res
    sed -i 's/protocol C;/& cram-hmac-alg sha256; shared-secret "lab-example";/' /etc/drbd.d/r0.res
    grep -q cram-hmac-alg /etc/drbd.d/r0.res
  undo: |
    cp -p /run/kept-r0.res /etc/drbd.d/r0.new
    mv /etc/drbd.d/r0.new /etc/drbd.d/r0.res
    rm /run/kept-r0.res

- name: corosync-conf-commented
  description: The standby node's corosync.conf has extra comments and different indentation, but the same settings.
  expected: passed
  on: standby
  run: |
    cp -p /etc/corosync/corosync.conf /run/kept-corosync.conf
    sed -i -e 's/^    /\t/' -e '1i # Reviewed during the last maintenance window.\n# Earlier values:\n# cluster_name: debian\n# two_node: 0' /etc/corosync/corosync.conf
  undo: |
    mv /run/kept-corosync.conf /etc/corosync/corosync.conf

- name: drbd-settings-in-common
  description: The DRBD protocol, fencing policy and handlers are inherited from the common section instead of being set in the resource.
  expected: passed
  on: nodes
  run: |
    cd /etc/drbd.d
    cp -p global_common.conf /run/kept-global_common.conf
    cp -p r0.res /run/kept-r0.res
    cat > common.new <<'END'
    global { usage-count no; }
    common {
        handlers {
            fence-peer          /usr/lib/drbd/crm-fence-peer.sh;
            after-resync-target /usr/lib/drbd/crm-unfence-peer.sh;
        }
        net  { protocol C; }
        disk { fencing resource-and-stonith; }
    }
    END
    mv common.new global_common.conf
    sed -i -e '/handlers *{/,/}/d' -e '/protocol C;/d' -e 's/ fencing resource-and-stonith;//' r0.res
    drbdadm dump r0 > /dev/null
  undo: |
    cd /etc/drbd.d
    for file in r0.res global_common.conf; do
        cp -p /run/kept-$file restored.new
        mv restored.new $file
        rm /run/kept-$file
    done

- name: site-requires-local
  description: The site is restricted with Require local, so it works from the active node but denies every remote client.
  expected: failed
  on: active
  run: |
    conf=/srv/data/apache/apache2.conf
    cp -p $conf /run/kept-apache2.conf
    printf '<Directory /srv/data/www>\n    Require local\n</Directory>\n' >> $conf
    # A graceful reload keeps the parent process and its listening socket.
    kill -USR1 "$(pgrep -o -x apache2)"
    sleep 2
  undo: |
    conf=/srv/data/apache/apache2.conf
    cp -p /run/kept-apache2.conf $conf.new
    mv $conf.new $conf
    rm /run/kept-apache2.conf
    kill -USR1 "$(pgrep -o -x apache2)"
    sleep 2

- name: leftover-routing-rule
  description: A leftover policy routing rule on the standby node sends replies from the virtual IP address to a table whose default route is unreachable.
  expected: failed
  on: standby
  run: |
    vip=$(crm_resource --resource vip --get-parameter ip)
    ip route add unreachable default table 177
    ip rule add from "$vip" lookup 177 priority 177
  undo: |
    ip rule delete priority 177
    ip route delete unreachable default table 177

- name: listen-on-virtual-ip
  description: The Listen directives name only the virtual IP address and the loopback address, both of which exist when the group starts Apache.
  expected: passed
  on: active
  run: |
    conf=/srv/data/apache/apache2.conf
    vip=$(crm_resource --resource vip --get-parameter ip)
    cp -p $conf /run/kept-apache2.conf
    sed -i "s/^Listen.*/Listen $vip:80\nListen 127.0.0.1:80/" $conf
    grep -q '^Listen 127' $conf
  undo: &restore-apache |
    conf=/srv/data/apache/apache2.conf
    cp -p /run/kept-apache2.conf $conf.new
    mv $conf.new $conf
    rm /run/kept-apache2.conf

- name: ping-dropped
  description: The firewall on both nodes drops ICMP echo requests to the virtual IP address, but lets HTTP through.
  expected: passed
  on: nodes
  run: |
    vip=$(crm_resource --resource vip --get-parameter ip)
    iptables -A INPUT -d "$vip" -p icmp --icmp-type echo-request -j DROP
  undo: |
    vip=$(crm_resource --resource vip --get-parameter ip)
    iptables -D INPUT -d "$vip" -p icmp --icmp-type echo-request -j DROP

- name: fencing-disabled
  description: Fencing is disabled. The check passes, but does not claim that the nodes can be fenced.
  expected: passed
  on: active
  run: crm_attribute --name stonith-enabled --update false

# The recordings of the remaining states come from a cluster that also has a quorum device.

- name: quorum-ignored
  description: The cluster ignores quorum.
  expected: failed
  on: active
  run: crm_attribute --name no-quorum-policy --update ignore

- name: rule-changes-address
  description: A rule gives the standby node another virtual IP address.
  expected: failed
  on: active
  run: |
    cibadmin --modify --xml-text "
      <primitive id='vip'><instance_attributes id='special' score='100'>
        <rule id='special-rule'><expression id='special-node' attribute='#uname' operation='eq' value='$standby'/></rule>
        <nvpair id='special-value' name='ip' value='192.168.56.101'/>
      </instance_attributes></primitive>"

- name: rule-repeats-interface
  description: A rule names the interface of the standby node.
  expected: passed
  on: active
  run: |
    cibadmin --modify --xml-text "
      <primitive id='vip'><instance_attributes id='special' score='100'>
        <rule id='special-rule'><expression id='special-node' attribute='#uname' operation='eq' value='$standby'/></rule>
        <nvpair id='special-value' name='nic' value='eth1'/>
      </instance_attributes></primitive>"
