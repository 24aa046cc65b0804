format: 1
title: An NFS server on two nodes with BMCs, a PDU and a fencing delay
topology:
  networks: [front]
  machines:
    - { name: a, role: node, memory: 512 }
    - { name: b, role: node, memory: 512 }
    - { name: client, role: client, memory: 320 }
fenceDevice: { type: bmc, delaySeconds: 4 }
minBootSeconds: 25
files:
  - to: /etc/corosync/corosync.conf
    content: |
      totem {
          version: 2
          cluster_name: pair
      }
      nodelist {
          node {
              name: a
              nodeid: 1
              ring0_addr: {{a_ip}}
          }
          node {
              name: b
              nodeid: 2
              ring0_addr: {{b_ip}}
          }
      }
      quorum {
          provider: corosync_votequorum
          two_node: 1
      }
  - { to: /etc/exports, content: "/srv *(ro,no_subtree_check)\n" }
  - to: /usr/local/sbin/switch-over
    mode: "755"
    content: |
      #!/bin/sh -e
      crm_resource --resource service --ban
      crm_resource --wait
      crm_resource --resource service --clear
setup:
  - { on: nodes, run: systemctl enable --now rpcbind corosync pacemaker }
  - on: a
    run: |
      until crm_mon -1 | grep -qF 'Online: [ a b ]'; do sleep 3; done
      crm --force configure <<END
      property priority-fencing-delay=12s
      rsc_defaults resource-stickiness=100
      primitive bmc stonith:fence_virt params serial_device=/dev/ttyS1 pcmk_host_map="a:halab_a;b:halab_b"
      primitive pdu stonith:fence_virt params serial_device=/dev/ttyS1 pcmk_host_map="a:pdu_a;b:pdu_b"
      fencing_topology a: bmc pdu b: bmc pdu
      primitive nfs nfsserver op monitor interval=20s timeout=60s op start timeout=120s op stop timeout=120s
      primitive vip IPaddr2 params ip={{vip}} cidr_netmask={{prefix}} op monitor interval=30s meta priority=1
      group service nfs vip
      commit
      END
# Each request asks rpc.mountd for the exports, as a new NFSv3 client would.
client: { write: "showmount --exports {{vip}}", intervalSeconds: 1, timeoutSeconds: 3 }
active: { address: "{{vip}}" }
services: [{ process: rpc.mountd }]
switchover: /usr/local/sbin/switch-over
holdSeconds: 20
expect: { maxOutageSeconds: 100, maxRecoverySeconds: 180 }
