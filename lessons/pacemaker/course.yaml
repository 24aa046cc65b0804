format: 1
track: pacemaker
title: Linux high availability with Pacemaker
lessons:
  - node-setup
  - first-cluster
  - virtual-ip
  - nfs-mount
  - drbd
  - web-server
  - print-server
  - failover-policy
  - split-brain
  - fencing
  - drbd-fencing
  - quorum
  - nfs-export
  - nfs-on-drbd
  - shared-disk
  - active-active
  - stop-timeouts
  - monitor-tuning
  - maintenance
  - disaster-recovery
  - hypervisor-watchdog
parts:
  - title: Core
    from: node-setup
    summary: |
      You have built a two-node cluster that fails over a virtual IP address, a
      replicated disk, a web server and a print server. You have also decided
      when it acts by itself, and when it waits for you.

      **This cluster is unsafe, because it has no fencing.** If the nodes lose
      contact, both write to their own copy of the disk, and you must discard
      the changes of one. Do not put it into production. The next part, "Make
      it safe", shows the damage and then prevents it.
  - title: Make it safe
    from: split-brain
    summary: |
      Your cluster now powers off a node before it takes over that node's work,
      and it never promotes an outdated copy of the data. It has what a
      production cluster needs to protect its data.

      Take the remaining lessons in any order. For each, halab offers to set up
      the cluster that it starts from.
  - title: Optional lessons
    from: nfs-export
    optional: true
