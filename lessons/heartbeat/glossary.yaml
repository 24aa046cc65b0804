# The glossary of this course, shown by `halab glossary`. Terms from shared lessons are in the
# glossary of the course that those lessons belong to.
format: 1
shared: pacemaker
terms:
  - term: Heartbeat
    definition: The program that watches the other node and takes its work over when it is silent for too long. The packets that it sends are heartbeats.
    lesson: the-pair
  - term: deadtime
    definition: How long a node may be silent before the other takes it for dead, and takes over.
    lesson: the-pair
  - term: initdead
    definition: How long a node that has just started listens for the other one, before it takes it for dead and goes on alone.
    lesson: the-pair
  - term: split brain
    definition: Both nodes live, neither hears the other, and each believes that it is the only one left. Then both do the work of both.
    lesson: the-pair
  - term: take-over
    ambiguous: true
    definition: What a node does with the resources of one that is dead, or that gives them up.
    lesson: the-pair
  - term: haresources
    definition: The file that says what a pair is to keep running, and which node is the home of what. It must be the same on both.
    lesson: one-address
  - term: resource
    definition: "Anything that a cluster starts and stops: an address, a mounted disk, a service."
    lesson: one-address
  - term: fail-back
    aliases: [failback]
    definition: The way home of resources, to the node that had them before it failed.
    lesson: one-address
  - term: single point of failure
    definition: A part that has no second. When it fails, everything that stands on it does.
    lesson: mount-and-ping
  - term: ping node
    definition: "An address that only answers: a router, say. Heartbeat asks it whether the network is still there."
    lesson: mount-and-ping
  - term: ipfail
    definition: The program beside Heartbeat that gives a node's resources up when that node sees fewer ping nodes than the other.
    lesson: mount-and-ping
  - term: resource script
    definition: "What Heartbeat calls to start and stop a resource: any program that knows start, stop and status."
    lesson: own-exports
  - term: DRBD
    definition: A disk that exists twice, on two machines. Each write goes to both.
    lesson: replicated-disk
  - term: primary
    ambiguous: true
    definition: The node whose side of a DRBD disk may be mounted and written to.
    lesson: replicated-disk
  - term: secondary
    ambiguous: true
    definition: The node whose side of a DRBD disk takes the copy, and lets nobody in.
    lesson: replicated-disk
  - term: active-active
    definition: Both nodes work, each at something else, and each is the other's spare.
    lesson: services-and-two-lines
  - term: meatware
    definition: The STONITH device that is a human. A take-over waits until somebody says that the other node is off.
    lesson: by-itself-or-by-hand
  - term: Corosync
    definition: The program that knows which nodes are there and whether they have quorum, and that carries messages between them.
    lesson: to-pacemaker
  - term: quorum
    definition: Enough votes to be allowed to act, which is more than half of all. In a cluster of two nodes, two_node makes one vote enough.
    lesson: to-pacemaker
  - term: primitive
    definition: A single resource of Pacemaker's, no group and no clone.
    lesson: to-pacemaker
  - term: clone
    definition: A resource that runs more than once, usually on several nodes at the same time.
    lesson: to-pacemaker
