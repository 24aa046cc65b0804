# The glossary of this course, shown by `halab glossary`. Terms from shared lessons are in the
# glossary of the course that those lessons belong to.
format: 1
shared: pacemaker
terms:
  - term: active/active
    aliases: [active-active]
    definition: A cluster layout in which each node runs a different service and is the standby for the other. The term can also mean one service that runs on both nodes at once.
    lesson: resource-groups
  - term: BMC
    definition: Baseboard management controller. A controller inside a server, such as iLO or iDRAC, that can power the server off or reset it over the network.
    lesson: monitoring-and-stonith
  - term: clone
    definition: A Pacemaker resource that runs as several instances, usually one on each node.
    lesson: migrate-to-pacemaker
  - term: communication path
    definition: A link that carries heartbeats, defined in ha.cf by a directive such as ucast or bcast. A production cluster needs at least two independent paths.
    lesson: heartbeat-setup
  - term: constraint
    ambiguous: true
    definition: A rule that tells Pacemaker where resources may run, which must run together, or in which order they start.
    lesson: migrate-to-pacemaker
  - term: Corosync
    definition: The daemon that tracks cluster membership and quorum, and carries messages between the nodes.
    lesson: migrate-to-pacemaker
  - term: deadtime
    definition: How long a node may stay silent before its peer declares it dead and starts a takeover. The default is 30 seconds.
    lesson: heartbeat-setup
  - term: dopd
    definition: Heartbeat's DRBD outdate-peer daemon. When the replication link fails, it marks the secondary's disk as Outdated, so that a takeover cannot promote stale data.
    lesson: dopd
  - term: DRBD
    definition: Distributed Replicated Block Device. It mirrors a disk between two nodes by sending every write over the network.
    lesson: drbddisk
  - term: failback
    definition: Moving resources back to their preferred node after that node has recovered. The auto_failback directive controls whether Heartbeat does this automatically.
    lesson: haresources
  - term: file handle
    definition: The identifier by which an NFS client refers to a file on the server. A handle that the server does not recognise causes the error "Stale file handle".
    lesson: resource-scripts
  - term: flapping
    definition: The repeated moving of a service between nodes, for example because its check fails on both.
    lesson: monitoring-and-stonith
  - term: grace period
    definition: The time after an NFS server starts during which existing clients can reclaim their locks and no new files can be opened. The default is 90 seconds.
    lesson: resource-scripts
  - term: hard mount
    definition: An NFS mount that retries requests until the server responds. Processes block during an outage instead of getting errors. This is the default.
    lesson: nfs-and-ipfail
  - term: haresources
    definition: The file that lists Heartbeat's resource groups and the preferred node of each group. It must be identical on both nodes.
    lesson: haresources
  - term: haresources mode
    definition: The mode, also called v1 or R1-style, in which Heartbeat manages resources itself instead of running Pacemaker. It supports two nodes and does not monitor services.
    lesson: haresources
  - term: Heartbeat
    definition: The classic Linux cluster daemon. Each node sends regular packets, called heartbeats, and takes over its peer's services if the peer stays silent for too long.
    lesson: heartbeat-setup
  - term: initdead
    definition: How long Heartbeat waits for the peer after startup before declaring it dead. It is longer than deadtime, because the network may be slow to come up after a boot.
    lesson: heartbeat-setup
  - term: ipfail
    definition: A Heartbeat helper daemon that hands a node's resources to its peer when the node can reach fewer ping nodes than the peer can.
    lesson: nfs-and-ipfail
  - term: meatware
    definition: The STONITH plugin that relies on an operator. A takeover waits until the operator confirms with meatclient that the peer is off.
    lesson: monitoring-and-stonith
  - term: metadata
    ambiguous: true
    definition: DRBD's own records about a disk, such as the state of its data and the blocks that the peer is missing.
    lesson: drbddisk
  - term: Outdated
    definition: The state of a DRBD disk whose data is consistent but may be stale. DRBD refuses to promote it until it has been resynced.
    lesson: dopd
  - term: partition
    ambiguous: true
    definition: A part of a cluster that has lost contact with the remaining nodes. When two nodes cannot communicate, each forms its own partition.
    lesson: auto-failback
  - term: PDU
    definition: Power distribution unit. A switched PDU can turn its outlets off over the network, so it can serve as a fence device.
    lesson: monitoring-and-stonith
  - term: ping node
    definition: An IP address outside the cluster, typically a router's, that Heartbeat pings to test each node's network connectivity.
    lesson: nfs-and-ipfail
  - term: preferred node
    definition: The node on which a resource group normally runs. Its name is the first field of the group's line in haresources.
    lesson: haresources
  - term: primary
    ambiguous: true
    definition: The DRBD role in which a node can mount the device and write to it.
    lesson: drbddisk
  - term: primitive
    definition: A single Pacemaker resource, as opposed to a group or a clone.
    lesson: migrate-to-pacemaker
  - term: quorum
    definition: The majority of votes that nodes need in order to run resources. In a two-node cluster, the two_node option makes one vote sufficient.
    lesson: migrate-to-pacemaker
  - term: replication link
    definition: The network connection over which DRBD sends writes to its peer.
    lesson: drbddisk
  - term: resource
    definition: Anything that a cluster starts and stops, such as an IP address, a mounted file system or a service.
    lesson: haresources
  - term: resource agent
    ambiguous: true
    definition: The script that Pacemaker calls to start, stop and monitor a resource.
    lesson: migrate-to-pacemaker
  - term: resource group
    definition: The resources on one line of haresources. They move between the nodes together, start from left to right, and stop from right to left.
    lesson: haresources
  - term: resource script
    definition: An executable that Heartbeat calls to control a resource. It must support the actions start, stop and status.
    lesson: resource-scripts
  - term: resource-level fencing
    definition: Preventing a node with stale DRBD data from becoming primary, without powering the node off.
    lesson: dopd
  - term: resync
    definition: The process in which DRBD copies to a node the blocks that changed while the node was disconnected.
    lesson: drbddisk
  - term: secondary
    ambiguous: true
    definition: The DRBD role in which a node receives the primary's writes and refuses all local access to the device.
    lesson: drbddisk
  - term: self-fencing
    definition: A node resetting itself to make sure that its resources stop. Heartbeat does this after a failed stop.
    lesson: migrate-to-pacemaker
  - term: single point of failure
    definition: A component with no redundancy, whose failure takes down the whole service.
    lesson: nfs-and-ipfail
  - term: soft mount
    definition: An NFS mount that returns an error if the server does not respond in time. Processes do not block indefinitely, but writes can be lost.
    lesson: nfs-and-ipfail
  - term: split brain
    definition: A state in which both nodes are running but cannot communicate. Each node declares the other dead, so both run the same services.
    lesson: heartbeat-setup
  - term: split-brain victim
    definition: The node whose changes you discard to recover from a DRBD split brain.
    lesson: drbddisk
  - term: STONITH
    aliases: [fencing]
    definition: Short for "shoot the other node in the head". Before a takeover, the surviving node uses a fence device to power off or reset its peer, so that the two nodes cannot run the same resources.
    lesson: heartbeat-setup
  - term: synchronous replication
    definition: Replication in which a write completes only when it is on the disks of both nodes. DRBD calls it protocol C.
    lesson: drbddisk
  - term: takeover
    ambiguous: true
    definition: The process in which a node starts the resources of a peer that has failed or has released them.
    lesson: heartbeat-setup
  - term: warntime
    definition: How long a node may stay silent before its peer logs a "late heartbeat" warning. These warnings help you choose a safe deadtime.
    lesson: heartbeat-setup
