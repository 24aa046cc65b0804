format: 1
title: Apache under Pacemaker, with two links and a quorum device
topology:
  networks: [front, ring]
  machines:
    - { name: node1, role: node, memory: 512 }
    - { name: node2, role: node, memory: 512 }
    - { name: client, role: client, memory: 320, networks: [front] }
setup:
  - { on: client, run: systemctl enable --now corosync-qnetd }
  - on: nodes
    run: |
      cat > /etc/corosync/corosync.conf <<END
      totem {
          version: 2
          cluster_name: test
          token: 5000
          seqno_unchanged_const: 5
      }
      nodelist {
          node {
              name: node1
              nodeid: 1
              ring0_addr: {{node1_ring_ip}}
              ring1_addr: {{node1_ip}}
          }
          node {
              name: node2
              nodeid: 2
              ring0_addr: {{node2_ring_ip}}
              ring1_addr: {{node2_ip}}
          }
      }
      quorum {
          provider: corosync_votequorum
          device {
              model: net
              votes: 1
              timeout: 6000
              sync_timeout: 10000
              net {
                  host: {{client_ip}}
                  algorithm: ffsplit
                  tls: off
              }
          }
      }
      END
      mkdir -p /etc/systemd/system/corosync.service.d
      cat > /etc/systemd/system/corosync.service.d/delay.conf <<'END'
      [Service]
      ExecStartPre=/bin/sh -c 'until [ $(cut -d. -f1 /proc/uptime) -ge 20 ]; do sleep 1; done'
      END
      systemctl daemon-reload
      systemctl enable --now corosync corosync-qdevice pacemaker
  - on: node1
    run: |
      until crm_mon -1 | grep -qF 'Online: [ node1 node2 ]'; do sleep 3; done
      crm --force configure <<END
      property stonith-enabled=true
      op_defaults timeout=60s
      rsc_defaults resource-stickiness=100
      primitive fence stonith:fence_virt params serial_device=/dev/ttyS1 pcmk_host_map="node1:halab_node1;node2:halab_node2"
      primitive vip IPaddr2 params ip={{vip}} cidr_netmask={{prefix}} nic={{device}} op monitor interval=60s timeout=60s op stop timeout=60s
      primitive apache apache params statusurl=http://127.0.0.1/server-status op monitor interval=20s timeout=50s meta migration-threshold=1 failure-timeout=60s
      primitive ping ocf:pacemaker:ping params host_list={{client_ip}} attempts=2 timeout=2 dampen=5s op monitor interval=20s
      clone ping-clone ping
      group web vip apache
      location preferred web 50: node1
      location connected web rule -inf: defined pingd and pingd lt 1
      commit
      END
client: { http: "http://{{vip}}/" }
active: { address: "{{vip}}" }
services: [{ process: apache2 }]
holdSeconds: 25
expect: { maxOutageSeconds: 150, maxRecoverySeconds: 300 }
