# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: print-server
title: A CUPS print server
minutes: 30
machines: 2
requires: [web-server]
entry:
  - membership: { nodes: all, quorate: true }
  - online: { nodes: all, dc: true }
  - use: drbd-in-sync
  - use: data-mounted
  - use: vip-running
  - use: apache-running
  - ordered: { first: &data { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/data } }, then: &vip { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" } } }
  - colocated: { resource: &apache { agent: "ocf:heartbeat:apache" }, with: *data }
  - hosts: { name: "{{vname}}", ip: "{{vip}}", on: all }
tasks:
  - id: disk
    title: Put the print server on the replicated disk
    timeout: 60
    checks:
      - command:
          description: cups.service uses a configuration, spool and job cache on the replicated disk, /dev/drbd0
          on: one-node
          run: "{{run check-cups-paths.sh}}"
      - command:
          description: On both nodes, the cupsd command line in cups.service names files in /srv/data
          on: nodes
          run: |
            systemctl show --property ExecStart --value cups.service | grep -o '/usr/sbin/cupsd -[^;]*'
          matches: /srv/data/
      - command: &durable
          description: CUPS writes job metadata immediately and flushes it to disk (DirtyCleanInterval 0, SyncOnClose Yes)
          on: one-node
          run: "{{run describe-cups-writes.sh}}"
          matches: ^DirtyCleanInterval 0, SyncOnClose ([Yy]es|[Oo]n|[Tt]rue)$
    hints:
      - Three CUPS directories must be on the replicated disk, along with the two configuration files, cups-files.conf and cupsd.conf. cupsd has command-line options for the paths of both files.
      - On the active node, create etc, spool and cache in /srv/data/cups, and put the two files from the lesson text in etc. On both nodes, create the drop-in /etc/systemd/system/cups.service.d/cluster.conf, which starts cupsd with -c and -s. Then run `sudo systemctl daemon-reload`.
    undo:
      - description: the spool on the replicated disk
        on: nodes
        run: |
          {{run edit-file.sh}} /srv/data/cups/etc/cups-files.conf /^RequestRoot/d
        redo: |
          {{run restore-file.sh}} /srv/data/cups/etc/cups-files.conf
      - description: the drop-in on node2
        on: node2
        run: |
          mv /etc/systemd/system/cups.service.d/cluster.conf /run/halab-kept
          systemctl daemon-reload
        redo: |
          mv /run/halab-kept /etc/systemd/system/cups.service.d/cluster.conf
          systemctl daemon-reload
      - description: immediate writes (DirtyCleanInterval 0)
        on: nodes
        run: |
          {{run edit-file.sh}} /srv/data/cups/etc/cupsd.conf /^DirtyCleanInterval/d
        redo: |
          {{run restore-file.sh}} /srv/data/cups/etc/cupsd.conf

  - id: cups
    title: Add CUPS as a cluster resource
    timeout: 240
    checks:
      - resource: { agent: "systemd:cups", started: once, on: one-node, monitor: true }
      - ordered: { first: *data, then: &cups { agent: "systemd:cups" } }
      - ordered: { first: *vip, then: *cups }
      - colocated: { resource: *cups, with: *apache }
      - command:
          description: CUPS is a member of the group
          on: node1
          run: "{{run check-in-data-group.sh}} cups"
      - unit: { name: cups.service, enabled: false, on: nodes }
      - unit: { name: cups.socket, enabled: false, on: nodes }
      - unit: { name: cups.path, enabled: false, on: nodes }
      - command:
          description: CUPS responds on exactly one node
          on: one-node
          run: &answers |
            lpstat -h /run/cups/cups.sock -r 2>&1
          matches: scheduler is running
      - command: &restricted
          description: network clients cannot replace cupsd.conf without a password
          on: one-node
          run: "{{run probe-cups-upload.sh}}"
          matches: "refuses a cupsd\\.conf from the network: HTTP/1\\.1 40[13]"
      - command:
          description: every VM can reach the print server at {{vname}}
          on: all
          run: |
            lpstat -h {{vname}} -r 2>&1
          matches: scheduler is running
      - failover: {}
    hints:
      - CUPS has no resource agent. Pacemaker can manage a systemd unit instead, provided that nothing else starts the unit.
      - Add a systemd:cups resource to the end of the group. Check cups.service, cups.socket and cups.path on both nodes, because each of them can start cupsd.
    undo:
      - description: CUPS in the group
        on: node1
        run: "{{run remove-last-from-group.sh}} cups"
        redo: configuration
      - description: the access restrictions on /admin
        on: nodes
        run: |
          {{run edit-file.sh}} /srv/data/cups/etc/cupsd.conf '/^<Location .admin/,/^<.Location>/d'
          ! mountpoint --quiet /srv/data || crm_resource --restart --resource cups --timeout 240
        redo: |
          {{run restore-file.sh}} /srv/data/cups/etc/cupsd.conf
          ! mountpoint --quiet /srv/data || crm_resource --restart --resource cups --timeout 240
      - description: the monitor operation
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@type='cups']/operations/op[@name='monitor']"
        redo: configuration
      - description: the start order within the group
        on: node1
        run: |
          crm_resource --resource web --meta --set-parameter ordered --parameter-value false > /dev/null
        redo: configuration
      - description: cups.socket disabled at boot
        on: node2
        run: |
          systemctl enable --quiet --no-reload cups.socket
        redo: systemctl disable --quiet --no-reload cups.socket

  - id: job
    title: Submit a job to a disabled queue
    timeout: 60
    checks:
      - command:
          description: a disabled print queue contains a job that is stored on the replicated disk
          on: one-node
          run: &job "{{run describe-print-job.sh}}"
          matches: wait in \S+ on /dev/drbd0
      - command: *durable
      - command: *restricted
      - use: drbd-synchronous
    hints:
      - A queue can accept or reject jobs, and it can be enabled or disabled for printing. You need a queue that accepts jobs but is disabled.
      - On the node that runs CUPS, create a queue with `lpadmin`, disable it with `cupsdisable`, and submit a job with `lp -d QUEUE FILE`.
      - "`lpadmin -p QUEUE -E -v DEVICE` creates a queue that accepts jobs. CUPS does not flush the document, so finish with `sync`."
    undo:
      - description: the job
        on: nodes
        run: |
          if pgrep -x cupsd > /dev/null; then cancel -a office; fi
        redo: |
          if pgrep -x cupsd > /dev/null; then lp -d office /etc/hostname && sync --file-system /srv/data; fi
      - description: the disabled queue
        on: nodes
        run: |
          if pgrep -x cupsd > /dev/null; then lpadmin -x office; fi
        redo: |
          pgrep -x cupsd > /dev/null || exit 0
          lpadmin -p office -E -v socket://192.0.2.1:9100
          cupsdisable office
          lp -d office /etc/hostname && sync --file-system /srv/data
      - description: the job's document (as after a power cut before it reached the disk)
        on: nodes
        run: |
          if pgrep -x cupsd > /dev/null; then truncate --size 0 /srv/data/cups/spool/d*-001; fi
        redo: |
          if pgrep -x cupsd > /dev/null; then cancel -a office && lp -d office /etc/hostname && sync --file-system /srv/data; fi
