format: 1
title: Apache on DRBD, with a quorum device and diskless SBD
from: { course: pacemaker, lessons: [monitor-tuning, quorum] }
setup:
  # The scenario's client replaces that of the lessons.
  - { on: all, run: systemctl disable --now customer }
client:
  http: http://{{vip}}/keep?$record
  contains: kept $record
  # A full disk can leave part of a refused record at the start of a line.
  read: curl -fsS -m 20 http://{{vip}}/records/all.txt | sed -E 's/.*(.{13})$/\1/'
  intervalSeconds: 0.4
active: { address: "{{vip}}" }
services: [{ process: apache2, port: 80 }]
data: { path: /srv/data, shared: true }
switchover: pcs resource move web
healthy: "corosync-quorumtool | grep 'Total votes: *3'"
expect: { maxOutageSeconds: 120, maxRecoverySeconds: 300 }
trials:
  - id: pause-without-fence-device
    title: The fence device fails, then the active node is paused
    steps:
      - { run: crm_resource -r fence --meta -p target-role -v Stopped, on: standby, seconds: 10 }
      - { fault: hang, on: active }
      - { run: crm_resource -r fence --meta -d target-role, on: active, seconds: 0 }
  - id: isolate-except-qnetd
    title: The active node can reach only the QNetd server
    steps:
      - on: active
        run: |
          iptables -A INPUT -i eth1 -p tcp --sport 5403 -j ACCEPT
          iptables -A INPUT -i eth1 -j DROP
      - { run: iptables -F INPUT, on: active, seconds: 0 }
limits:
  - trials: [block-port-80]
    findings: [outage]
    reason: >-
      The monitor connects to localhost, so it does not notice a firewall. The lesson "web-server"
      explains this.
  - trials: [pause-without-fence-device]
    findings: [two-active, outage]
    reason: >-
      An emulated watchdog pauses with its VM, so the peer assumes a reset that has not happened.
      The lesson "quorum" explains this.
  - trials: [isolate-except-qnetd]
    findings: [outage]
    reason: >-
      With a separate path to the QNetd server, the active node wins the vote even if no client can
      reach it. The lesson "quorum" explains this.
