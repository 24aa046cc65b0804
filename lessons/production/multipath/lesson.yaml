# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: multipath
title: Multipath iSCSI
minutes: 35
memory: 768
requires: [storage-server]
entry:
  - online: &online { nodes: all, dc: true }
  - command:
      description: The iSCSI target listens on both networks
      on: storage
      run: |
        for portal in {{storage_ip}} {{storage_backup_ip}}; do
            ss --no-header --listening --tcp --numeric sport = 3260 | grep -F $portal: || { echo "Nothing listens on $portal:3260."; exit 1; }
        done
tasks:
  - id: login
    title: Log in to the target over both networks
    syllabus: [ex436/iscsi, lpic/iscsi]
    timeout: 90
    checks:
      - command:
          description: Every node sees the three LUNs over both networks
          on: nodes
          run: "{{run check-luns.sh}} 0 1 2"
      - use: own-initiator-name
      - command:
          description: Every node logs in to both portals at boot
          on: nodes
          run: "{{run check-automatic-logins.sh}}"
      - unit: { name: open-iscsi, enabled: true, on: nodes }
    hints:
      - The target admits only three initiator names. iscsid reads the node's name when it starts.
      - Set the name in /etc/iscsi/initiatorname.iscsi and restart iscsid. One discovery finds both portals. Then set node.startup to automatic, because another discovery would reset it.
    undo:
      - description: node3's session on the backup network
        on: node3
        run: iscsiadm --mode node --portal {{storage_backup_ip}} --logout
        redo: iscsiadm --mode node --portal {{storage_backup_ip}} --login
      - description: node2's second login at boot
        on: node2
        run: iscsiadm --mode node --portal {{storage_backup_ip}} --op update --name node.startup --value manual
        redo: iscsiadm --mode node --op update --name node.startup --value automatic

  - id: maps
    title: Combine the paths into named multipath devices
    syllabus: [ex436/multipath, lpic/multipath]
    timeout: 90
    checks:
      - command: &maps
          description: sbd, data and reserved in /dev/mapper each have a working path on both networks
          on: nodes
          run: "{{run check-multipath-maps.sh}}"
      - command: &saved
          description: The configuration files give the same names and queueing after a reboot
          on: nodes
          run: "{{run check-multipath-saved.sh}}"
      - unit: { name: multipathd, active: true, enabled: true, on: nodes }
    hints:
      - multipathd groups the disks by WWID. An alias in /etc/multipath.conf gives a WWID a name.
      - Set find_multipaths to on, and write one multipath block with wwid and alias for each LUN. Enable and start multipathd. After a later change, run `sudo multipathd reconfigure`.
    undo:
      - description: the second path to data on node2
        on: node2
        run: multipathd del path "$(basename "$(readlink /dev/disk/by-path/ip-{{storage_backup_ip}}:*-lun-1)")"
        redo: multipathd add path "$(basename "$(readlink /dev/disk/by-path/ip-{{storage_backup_ip}}:*-lun-1)")"
      - description: multipath.conf on node3
        on: node3
        run: mv /etc/multipath.conf /run/halab-multipath.conf
        redo: mv /run/halab-multipath.conf /etc/multipath.conf

  - id: queueing
    title: Decide what happens when all paths fail
    timeout: 90
    checks:
      - command:
          description: Without a path, sbd fails at once, and data and reserved queue I/O for 2 to 10 minutes
          on: nodes
          run: "{{run check-queueing.sh}}"
      - command: *saved
      - command: *maps
      - fencing: { proven: false }
      - use: pacemaker/quorum-enforced
    hints:
      - no_path_retry counts path checks, which run every 5 seconds. A value in the defaults section has no effect here, because the built-in settings for LIO take precedence.
      - Set no_path_retry in each multipath block, to fail for sbd and to 24 for the other two. Then make multipathd read the file.
    undo:
      - description: a limit on queueing on node1
        on: node1
        run: sed -i 's/no_path_retry 24/no_path_retry queue/' /etc/multipath.conf; multipathd reconfigure
        redo: sed -i 's/no_path_retry queue/no_path_retry 24/' /etc/multipath.conf; multipathd reconfigure
      - description: fencing and the quorum policy
        on: node1
        run: "{{run disable-fencing-and-quorum.sh}}"
        redo: configuration
drills:
  - id: one-path
    title: A node loses one path while it writes
    question:
      text: What happens to the writes of node1?
      choices:
        - Some fail before the path is given up
        - They wait until the cable is back
        - They all succeed on the other path
      answer: They all succeed on the other path
    fault: { kind: unplug, on: storage, link: backup }
    outage:
      command: &write dd if=/dev/zero of=/dev/mapper/reserved bs=4k count=2 oflag=direct conv=nocreat status=none 2>> /run/halab-write-errors
      from: node1
      maxSeconds: 60
    timeout: 90
    hold: 10
    then:
      - command:
          description: node1 has one working path to reserved
          on: node1
          run: |
            echo "Working paths: $(multipathd show paths raw format '%m %t' | grep -c '^reserved active')"
          matches: "paths: 1$"
      - command: &no-errors
          description: No write has failed
          on: node1
          run: |
            [ -e /run/halab-write-errors ] || { echo "The writer has not run."; exit 1; }
            ! grep -m 1 . /run/halab-write-errors && echo "dd has reported no error."
      - online: *online
    repair: &remove-errors
      - on: node1
        run: rm -f /run/halab-write-errors
    after:
      - command: *maps
  - id: all-paths
    title: A node loses both paths for 30 seconds while it writes
    question:
      text: What happens to the writes of node1?
      choices:
        - They wait, and then they succeed
        - They fail until a path is back
        - They wait, and then they fail
      answer: They wait, and then they succeed
    fault:
      on: node1
      description: The firewall on node1 drops all iSCSI traffic for 30 seconds
      run: |
        iptables -I INPUT -p tcp --sport 3260 -j DROP
        systemd-run --quiet --collect --on-active=30 --timer-property=AccuracySec=100ms \
            iptables -D INPUT -p tcp --sport 3260 -j DROP
      undo: while iptables -D INPUT -p tcp --sport 3260 -j DROP 2> /dev/null; do :; done
    outage: { command: *write, from: node1, minSeconds: 20, maxSeconds: 120 }
    timeout: 150
    then:
      - command: *no-errors
      - online: *online
    repair: *remove-errors
    after:
      - command: *maps
coldStart:
  tasks: [login, maps, queueing]
  client: { command: timeout 10 dd if=/dev/mapper/data of=/dev/null bs=4k count=1 iflag=direct, from: nodes }
takeaways:
  - Each path to a LUN appears as a separate disk. Use only the multipath device that combines them.
  - An alias for the WWID gives a LUN the same name on every node.
  - A failed path causes a pause, not an error. Every timeout above the disk must allow for that pause.
  - Limit queueing in a cluster. A node that waits for its disk forever cannot stop its resources.
manPages: ["multipath(8)", "multipathd(8)", "multipath.conf(5)", "iscsiadm(8)"]
