# What halab was seen to do, and where. docs/hosts.md is made from this file: npm run hosts
#
# Of an entry under `ran` every word must be true and seen by somebody: `versions` are those of the
# computer on which it ran, `date` is the day on which it ran or was written down, `command` repeats
# it. `result` is passed, failed or partly; `notes` say the rest. What nobody has seen goes under
# `not-run`, with what is known of it and why it was not run.
format: 1

ran:
  - host: Debian 12
    as: a computer without systemd
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: "7.2", vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: the guided course from the welcome to its end, in a real terminal
    command: npm run e2e
    date: 2026-11-23
    result: passed
  - host: Debian 12
    as: a computer without systemd
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: "7.2", vagrant: 2.3.4 }
    accelerator: emulation
    user: ordinary
    what: the guided course from the welcome to its end, in a real terminal
    command: npm run e2e
    date: 2026-11-23
    result: passed
  - host: Debian 12
    as: a computer without systemd, 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: "7.2", vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: all lessons with their drills and undos on two labs of three machines, with pcs and with crmsh
    command: npm run smoke -- --labs 2
    date: 2026-11-28
    result: passed
    notes: Each whole run had 333 tests.
  - host: Debian 12
    as: a computer without systemd
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: "7.2", vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: lessons in a lab of two machines, with crmsh; DRBD whole and the solutions that it stands on
    command: npm run smoke -- --machines 2 --flavour crmsh
    date: 2026-11-24
    result: passed
  - host: Debian 12
    as: a computer without systemd
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: "7.2", vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: 20 resets in a row, ten of them in the middle of a failover
    command: npm run abuse -- --plan resets
    date: 2026-11-23
    result: passed
  - host: Debian 12
    as: a computer without systemd
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: "7.2", vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: random faults and kills of halab for 30 minutes, with each of three seeds
    command: npm run abuse -- --minutes 30
    date: 2026-11-23
    result: passed
    notes: stop-service and detach-disk were tried by hand.
  - host: Debian 13
    as: its userland in a root of its own (pivot_root, on Debian 12's machine)
    versions: { node: 20.19.2, libvirt: 11.3.0, qemu: 10.0.13, vagrant: 2.3.8.dev }
    accelerator: emulation
    user: root
    what: >-
      three machines, a lesson's start, check, the drill power-cut, two resets, everything killed and up again, destroy
      with nothing left; halab 0.1.0 as it was
    command: by hand
    date: 2026-11-29
    result: passed
  - host: Debian 13.8
    as: its userland in a root of its own, under a process 1 that reaps
    versions: { node: 20.19.2, libvirt: 11.3.0, qemu: 10.0.13, vagrant: 2.3.8.dev }
    accelerator: emulation
    user: root
    what: >-
      from a clone: the set-up, three machines, the lessons meet-your-machines, first-cluster and virtual-ip with crmsh,
      the drills address-lost and power-cut
    command: npm run e2e:host -- debian13
    date: 2026-11-29
    result: partly
    notes: >-
      All that is named passed (outages of 25.0 s and 16.1 s, on 2 cores with much other work). The run ended before its
      reset, to which the walk itself had not consented.
  - host: Debian 13.8
    as: its userland in a root of its own, under a process 1 that takes in no dead (sleep), as in a container without an init
    versions: { node: 20.19.2, libvirt: 11.3.0, qemu: 10.0.13, vagrant: 2.3.8.dev }
    accelerator: emulation
    user: root
    what: the set-up, and `up`, which refuses; by hand, a machine of libvirt's alone
    command: npm run e2e:host -- debian13 --no-init
    date: 2026-11-29
    result: failed
    notes: >-
      libvirt waits 40 s for each QEMU that has ended. Its daemon asks QEMU four times what it can do before it answers for
      the first time: 163 s, and `halab doctor` gives up after 30. `virsh destroy` fails after 40 s (Device or resource
      busy), `virsh start` after it too (Domain is already active); the daemon answers nobody meanwhile. So `halab doctor`
      names the process 1, and `halab up` refuses.
  - host: Debian 12.11
    as: a virtual machine, under a seccomp filter like Docker's (no unshare, no mount, no clone of namespaces)
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: 7.2.22, vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: the doctor alone
    command: npm start -- doctor
    date: 2026-11-29
    result: failed
    notes: doctor tells that root has no user namespace, without which root has no lab.
  - host: Debian 12.11
    as: a virtual machine, under a seccomp filter like Docker's (no unshare, no mount, no clone of namespaces)
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: 7.2.22, vagrant: 2.3.4 }
    accelerator: emulation
    user: ordinary
    what: the doctor alone
    command: npm start -- doctor
    date: 2026-11-29
    result: partly
    notes: libvirt's session daemon answers; the box cannot be built without subordinate ids. No machine was made.

  - host: Debian 13.8
    as: its userland in a root of its own, minimal, under a process 1 that reaps
    versions: { node: 20.19.2, libvirt: 11.3.0, qemu: 10.0.13, vagrant: 2.3.8.dev }
    accelerator: emulation
    user: root
    what: from a clone, the set-up and the build of the box
    command: npm run e2e:host -- debian13 --part quick
    date: 2026-11-29
    result: failed
    notes: >-
      `doctor --fix` was content; the build then ended with "xz: command not found", since a minimal Debian 13 has no
      xz-utils and nothing that was installed needs it. Since then the build uses the guest's own xz; that was seen on
      Debian 12 alone.
  - host: Debian 13.8
    as: its userland in a root of its own, under a process 1 that reaps
    versions: { node: 20.19.2, libvirt: 11.3.0, qemu: 10.0.13, vagrant: 2.3.8.dev }
    accelerator: emulation
    user: root
    what: >-
      from a clone to destroy with nothing left: the set-up, three machines, the lesson drbd with its tasks and the drills
      unmounted and power-cut, resets, everything killed (-9) and up again; with crmsh
    command: npm run e2e:host -- debian13 --part drbd
    date: 2026-11-29
    result: passed
    notes: 23 of 23 steps; the reset took 8.0 s.
  - host: Debian 13.8
    as: its userland in a root of its own, under a process 1 that reaps
    versions: { node: 20.19.2, libvirt: 11.3.0, qemu: 10.0.13, vagrant: 2.3.8.dev }
    accelerator: emulation
    user: root
    what: >-
      with halab's own switch: from a clone to destroy with nothing left: the set-up, three machines, the first lesson
    command: npm run e2e:host -- debian13 --part quick
    date: 2026-11-30
    result: passed
    notes: >-
      18 of 18 steps; the box was there already.
  - host: Debian 12.11
    as: a virtual machine with 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: 7.2.22, vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: >-
      with halab's own switch, and without vde2 from the first lesson on: the guided course from the welcome to its end, in a real terminal
    command: npm run e2e
    date: 2026-11-30
    result: passed
    notes: >-
      72 of 72 steps, beside other work.
  - host: Debian 12.11
    as: a virtual machine with 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: 7.2.22, vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: >-
      with halab's own switch: 20 resets in a row, ten of them in the middle of a failover
    command: npm run abuse -- --plan resets
    date: 2026-11-29
    result: passed
    notes: >-
      With up to four other labs beside it.
  - host: Debian 12.11
    as: a virtual machine with 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: 7.2.22, vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: >-
      with halab's own switch: random faults, kills of halab and of the switch
    command: npm run abuse -- --seed 20261130 --minutes 30
    date: 2026-11-30
    result: failed
    notes: >-
      13 steps held; it stopped at the 14th, after 6 of its 30 minutes. Pacemaker's controller had not noticed, four steps before, that its executor was killed and started anew, and the next stop failed ("Not connected to remote executor").
  - host: Debian 12.11
    as: a virtual machine with 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: 7.2.22, vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: >-
      a lab of two machines with libvirt speaking German: up, status, check, resets, the power-cut drill, down, up, destroy; with the switch of vde
    command: LANG=de_DE.UTF-8 LANGUAGE=de halab up --yes --machines 2
    date: 2026-11-29
    result: passed
    notes: >-
      The halab of the day before called running machines off, and its next up powered them off.
  - host: Debian 12.11
    as: a virtual machine with 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: 7.2.22, vagrant: 2.3.4 }
    accelerator: emulation
    user: ordinary
    what: >-
      closed and odd homes, a proxy, noexec, another user's traps, to destroy; with the switch of vde
    command: npm run e2e:homes
    date: 2026-11-29
    result: partly
    notes: >-
      Each step passed; the last look for processes left behind counted zombies. That look was mended, and the whole not played again.
  - host: Debian 12.11
    as: a virtual machine with 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: 7.2.22, vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: >-
      with halab's own switch, vde not installed: random faults, kills of halab and of the switch
    command: npm run abuse -- --seed 20261130 --minutes 30
    date: 2026-11-30
    result: passed
    notes: >-
      42 steps held, beside another lab.
  - host: Debian 12.11
    as: a virtual machine with 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: 7.2.22, vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: >-
      the speed of halab's own switch against vde's, by turns in two labs of two idle machines, medians of seven
    command: by hand
    date: 2026-11-30
    result: passed
    notes: >-
      ping 1.63 ms against vde's 1.42 (lowest 0.69 and 0.73); TCP 55 MB/s against 31; a write to DRBD of 1 MB 35 MB/s against 27,
      one of 4 KB 5.1 ms against 5.9.
  - host: Debian 13.8
    as: its userland in a root of its own, under a process 1 that reaps
    versions: { node: 20.19.2, libvirt: 11.3.0, qemu: 10.0.13, vagrant: 2.3.8.dev }
    accelerator: emulation
    user: root
    what: >-
      from a clone to destroy with nothing left, with halab's own switch: the set-up, three machines, the first three lessons
      with their drills, DRBD with its drills, resets, everything killed (-9) and up again; with crmsh
    command: npm run e2e:host -- debian13
    date: 2026-11-30
    result: partly
    notes: >-
      41 of 42 steps, beside other labs: DRBD's drill power-cut did not begin once, since no node was seen to run the file system;
      why was not found out. A drill looks again since and says what it lacks, and `--part drbd` passed then: 23 of 23.
  - host: Debian 12.11
    as: a virtual machine with 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: 7.2.22, vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: >-
      a lab of two machines with libvirt speaking German, with halab's own switch: up, status, check, down, a reset, the
      power-cut drill, destroy
    command: LANG=de_DE.UTF-8 LANGUAGE=de halab up --yes --machines 2
    date: 2026-11-30
    result: passed
  - host: Debian 12.11
    as: a virtual machine with 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: 7.2.22, vagrant: 2.3.4 }
    accelerator: emulation
    user: ordinary
    what: >-
      closed and odd homes, a proxy, noexec, another user's traps, to destroy; with halab's own switch
    command: npm run e2e:homes
    date: 2026-11-30
    result: passed
  - host: Debian 12.11
    as: a virtual machine with 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: 7.2.22, vagrant: 2.3.4 }
    accelerator: emulation
    user: ordinary
    what: >-
      a new user with a HOME of mode 0700, from the clone through the box and two machines to the first task, solved in a second
      terminal with the commands that the lesson prints; destroy with nothing left
    command: npm start
    date: 2026-11-30
    result: passed
  - host: Debian 12.11
    as: a virtual machine with 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: 7.2.22, vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: >-
      from a fresh clone in a real terminal to the first task, done with the commands that the lesson prints, beside two other
      labs; the first lesson was read while the machines came up; destroy with nothing left
    command: npm start
    date: 2026-12-17
    result: passed
  - host: Debian 12.11
    as: a virtual machine with 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: 7.2.22, vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: >-
      every way out that halab names: a drill and a shell side by side; corosync.conf broken before a power cut; a restore that was
      killed and lost its checkpoint; a kernel that had panicked (double fault under emulation), turned off and on by halab up
    command: halab drill, shell, status, learn, check, reset, up
    date: 2026-12-17
    result: passed
  - host: Debian 12.11
    as: a virtual machine with 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: 7.2.22, vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: random harm for 30 minutes
    command: npm run abuse -- --seed 11 --minutes 30
    date: 2026-12-17
    result: failed
    notes: >-
      Eight steps held; in the ninth a machine's kernel panicked, and "fault --undo" had no way on. Since mended: a machine boots again
      after a panic. With two such runs and two other labs on two cores the machines did not even boot within Vagrant's 5 minutes.
  - host: Debian 12.11
    as: a virtual machine with 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: 7.2.22, vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: the lessons on split brain and fencing, with the power switch; nodes that fence each other
    command: npm run record -- --undos --lesson split-brain, and the same for fencing
    date: 2026-12-17
    result: passed
    notes: split-brain whole with pcs and with crmsh; fencing whole with pcs, its tasks alone with crmsh. One drill had to be played again, since the computer was overloaded.
  - host: Debian 12.11
    as: a virtual machine with 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: 7.2.22, vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: random faults and kills of halab for 30 minutes, with the power switch beside the machines
    command: npm run abuse -- --seed 20261217 --minutes 30
    date: 2026-12-17
    result: passed
    notes: 33 steps.
  - host: Debian 12
    as: a computer without systemd, 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: "7.2", vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: the lessons quorum and maintenance, with pcs and with crmsh
    command: npm run record -- --undos --lesson quorum --lesson maintenance
    date: 2026-12-18
    result: passed
    notes: >-
      All tasks, undo steps and drills, as `halab smoke` plays them. `npm run as-printed -- quorum maintenance` too: 85
      commands with pcs and 79 with crmsh, and all did what the text says.
  - host: Debian 12
    as: a computer without systemd, 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: "7.2", vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: the first lessons of the course heartbeat, and a reset to one of them
    command: npm run record -- --undos --lesson the-pair --lesson one-address --lesson home-or-not
    date: 2026-12-18
    result: passed
    notes: >-
      All tasks, undo steps and drills, as `halab smoke` plays them: 61 of 61. A client had no answer for 1.6 s when Heartbeat was
      stopped, and for 10.9 and 10.8 s after a power cut, with a deadtime of 10 s.

  - host: Debian 12
    as: a computer without systemd, 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: "7.2", vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: 20 kills of halab (-9), in up, reset and drill, with the power switch beside the machines and another lab on the computer
    command: npm run abuse -- --plan kills
    date: 2026-12-18
    result: passed
    notes: Each time the same command carried on, and every audit held.
  - host: Debian 12
    as: a computer without systemd, 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: "7.2", vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: the tasks of all lessons, done by what their last hints say, with pcs; with crmsh those up to split-brain
    command: npm run smoke -- --by hints
    date: 2026-12-18
    result: partly
    notes: >-
      One hint failed, in maintenance: it wrote over a file that the lesson drbd leaves to root. It has a file of its own since,
      which was not played again; the five tasks after it were left out.
  - host: Debian 12
    as: a computer without systemd, 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: "7.2", vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: the course heartbeat, whole
    command: npm run smoke -- --course heartbeat
    date: 2026-12-18
    result: passed
    notes: 80 of 80. With a deadtime of 10 s a client waited 3.4 s when Heartbeat was stopped, and 11.5 s after a power cut.
  - host: Debian 12
    as: a computer without systemd, 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: "7.2", vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: three more lessons of the course heartbeat
    command: npm run record -- --undos --lesson replicated-disk --lesson mount-and-ping --lesson own-exports
    date: 2026-12-22
    result: passed
    notes: >-
      All tasks, undo steps and drills, in two runs beside much other work: 79 of 79. After a power cut a client waited 32 s with DRBD,
      39 s with a mount from storage, and 30 s for the nodes' own NFS server. It waited 185 s when the active node no longer saw storage,
      whose mount it had to give up first.
  - host: Debian 12
    as: a computer without systemd, 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: "7.2", vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: the live view beside two drills, a reset, checks and destroy, for 20 minutes
    command: halab watch
    date: 2026-12-18
    result: passed
    notes: >-
      An idle cluster's active node worked 6.6 % of the time with it and 4.4 % without. What moved was on screen 1.6 to 8 s later, beside
      other work.
  - host: Debian 12
    as: a computer without systemd, 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: "7.2", vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: random harm with fencing on, for 30 minutes with each of the seeds 11, 22 and 33, beside other labs
    command: npm run abuse -- --fencing --seed 11 --minutes 30
    date: 2026-12-25
    result: passed
    notes: >-
      23, 32 and 35 steps, 19 of them with a fencing; the last two runs in a lab of two. Each seed had found a fault of halab's before, and
      was run again from its start when that was mended.
  - host: Debian 12
    as: a computer without systemd, 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: "7.2", vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: the texts as printed, of the first sixteen lessons, with pcs and with crmsh, in parts
    command: npm run as-printed
    date: 2026-12-25
    result: partly
    notes: >-
      Each task was done by its text; shared-disk after a mend, which was typed with pcs alone. Where a command showed something else, the
      text was mended, and not always typed again. Two looks show what lasts for seconds, and came too late (first-cluster, slow-stop).
  - host: Debian 12
    as: a computer without systemd, 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: "7.2", vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: split-brain, fencing and maintenance in a lab of two, with crmsh
    command: halab smoke --machines 2 --flavour crmsh split-brain fencing maintenance
    date: 2026-12-25
    result: passed
    notes: 93 of 93, in 59 minutes beside another lab.
  - host: Debian 12
    as: a computer without systemd, 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: "7.2", vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: a power cut of apache on DRBD without fencing and with the power switch, and a node that hangs, in one lab, with crmsh
    command: by hand
    date: 2026-12-25
    result: passed
    notes: >-
      The drills power-cut of web-server and of fencing, once each: 21.1 and 31.4 s without an answer; hung: 43.7 s. No acknowledged
      record was missing.
  - host: Debian 12
    as: a computer without systemd, 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: "7.2", vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: the drill pulled-cable of quorum, 20 times in a row in one lab
    command: by hand
    date: 2026-12-25
    result: passed
    notes: >-
      No acknowledged record was missing, and nothing was seen on both nodes. Outages of 34 to 93 s, most beside another lab.
  - host: Debian 12
    as: a computer without systemd, 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: "7.2", vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: the race of two nodes to fence each other, and 20 resets with fencing on
    command: npm run abuse -- --fencing --plan race
    date: 2026-12-25
    result: passed
    notes: >-
      In two runs. Without a delay both died in 0 of 10, and the active node in 2; with it neither happened in 10. No reset fenced a node.
  - host: Debian 12
    as: a computer without systemd, 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: "7.2", vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: the course heartbeat, all ten lessons in one run
    command: npm run smoke -- --course heartbeat
    date: 2026-12-25
    result: passed
    notes: >-
      241 of 241, in 42 minutes beside another lab.
  - host: Debian 12
    as: a computer without systemd, 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: "7.2", vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: the drill of nfs-on-drbd ten times in a row, with the same two clients
    command: halab drill power-cut
    date: 2026-12-25
    result: passed
    notes: >-
      Of 1,547 acknowledged numbers none was missing, and the lock never changed hands. Outages of 25 to 37 s; the grace time ended after 4 to 7 s of 45.
  - host: Debian 12
    as: a computer without systemd, 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: "7.2", vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: the course heartbeat, whole, twice in a row
    command: npm run smoke -- --course heartbeat
    date: 2026-12-25
    result: passed
    notes: >-
      244 of 244 both times, in 36 and 42 minutes beside one or two other labs. failover-times.md has the first run. In the second, beside two labs,
      the power cut of own-exports cost 37 s in place of 13.
  - host: Debian 12
    as: a computer without systemd, 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: "7.2", vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: the guide in a real terminal through five lessons of the course heartbeat
    command: HALAB_E2E_COURSE=heartbeat npm run e2e -- meet-your-machines the-pair one-address home-or-not by-itself-or-by-hand
    date: 2026-12-25
    result: passed
    notes: >-
      26 of 26.
  - host: Debian 12
    as: a computer without systemd, 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: "7.2", vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: active-active, second-site and help-from-below, with pcs and with crmsh
    command: npm run smoke -- active-active second-site help-from-below
    date: 2026-12-25
    result: passed
    notes: >-
      105 of 105 with pcs. With crmsh on machines of 512 MiB: 75 of 75, and help-from-below by the recorder, 31 of 31.
  - host: Debian 12
    as: a computer without systemd, 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: "7.2", vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: two lessons by their hints on two machines from the disks for VirtualBox and for VMware, in QEMU
    command: npm run e2e:disks -- virtualbox
    date: 2026-12-25
    result: passed
    notes: >-
      21 of 21 with each: on AHCI with e1000 cards, and on PVSCSI with e1000e. Beside two labs sshd greeted after 120 to 210 s.
  - host: Debian 13
    as: its userland in a root of its own, in a network namespace without a way out
    versions: { node: 20.19.2, libvirt: 11.3.0, qemu: 10.0.13, vagrant: 2.3.8.dev }
    accelerator: emulation
    user: ordinary
    what: the system's libvirt, with three lessons, drills, a reset, faults, a second lab, down, up and destroy
    command: npm run e2e:libvirt
    date: 2026-12-25
    result: passed
    notes: >-
      44 of 44, twice, in about 20 minutes beside another lab. Its daemon was started by hand, without polkit, AppArmor and control groups.
  - host: Debian 13
    as: its userland in a root of its own, in a network namespace without a way out
    versions: { node: 20.19.2, libvirt: 11.3.0, qemu: 10.0.13, vagrant: 2.3.8.dev }
    accelerator: emulation
    user: ordinary
    what: the box from one user to another, over loopback
    command: halab box serve, and halab box import 127.0.0.1
    date: 2026-12-25
    result: passed
    notes: >-
      The server was killed after 85 of 268 MB, and the next import fetched the other 183. A flipped byte and an empty file were refused.
      After a full disk it carried on.
  - host: Debian 13
    as: its userland in a root of its own, in a network namespace without a way out
    versions: { node: 20.19.2, libvirt: 11.3.0, qemu: 10.0.13, vagrant: 2.3.8.dev }
    accelerator: emulation
    user: ordinary
    what: a new user with the box as a file, through the first three lessons with their drills, a reset and destroy
    command: npm run e2e:host -- debian13 --part offline
    date: 2026-12-25
    result: passed
    notes: >-
      35 of 35. An earlier run, as a third lab with a low share of two cores, failed when Pacemaker did not answer in time.
  - host: Debian 12
    as: a computer without systemd, 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: "7.2", vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: fencing, quorum and maintenance with their drills and undos on three machines of 512 MiB, with pcs
    command: npm run smoke -- fencing quorum maintenance --memory small
    date: 2026-12-25
    result: passed
    notes: 118 of 118. A first try, beside two builds and another lab, ran into time limits; its node lacked no memory.
  - host: Debian 12
    as: a computer without systemd, 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: "7.2", vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: the provider qemu, by vagrant-qemu 0.4.1, on two machines; two lessons on amd64, three on arm64 with UEFI
    command: npm run smoke -- --provider qemu --machines 2 --flavour crmsh meet-your-machines first-cluster
    date: 2026-12-25
    result: passed
    notes: >-
      amd64: 39 of 39. arm64, with --box: the first two lessons, and virtual-ip with both drills 20 of 20 at the third try. The first was
      starved of processor time; the second found a fault in how a drill's measurement ends, which is mended.
  - host: Debian 12
    as: a computer without systemd, 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: "7.2", vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: the desk in Chromium, through the third lesson by clicks and by keys, and through six faults and Ctrl-C
    command: npm run e2e:desk -- lesson faults
    date: 2026-12-26
    result: passed
    notes: 14 of 14, and 7 of 7.
  - host: Debian 12
    as: a computer without systemd, 2 cores
    versions: { node: 20.20.2, libvirt: 9.0.0, qemu: "7.2", vagrant: 2.3.4 }
    accelerator: emulation
    user: root
    what: each thing that a check reads, changed and looked at at once
    command: npm run e2e:changes
    date: 2026-12-26
    result: passed
    notes: 120 of 120.

