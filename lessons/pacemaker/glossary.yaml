# The source of `halab glossary` and docs/learners/glossary.md. `lesson` names the lesson that
# explains the term in bold. `halab lesson lint` reports earlier uses of a term, unless it is
# marked `ambiguous` because it is also an ordinary word.
format: 1
terms:
  - term: active/active
    aliases: [active-active]
    definition: A cluster in which every node does useful work. Either each node runs its own service and can take over the others, or one service runs on all nodes at once.
    lesson: active-active
  - term: active/passive
    definition: A cluster design in which the active node runs the service and the passive node stands ready to take over.
    lesson: node-setup
  - term: activity log
    definition: DRBD's list of recently written 4 MiB extents. After a primary crashes, DRBD resyncs these extents because writes to them may have been in flight.
    lesson: drbd
  - term: alert agent
    definition: A script that Pacemaker calls on node, fencing and resource events, for example to send an email.
    lesson: failover-policy
  - term: anti-colocation
    definition: A colocation constraint with a negative score, which keeps two resources apart. With -INFINITY, one of them stops when only one node is left.
    lesson: active-active
  - term: ARP cache
    definition: A machine's table of the MAC addresses that belong to IP addresses on its network. After an IP address moves, the entry is wrong until it expires or is updated.
    lesson: node-setup
  - term: asynchronous replication
    definition: A write completes before it has reached the peer (DRBD's protocol A). Writes do not wait for the round trip, but a failover can lose the most recent ones.
    lesson: drbd
  - term: blocked
    ambiguous: true
    definition: The state of a resource on which Pacemaker takes no further action, usually because a stop failed and fencing is disabled. An administrator must investigate and clean up.
    lesson: nfs-mount
  - term: BMC
    definition: Baseboard management controller. It controls a server's power independently of the operating system, over IPMI or Redfish, and is the most common fence device.
    lesson: fencing
  - term: Booth
    definition: A ticket manager for automatic failover between Pacemaker clusters at different sites. Only the site that holds the ticket may run the service. An arbitrator at a third site breaks ties.
    lesson: disaster-recovery
  - term: CIB
    definition: The Cluster Information Base, which holds the cluster's configuration and status as XML. Pacemaker replicates it to all nodes. You change it with a command on any one node, never by editing a file.
    lesson: first-cluster
  - term: cibadmin
    definition: The low-level command that reads and changes the CIB as XML. pcs and crmsh offer a simpler syntax for the same changes.
    lesson: first-cluster
  - term: clone
    definition: A resource that runs as several instances at once, usually one on each node.
    lesson: drbd
  - term: cluster
    definition: A group of machines that provide a service together. If one machine fails, another takes over its work.
    lesson: node-setup
  - term: cluster file system
    definition: A file system, such as GFS2 or OCFS2, that several nodes can mount at once because they coordinate their locks. It requires fencing.
    lesson: active-active
  - term: colocation
    definition: A constraint that places a resource on the same node as another resource. With a negative score, it keeps the two apart.
    lesson: nfs-mount
  - term: congestion policy
    definition: What DRBD does when the replication link cannot keep up. With block, writes wait. With pull-ahead, DRBD suspends replication and resyncs later.
    lesson: disaster-recovery
  - term: consensus timeout
    definition: How long Corosync waits for the nodes to agree on a new membership after the token is lost. By default, it is 1.2 times the token timeout.
    lesson: virtual-ip
  - term: constraint
    definition: A rule that sets where a resource may run (location), which resources run together (colocation), or which resource starts first (order).
    lesson: virtual-ip
  - term: Corosync
    definition: The cluster's communication layer. It tracks membership, determines quorum and delivers messages between the nodes.
    lesson: first-cluster
  - term: crash recovery
    ambiguous: true
    definition: The work that a service does at startup after an unclean shutdown, such as replaying its journal. The start timeout must allow for it.
    lesson: stop-timeouts
  - term: crmsh
    definition: A command-line tool for configuring and managing a Pacemaker cluster. It is the standard tool on SUSE, and its command is `crm`.
    lesson: first-cluster
  - term: DC
    aliases: [designated controller]
    definition: The node whose Pacemaker makes the decisions for the whole cluster. The nodes elect the DC, and they elect a new one if it leaves.
    lesson: first-cluster
  - term: delegation
    definition: An NFSv4 server's permission for one client to handle a file's opens and locks locally, until the server recalls it.
    lesson: nfs-on-drbd
  - term: disaster recovery
    definition: Restoring a service after the loss of a whole site, usually from a replica or a backup at a second site. It is abbreviated DR.
    lesson: disaster-recovery
  - term: DRBD
    definition: The Distributed Replicated Block Device. It mirrors a disk between nodes by sending every write over the network.
    lesson: drbd
  - term: drop-in
    ambiguous: true
    definition: A file that overrides part of a systemd unit without changing the packaged unit file. `systemctl edit` creates one.
    lesson: print-server
  - term: fabric fencing
    definition: Fencing that leaves a node running but cuts off its access to the storage or the network.
    lesson: fencing
  - term: fail count
    definition: The number of failures that Pacemaker has recorded for a resource on a node. A cleanup resets it.
    lesson: virtual-ip
  - term: failback
    definition: The move of a service back to its original node after that node has recovered.
    lesson: virtual-ip
  - term: failover
    definition: An unplanned move of a service to another node after a failure. A planned move is a switchover.
    lesson: node-setup
  - term: failure-timeout
    definition: The meta attribute that sets how long after its most recent failure a resource's fail count expires. By default, failures remain until an administrator cleans them up.
    lesson: failover-policy
  - term: false alarm
    ambiguous: true
    definition: A monitor failure that is not caused by a real fault, for example during a planned restart. The cluster's recovery can turn it into a real outage.
    lesson: monitor-tuning
  - term: fence agent
    definition: A program that controls one type of fence device, such as `fence_ipmilan` or `fence_virt`.
    lesson: fencing
  - term: fence device
    definition: The hardware or service that the cluster uses to fence a node, such as a server's management controller, a switched power outlet or a hypervisor.
    lesson: first-cluster
  - term: fence loop
    definition: Two nodes that cannot reach each other take turns to boot and fence their peer. Corosync's `wait_for_all` option prevents this.
    lesson: fencing
  - term: fence race
    aliases: [death match]
    definition: Two nodes lose contact and try to fence each other at the same time. Delaying the fencing of one node lets that node survive.
    lesson: fencing
  - term: fencing
    aliases: [STONITH]
    definition: Forcing an unresponsive node to stop, by cutting its power or its access to storage, before another node takes over its resources. STONITH stands for "shoot the other node in the head".
    lesson: first-cluster
  - term: fencing policy
    definition: The DRBD setting that determines what a primary does when it loses its peer. With `resource-and-stonith`, it suspends writes and calls the `fence-peer` handler. The default, `dont-care`, does nothing.
    lesson: drbd-fencing
  - term: fencing topology
    definition: The order in which Pacemaker tries the fence devices for a node. All devices on a level must succeed. If a level fails, Pacemaker tries the next.
    lesson: quorum
  - term: fsid
    definition: The export option that sets the file system identifier in NFS file handles. It must be the same on every node that serves the export.
    lesson: nfs-export
  - term: grace period
    definition: The time after an NFS server starts in which existing clients can reclaim their open files and locks. The server refuses new opens and locks until it ends.
    lesson: nfs-export
  - term: gratuitous ARP
    definition: An unsolicited ARP broadcast that announces the new MAC address for an IP address. Without it, clients keep sending to the old node until their ARP cache entries expire.
    lesson: node-setup
  - term: group
    ambiguous: true
    definition: An ordered list of resources that run on the same node. They start in the listed order and stop in reverse order.
    lesson: nfs-mount
  - term: hard mount
    definition: An NFS mount that retries indefinitely when the server does not respond, so applications hang instead of getting an error. It is the default.
    lesson: nfs-mount
  - term: heuristics
    definition: Commands that corosync-qdevice runs on each node. In a tie, the QNetd server prefers the partition in which they succeed.
    lesson: quorum
  - term: INFINITY
    definition: The highest possible score, equal to 1,000,000. Only -INFINITY overrides it, and -INFINITY always bans a resource from a node.
    lesson: virtual-ip
  - term: iSCSI
    definition: A protocol that carries SCSI commands over TCP. The server is the target and its clients are initiators, which see its disks as if they were local.
    lesson: shared-disk
  - term: latency
    ambiguous: true
    definition: The time that one operation takes, such as a write or a network round trip. Synchronous replication adds the link's latency to every write.
    lesson: drbd
  - term: lease time
    definition: The minimum time for which an NFSv4 server keeps the open files and locks of a client that has stopped responding. The default is 90 seconds.
    lesson: nfs-export
  - term: LUN
    definition: Logical unit number. In everyday use, one of the disks that a storage array or an iSCSI target exports.
    lesson: shared-disk
  - term: magic close
    definition: Writing `V` to the watchdog device just before closing it. This disarms the timer, so that the watchdog daemon can stop without causing a reset.
    lesson: hypervisor-watchdog
  - term: maintenance mode
    definition: A mode in which Pacemaker does not start, stop or monitor resources. It can apply to the cluster, a node or a resource. Running services keep running, but they do not fail over.
    lesson: failover-policy
  - term: Mandatory
    definition: The default kind of order constraint. The second resource starts only after the first has started, and stops before the first stops.
    lesson: drbd
  - term: membership
    definition: The list of nodes that can currently communicate with each other. Corosync maintains it.
    lesson: first-cluster
  - term: meta attribute
    definition: A resource setting for Pacemaker itself, such as stickiness. In contrast, a parameter is passed to the resource agent.
    lesson: virtual-ip
  - term: metadata
    ambiguous: true
    definition: DRBD's own records about a disk, including the bitmap of out-of-sync blocks and the activity log. Internal metadata is stored at the end of the backing device.
    lesson: drbd
  - term: migration-threshold
    definition: The meta attribute that sets how many failures ban a resource from a node. The ban lasts until the fail count expires or is cleaned up. The default is INFINITY.
    lesson: failover-policy
  - term: MMP
    definition: Multiple mount protection, an ext4 feature that refuses to mount a file system that another node is using. It does not replace fencing.
    lesson: shared-disk
  - term: mod_status
    definition: The Apache module that serves a status page, usually at /server-status. The apache resource agent fetches this page to check that the server responds.
    lesson: web-server
  - term: monitor
    ambiguous: true
    definition: The operation in which a resource agent checks whether its resource is working. Pacemaker repeats it at the interval that you configure.
    lesson: virtual-ip
  - term: multipath
    definition: The Linux layer that combines several paths to the same LUN into one device under /dev/mapper, so that I/O survives the loss of a path.
    lesson: shared-disk
  - term: node
    definition: A machine that is a member of the cluster.
    lesson: node-setup
  - term: on-fail
    definition: The operation setting that determines how Pacemaker responds when the operation fails. A monitor defaults to restart. A stop defaults to fence, or to block if fencing is disabled.
    lesson: failover-policy
  - term: order
    ambiguous: true
    definition: A constraint that makes one resource start before another. The resources stop in reverse order.
    lesson: nfs-mount
  - term: orphan
    definition: A resource that is still running but is no longer in the configuration. By default, Pacemaker stops it.
    lesson: nfs-export
  - term: Outdated
    ambiguous: true
    definition: The state of a DRBD disk whose data is consistent but may be stale. DRBD refuses to promote it until it has been resynced, unless you force the promotion.
    lesson: drbd-fencing
  - term: Pacemaker
    definition: The cluster resource manager. It decides which node runs each resource, and it starts, monitors and stops the resources.
    lesson: first-cluster
  - term: partition
    ambiguous: true
    definition: A set of nodes that can communicate with each other. A healthy cluster is one partition, and a network failure can split it into several.
    lesson: first-cluster
  - term: pcs
    definition: A command-line tool for configuring and managing a Pacemaker cluster. It is the standard tool on Red Hat.
    lesson: first-cluster
  - term: PDU
    definition: Power distribution unit, a rack power strip. A switched PDU can turn off its outlets remotely, so it can serve as a fence device.
    lesson: fencing
  - term: pe-input
    definition: A file in /var/lib/pacemaker/pengine that holds the CIB from which the scheduler computed a transition. crm_simulate can replay it.
    lesson: maintenance
  - term: peer authentication
    definition: DRBD peers prove to each other that they know a shared secret (`cram-hmac-alg` and `shared-secret`). It is off by default, and it does not encrypt the traffic.
    lesson: drbd
  - term: persistent reservation
    definition: A SCSI feature that makes a disk accept writes only from nodes with a registered key. `fence_scsi` fences a node by removing its key.
    lesson: shared-disk
  - term: power fencing
    definition: Fencing that cuts a node's power.
    lesson: fencing
  - term: primitive
    definition: The name that crmsh and the CIB use for a single resource, as opposed to a group or a clone.
    lesson: virtual-ip
  - term: probe
    definition: A one-off monitor operation that Pacemaker runs on every node to find out whether a resource is already active there.
    lesson: virtual-ip
  - term: promotable
    definition: A promotable clone has instances in two roles, Promoted and Unpromoted. For DRBD, the promoted instance is the primary.
    lesson: drbd
  - term: QNetd server
    aliases: [witness]
    ambiguous: true
    definition: A machine outside the cluster that runs corosync-qnetd. When the nodes lose contact, it decides which partition gets the vote of the quorum device.
    lesson: quorum
  - term: quorum
    definition: The number of votes that a partition needs to run resources, normally more than half of all votes. In a two-node cluster, two_node makes one vote enough.
    lesson: first-cluster
  - term: quorum device
    definition: A voter that is not a cluster node. On each node, corosync-qdevice asks a QNetd server for its vote and passes the answer to Corosync.
    lesson: quorum
  - term: reboot loop
    definition: A machine is reset over and over because the fault that triggers the reset survives each reboot.
    lesson: hypervisor-watchdog
  - term: reclaim
    ambiguous: true
    definition: After an NFS server restarts or fails over, its clients ask for the locks that they held before. They can do so only during the grace period.
    lesson: nfs-on-drbd
  - term: replication link
    definition: The network connection over which DRBD sends writes to its peer. It can fail while the cluster network keeps working.
    lesson: drbd
  - term: resource
    definition: Anything that the cluster starts, monitors and stops, such as an IP address, a file system or a daemon.
    lesson: first-cluster
  - term: resource agent
    definition: A script that Pacemaker calls to start, stop and monitor one type of resource.
    lesson: virtual-ip
  - term: resource-level fencing
    definition: Preventing a node with stale DRBD data from becoming primary, without powering the node off. With Pacemaker, a DRBD handler adds a constraint that forbids the promotion.
    lesson: drbd
  - term: resync
    definition: DRBD copies to a node the blocks that it has missed. Until the resync finishes, that node's disk is Inconsistent and the node cannot take over.
    lesson: drbd
  - term: rolling update
    aliases: [rolling upgrade]
    definition: Updating one node at a time while the other nodes run the services.
    lesson: maintenance
  - term: RPO
    definition: The recovery point objective, or how much recent data you can afford to lose in a disaster. It is expressed as a length of time.
    lesson: disaster-recovery
  - term: RTO
    definition: The recovery time objective, or how long a service may be down after a disaster.
    lesson: disaster-recovery
  - term: SBD
    definition: STONITH Block Device, the daemon that feeds a node's watchdog. Diskless SBD does so only while the node has quorum and Pacemaker is healthy. With a shared disk, SBD also resets the node when a peer writes a poison pill to its slot.
    lesson: quorum
  - term: score
    definition: A number that expresses how suitable a node is for a resource. The resource runs on the node with the highest score, and never on a node whose total score is negative.
    lesson: virtual-ip
  - term: self-fencing
    definition: A node resets itself, usually through its watchdog. The other nodes can assume that it has stopped once a timeout has passed.
    lesson: quorum
  - term: server scope
    definition: The name by which an NFSv4.1 or later server identifies itself. Clients reclaim their locks after a failover only if the new server has the same scope.
    lesson: nfs-on-drbd
  - term: single point of failure
    aliases: [SPOF]
    definition: A component with no redundancy. If it fails, the service fails too.
    lesson: nfs-mount
  - term: socket activation
    definition: A systemd feature that listens on a service's socket and starts the service when a client connects. It can start a clustered service on the wrong node.
    lesson: print-server
  - term: soft mount
    definition: An NFS mount that returns an error after a limited number of retries. Applications do not hang, but writes can be lost.
    lesson: nfs-mount
  - term: split brain
    definition: A state in which the nodes cannot communicate and each partition runs the same resources. If both write to the data, it is corrupted or the copies diverge.
    lesson: first-cluster
  - term: split-brain survivor
    definition: The node whose data is kept when you resolve a DRBD split brain. DRBD resynchronises the victim from it.
    lesson: split-brain
  - term: stacked resource
    definition: A DRBD resource whose backing device is another DRBD resource. DRBD 8.4 needs stacking to keep a third replica; DRBD 9 does not.
    lesson: disaster-recovery
  - term: stale file handle
    definition: The NFS error that a client gets when the server no longer recognises the file or export that a handle refers to.
    lesson: nfs-export
  - term: standby
    definition: A mode in which a node remains a cluster member and keeps its vote, but runs no resources.
    lesson: virtual-ip
  - term: stickiness
    definition: A score that Pacemaker adds to the node where a resource is currently running, so that the resource does not move without a good reason.
    lesson: virtual-ip
  - term: stop timeout
    ambiguous: true
    definition: How long Pacemaker waits for a resource to stop, 20 seconds by default. If it expires, Pacemaker fences the node, or blocks the resource if fencing is disabled.
    lesson: stop-timeouts
  - term: switchover
    definition: A planned move of a service to another node. The old node cooperates by stopping the service first.
    lesson: node-setup
  - term: synchronous replication
    aliases: [protocol C]
    definition: A write completes only when it is on both nodes' disks. While the peers are connected, a failover loses no completed write, but every write waits for a network round trip.
    lesson: drbd
  - term: systemd resource
    ambiguous: true
    definition: A cluster resource that Pacemaker starts and stops as a systemd unit. Its monitor checks only whether the unit is active, so it does not detect a hung service.
    lesson: print-server
  - term: token
    definition: A message that circulates among the Corosync nodes and grants the right to send. If it does not arrive within the token timeout, the nodes form a new membership.
    lesson: first-cluster
  - term: transition
    ambiguous: true
    definition: The actions that the DC's scheduler computes from one state of the CIB, and the order in which they must run.
    lesson: maintenance
  - term: two_node
    definition: The Corosync option that makes one vote enough for quorum in a two-node cluster. The survivor of a node failure keeps quorum, but so do both partitions after a network split.
    lesson: first-cluster
  - term: UNCLEAN
    definition: The status of a node whose state the cluster does not know. Pacemaker must fence the node before it starts the node's resources elsewhere.
    lesson: fencing
  - term: unmanaged
    definition: The state of a resource with is-managed=false. Pacemaker still monitors the resource and counts its failures, but does not start or stop it.
    lesson: failover-policy
  - term: utilization
    definition: Attributes that state a node's capacity and a resource's needs. Pacemaker ignores them unless you change `placement-strategy` from its default.
    lesson: active-active
  - term: virtual IP address
    aliases: [VIP, virtual IP, floating IP, service IP]
    definition: An IP address that belongs to a service instead of a node. It moves to whichever node currently runs the service.
    lesson: node-setup
  - term: wait_for_all
    definition: The Corosync option that denies quorum to a newly started node until it has seen all the other nodes. two_node enables it automatically.
    lesson: first-cluster
  - term: watchdog
    definition: A timer, usually in hardware, that resets the machine unless a process keeps restarting (feeding) it.
    lesson: quorum
  - term: watchdog daemon
    definition: The process that keeps restarting a watchdog's timer while its health checks pass. Examples are SBD, systemd and Debian's `watchdog`.
    lesson: hypervisor-watchdog
  - term: XPath
    definition: A query language that selects parts of an XML document. `//primitive[@id="vip"]` selects the resource with the id vip.
    lesson: first-cluster
