# The terms of halab itself, which the glossary of every course includes.
format: 1
terms:
  - term: lab
    definition: Your set of VMs, together with your progress in one course.
  - term: task
    definition: A goal in a lesson. You reach it on the VMs, and halab checks the live cluster.
  - term: check
    definition: One condition that halab tests on the live cluster. A task is done when all of its checks pass.
  - term: debrief
    definition: The explanation that halab shows after a task, a drill or an incident.
  - term: walk-through
    definition: A setting that shows the commands of every task, even of a task that states only a goal.
  - term: flavour
    definition: The tool whose commands the lessons show, pcs or crmsh. Both configure the same cluster.
  - term: fault
    definition: A failure that halab can cause and revert, such as a power cut or an unplugged cable.
  - term: drill
    definition: A test in a lesson. halab causes a fault, checks how the cluster responds, and reverts the fault.
  - term: cold start
    definition: A drill that shuts down all VMs and boots them, to prove that your work survives a restart.
  - term: challenge
    definition: An optional, harder task after a lesson. halab discards its changes to the VMs afterwards.
  - term: incident
    definition: A cluster that halab has broken without telling you how. You find the cause and repair it, in a separate lab.
  - term: ticket
    definition: The report of an incident's symptom. One ticket can have several causes.
  - term: exam
    definition: A timed test without hints. You build a cluster and then repair incidents.
  - term: scenario
    definition: A file that describes a cluster of your own, which halab builds and tests with a plan of faults.
  - term: reset
    definition: Puts the VMs at the start of a lesson. Use it to try a lesson again, or to skip ahead to it.
  - term: checkpoint
    definition: A snapshot of all VMs of your lab, to which you can return.
  - term: box
    definition: The disk image with Debian and the cluster packages, from which halab creates every VM.
  - term: lab image
    aliases: [image]
    definition: The saved VMs of a whole lab at the start of a lesson. A new lab starts from it in seconds.
  - term: desk
    definition: The web UI of your lab, with the lesson, terminals and a live view of the cluster.
