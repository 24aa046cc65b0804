format: 1
track: heartbeat
title: Linux high availability with classic Heartbeat
lessons:
  - pacemaker/node-setup
  - heartbeat-setup
  - haresources
  - auto-failback
  - nfs-and-ipfail
  - resource-scripts
  - drbddisk
  - dopd
  - resource-groups
  - monitoring-and-stonith
  - migrate-to-pacemaker