not-run:
  - host: KVM, on any distribution
    known: >-
      The machines' processor is kvm64: on one without svm libvirt 9.0 takes it (`virsh cpu-compare`) and refuses qemu64,
      which halab had before. libvirt starts the machine that Vagrant defines; no guest was seen to boot.
    why: No computer with a working KVM was at hand.
  - host: Ubuntu 24.04 and newer
    known: >-
      No package of Vagrant; AppArmor restricts user namespaces. As text, `halab doctor` knows it.
    why: No computer and none of its packages were at hand.
  - host: Ubuntu 22.04
    known: QEMU 6.2 is older than 7.2, which has the network kind "stream".
    why: Too old for the rootless lab.
  - host: Linux Mint, Pop!_OS, LMDE
    known: They count their own versions; os-release names the Ubuntu or Debian below.
    why: No computer and none of their packages were at hand.
  - host: Fedora
    known: >-
      Packages of Vagrant 2.3.4 and vagrant-libvirt 0.11.2; libvirt's daemons are modular (virtqemud); SELinux;
      fence_virtd's plugins are packages of their own.
    why: No computer and none of its packages were at hand.
  - host: RHEL, AlmaLinux, Rocky Linux
    known: No package of Vagrant nor of mmdebstrap; QEMU under the name /usr/libexec/qemu-kvm; SELinux.
    why: No computer and none of their packages were at hand.
  - host: openSUSE
    known: libvirt's daemons are modular.
    why: No computer and none of its packages were at hand.
  - host: Arch Linux
    known: Vagrant 2.4; libvirt's daemons are modular; /tmp is cleaned of files of 10 days.
    why: No computer and none of its packages were at hand.
  - host: Debian testing
    known: No package of Vagrant; Node 24.
    why: Not tried yet.
  - host: WSL2
    known: A Linux of one's choice; /dev/kvm belongs to a group that the user must join.
    why: No Windows was at hand.
  - host: macOS
    known: >-
      With a box from a Linux computer, in QEMU; with an Intel processor in VirtualBox or VMware too. `halab doctor` prints what to type.
      The box for Apple silicon and its provider ran on Linux, emulated. Whether QEMU saves and loads machines under macOS's hypervisor
      is not known. On Linux, with the programs that a Mac has and made-up answers of Vagrant, a lab comes up and goes
      (test/cli/commands/on-a-mac.test.ts).
    why: None was at hand.
  - host: Windows itself
    known: >-
      No: its ssh cannot share connections, and nothing locks a file as halab does. `halab doctor` says how to get WSL 2.
    why: None was at hand.
  - host: Docker
    known: >-
      Its seccomp profile denies unshare to root, so root's lab has no user namespace there; without `--init` its
      process 1 may take in no dead. Both were tried without Docker, see above.
    why: No container runtime may be run here.
  - host: VirtualBox
    known: >-
      Its box boots in QEMU on SATA and IDE disks with e1000 cards; box.ovf is valid by DMTF's schema for OVF 1.0; Vagrant
      evaluates the Vagrantfile for it.
    why: No computer on which it runs was at hand.
  - host: VMware Workstation, VMware Fusion
    known: >-
      Their box boots in QEMU on a PVSCSI disk with e1000, e1000e and vmxnet3 cards. The rest follows the sources of Vagrant's
      plugin for VMware, which was not installed.
    why: No computer on which they run was at hand.