drills:
  - id: power-cut
    title: Cut the power while a job is queued
    question:
      text: What will the survivor's print queue contain?
      choices:
        - No job at all
        - The job and its document
        - The job, but no document
      answer: The job and its document
    active: *cups
    fault: { power-off: "{{active}}" }
    outage: { command: "timeout 1 lpstat -h {{vname}} -r | grep -q 'is running'", from: storage, maxSeconds: 300, minSeconds: 0 }
    timeout: 240
    then:
      - resource: { agent: "systemd:cups", started: once, on: one-node, monitor: true }
      - use: apache-running
      - command:
          description: the job is still queued, and its document is intact
          on: one-node
          run: *job
          matches: wait in \S+ on /dev/drbd0
        proves: data-kept
    after:
      - membership: { nodes: all, quorate: true }
      - online: { nodes: all, dc: true }
      - use: drbd-in-sync
      - unit: { name: cups.socket, enabled: false, on: nodes }
      - resource: { agent: "systemd:cups", started: once, on: one-node, monitor: true }
      - command:
          description: CUPS responds on exactly one node
          on: one-node
          run: *answers
          matches: scheduler is running
      - command:
          description: every VM can list the job at {{vname}}
          on: all
          run: |
            lpstat -h {{vname}} -o 2>&1
          matches: ^\S+-\d+
coldStart:
  start: [{ on: nodes, run: systemctl start corosync pacemaker }]
  tasks: [disk, cups, job]
  client: { command: "timeout 5 lpstat -h {{vname}} -o | grep -q .", from: storage }
challenge:
  title: Cluster an unfamiliar service
  timeout: 120
  setup:
    - on: nodes
      run: "{{run install-print-audit.sh}}"
  checks:
    - resource: { agent: "systemd:print-audit", started: once }
    - ordered: { first: *data, then: &audit { agent: "systemd:print-audit" } }
    - colocated: { resource: *audit, with: *data }
    - command:
        description: The service appends to its existing records on the replicated disk
        on: one-node
        run: "{{run check-print-audit.sh}}"
    - command:
        description: The unit uses /srv/data/audit on both nodes
        on: nodes
        run: |
          echo "The unit runs $(systemctl show --property ExecStart print-audit.service | grep -oP 'argv\[\]=\K[^;]*[^; ]')."
        matches: /srv/data/audit
    - command:
        description: Nothing but the cluster starts the service
        on: nodes
        run: |
          ! systemctl --quiet is-active print-audit.timer || { echo "An active unit can start the service."; exit 1; }
          ! systemctl --quiet is-enabled print-audit.timer || { echo "An enabled unit can start the service after a reboot."; exit 1; }
          echo "The service's timer is off."
  hints:
    - "`systemctl cat` shows what the unit runs, and `systemctl status` shows what triggers it."
    - Stop and disable the timer, and override `ExecStart` with a drop-in, on both nodes. Copy the records before you add the resource to the group.
  undo:
    - description: the timer being disabled on node2
      on: node2
      run: systemctl enable --quiet --no-reload print-audit.timer
      redo: systemctl disable --quiet --no-reload print-audit.timer
takeaways:
  - Before you cluster a service, find every path that it writes to, and move each one to the replicated disk.
  - Acknowledged data is safe only when it is on disk. Anything cached in memory is lost with the node.
  - Pacemaker can manage a systemd unit as a resource. Disable the related socket, path and timer units, because each of them can start the service.
  - When you replace a packaged configuration, you become responsible for its access restrictions.
manPages: ["cupsd(8)", "cupsd.conf(5)", "cups-files.conf(5)", "lpadmin(8)", "lp(1)", "lpstat(1)", "cupsaccept(8)", "cupsdisable(8)", "systemd.socket(5)", "systemd.unit(5)"]
