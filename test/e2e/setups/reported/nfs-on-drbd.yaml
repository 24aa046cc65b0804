- name: server-masked-on-idle-node
  task: serve
  expected: failed
  why: >-
    The unit is masked instead of disabled on the idle node. The agent starts the server through
    systemd, so a failover fails. This report describes masked NFS units on a single server:
    https://github.com/secureblue/secureblue/issues/2354
  apply:
    - on: [node1, node2]
      run: |
        if mountpoint -q /srv/data; then exit 0; fi
        systemctl mask nfs-server
        [ "$(systemctl is-enabled nfs-server)" = masked ]

- name: address-before-export
  task: serve
  expected: failed
  why: >-
    The address starts before the export, so a client that writes during a failover gets an error.
    TrueNAS also let clients reach the new server before it was ready:
    https://github.com/truenas/middleware/pull/13419
  apply:
    - on: [node1]
      run: |
        pcs resource group add files vip --before share
        crm_resource --wait

- name: dotted-netmask
  task: serve
  expected: passed
  why: >-
    The export names the same network with a dotted netmask, as in
    https://github.com/davidvossel/phd/blob/master/scenarios/nfs-active-passive.scenario
  apply:
    - on: [node1]
      run: |
        crm_resource -r share -g clientspec > /root/share.clientspec
        IFS=/ read -r net bits < /root/share.clientspec
        m=$((0xffffffff << (32 - bits)))
        spec=$net/$((m >> 24 & 255)).$((m >> 16 & 255)).$((m >> 8 & 255)).$((m & 255))
        crm_resource -r share -p clientspec -v "$spec"
        crm_resource --wait
        [ "$(crm_resource -r share -g clientspec)" = "$spec" ]
        crm_resource -r share --locate | grep 'is running on'
