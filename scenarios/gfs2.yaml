format: 1
title: GFS2 on multipath iSCSI, with power fencing and SBD
from: { course: production, lessons: [redundant-links, storage-fencing, gfs2, placement] }
files:
  - { from: record-server.py, to: /usr/local/sbin/record-server, mode: "755" }
setup:
  # The lessons run no application on GFS2. This one runs on every node, behind the virtual address.
  - on: node1
    run: |
      touch /srv/shared/records.txt
      pcs constraint order shared-clone then vip
      pcs constraint colocation add vip with shared-clone
      # A failback would wait until the preferred node has mounted the file system.
      pcs resource meta vip resource-stickiness=1000
  - on: nodes
    run: |
      cat > /etc/systemd/system/record-server.service <<END
      [Service]
      ExecStart=/usr/local/sbin/record-server /srv/shared/records.txt
      Restart=always
      [Install]
      WantedBy=multi-user.target
      END
      systemctl enable --now record-server
client:
  http: http://{{vip}}/?$record
  # A full disk can leave part of a refused record at the start of a line.
  read: curl -fsS -m 20 http://{{vip}}/ | sed -E 's/.*(.{13})$/\1/'
  intervalSeconds: 0.5
active: { address: "{{vip}}" }
services: [{ process: dlm_controld, on: nodes }]
data: { path: /srv/shared, shared: true }
switchover: pcs resource move vip
# The nodes share a remote disk, so they replicate nothing. The trial lose-disk makes it fail.
skip: [fail-disk-active, "*stale-*"]
healthy: timeout 20 ls /srv/shared/records.txt
# The monitors run once a minute.
holdSeconds: 70
# Without a path to the disk, multipath queues the I/O for 120 seconds before a monitor can fail.
expect: { maxOutageSeconds: 240, maxRecoverySeconds: 420 }
trials:
  - id: lose-disk
    title: The active node loses all paths to the storage
    steps:
      - { run: iptables -I OUTPUT -p tcp --dport 3260 -j DROP, on: active }
  - id: pause-without-fence-device
    title: The fence device fails, then the active node is paused
    steps:
      - { run: crm_resource -r fence --meta -p target-role -v Stopped, on: standby, seconds: 10 }
      - { fault: hang, on: active }
      - { run: crm_resource -r fence --meta -d target-role, on: active, seconds: 0 }
limits:
  - trials: [freeze-standby-service]
    findings: [fencing]
    reason: >-
      Pacemaker fences the node after its monitor has timed out, and DLM can request a second
      fencing. The lesson "gfs2" explains this.
  - trials: [fill-disk-active]
    findings: [fencing]
    reason: >-
      The monitor writes to the file system, so it can fail on any node. The lesson "gfs2" explains
      this.
