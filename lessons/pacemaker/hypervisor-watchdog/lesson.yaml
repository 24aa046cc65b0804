# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: hypervisor-watchdog
title: Hypervisor watchdog
minutes: 35
machines: 2
requires: [virtual-ip]
start:
  description: Reducing the cluster to one virtual IP and running Apache under systemd on node1
  steps:
    - on: all
      run: |
        # Stop the simulated clients of other lessons, whose service does not exist here.
        rm -f /etc/systemd/system/multi-user.target.wants/{customer,visitor}.service
        systemctl stop customer visitor 2> /dev/null || true
    - on: nodes
      run: "{{run erase-cluster-configuration.sh}}"
    # Do this last: a node that is still stopping would restore the old configuration.
    - on: nodes
      run: systemctl start pacemaker
    - on: node1
      run: "{{run create-vip-on-node1.sh}}"
    - on: node1
      run: |
        set -e
        # Remove any earlier attempt.
        systemctl disable --now --quiet feeder 2> /dev/null || true
        rm -rf /etc/systemd/system/feeder.service /etc/systemd/system.conf.d/card.conf /var/lib/boots
        rm -f /etc/apache2/conf-enabled/oops.conf
        systemctl daemon-reload
        echo "Today: soup." > /var/www/html/index.html
        systemctl enable --quiet apache2
        systemctl restart apache2
entry:
  - membership: { nodes: all, quorate: true }
  - online: { nodes: all, dc: true }
  - use: vip-running
  - http: &menu { url: "http://{{node1_ip}}/", from: node2, contains: Today }
tasks:
  - id: hang
    title: Freeze Apache and let systemd feed the watchdog
    exercise: true
    checks:
      - command:
          description: systemd feeds the watchdog on node1
          on: node1
          run: &feeds "{{run report-watchdog-daemon.sh}}"
          matches: by systemd itself
      - unit: { name: apache2.service, active: true, on: node1 }
      - http: &no-menu { url: "http://{{node1_ip}}/", from: node2, status: none }
    hints:
      - This task sets up a failure that goes undetected. Apache's processes must exist but not respond. The watchdog must be fed by systemd, which does not check Apache.
      - The STOP signal freezes a process. Load the watchdog driver, i6300esb. Set RuntimeWatchdogSec in the Manager section of a file in /etc/systemd/system.conf.d, then run `systemctl daemon-reload`.
    undo:
      - description: the hang
        on: node1
        run: systemctl kill --signal=CONT apache2
        redo: systemctl kill --signal=STOP apache2
      - description: Apache's processes (Apache is stopped, not hung)
        on: node1
        run: systemctl stop apache2
        redo: |
          systemctl start apache2
          systemctl kill --signal=STOP apache2
      - description: systemd feeding the watchdog
        on: node1
        run: |
          mv /etc/systemd/system.conf.d/card.conf /run/halab-kept
          systemctl daemon-reload
        redo: |
          mv /run/halab-kept /etc/systemd/system.conf.d/card.conf
          systemctl daemon-reload

  - id: feeder
    title: Feed the watchdog only while Apache responds
    timeout: 60
    checks:
      - http: *menu
      - unit: &feeder { name: feeder.service, active: true, enabled: true, on: node1 }
      - command: &fed
          description: feeder.service, and no other process, feeds the watchdog on node1
          on: node1
          run: *feeds
          matches: by feeder\.service
      # A check must not freeze Apache. The next task tests what the daemon does without a response.
      - command:
          description: Apache on node1 receives the requests of a local health check
          on: node1
          run: "{{run check-local-requests.sh}}"
      - command:
          description: node1 loads the watchdog's driver at boot
          on: node1
          run: |
            # The unit or the daemon may also load the driver.
            { cat {/etc,/usr/local/lib,/usr/lib}/modules-load.d/*.conf /etc/modules /usr/local/sbin/feeder; systemctl cat feeder.service; } 2> /dev/null |
                grep -qE '^[[:space:]]*i6300esb[[:space:]]*$|^[^#]*modprobe.*i6300esb' ||
                { echo "No .conf file in /etc/modules-load.d lists i6300esb."; exit 1; }
            echo "i6300esb is loaded at boot."
    hints:
      - Only one process can open the watchdog device, so make systemd release it first, and resume Apache. Then write a daemon that requests a page and feeds the watchdog after each successful response.
      - The lesson text has the script and its unit. If feeder.service does not run, `sudo journalctl -u feeder` shows why. "Device or resource busy" means that another process still has the device open.
    undo:
      - description: the daemon starting together with Apache
        on: node1
        run: systemctl disable --quiet --no-reload feeder
        redo: systemctl enable --quiet --no-reload feeder
      - description: the health check (another process feeds the watchdog whatever Apache does)
        on: node1
        run: |
          systemctl stop feeder
          systemd-run --quiet --unit=by-hand bash -c 'exec 3> /dev/watchdog; trap "echo V >&3; exit" TERM; while true; do echo fed >&3; sleep 2; done'
        redo: |
          systemctl stop by-hand
          systemctl start feeder
      - description: the daemon's access to the device (systemd opened it first)
        on: node1
        run: |
          systemctl stop feeder
          printf '[Manager]\nRuntimeWatchdogSec=30\n' > /etc/systemd/system.conf.d/card.conf
          systemctl daemon-reload
          systemctl start feeder
        redo: |
          rm /etc/systemd/system.conf.d/card.conf
          systemctl daemon-reload
          # systemd allows five starts in ten seconds, and these steps can be faster than that.
          systemctl reset-failed feeder
          systemctl restart feeder
      - description: the daemon's requests (it feeds the watchdog without asking Apache)
        on: node1
        run: |
          systemctl stop feeder
          {{run edit-file.sh}} /usr/local/sbin/feeder 's/^well().*/well() { true; }/'
          truncate --size=0 /var/log/apache2/access.log
          systemctl start feeder
          for _ in {1..30}; do ! grep -qx active /sys/class/watchdog/watchdog0/state || break; sleep 1; done
        # The next task resets the VM, so the file must be on disk.
        redo: |
          systemctl stop feeder
          {{run restore-file.sh}} /usr/local/sbin/feeder
          sync
          systemctl start feeder
      - description: the loading of the driver at boot
        on: node1
        run: mv /etc/modules-load.d/i6300esb.conf /run/halab-kept
        redo: mv /run/halab-kept /etc/modules-load.d/i6300esb.conf && sync

  - id: reset
    title: Freeze Apache and let the watchdog reset the VM
    timeout: 240
    checks:
      - command: &bitten
          description: The watchdog reset node1
          on: node1
          run: |
            # The watchdog device records the reset, and the driver reads that at boot.
            if [ "$(cat /sys/class/watchdog/watchdog0/bootstatus 2>&1)" = 32 ]; then
                echo "The watchdog has reset this machine."
            else
                echo "The watchdog did not cause the last reboot."
            fi
          matches: has reset
      - http: *menu
      - command: *fed
      - online: { nodes: all, dc: true }
    hints:
      - Freeze Apache as before. This time, leave the rest to the watchdog.
      - Send Apache the STOP signal, and wait for the watchdog's 30 seconds and a boot. If nothing happens, check with `sudo wdctl` and `systemctl status feeder` whether the watchdog is armed and what feeds it. A manual reboot does not count, because the device records whether it caused the reset.
    undo:
      - description: the watchdog reset (the VM was rebooted by hand)
        on: node1
        run: |
          # Reloading the driver clears the flag, as an ordinary boot does.
          systemctl stop feeder
          modprobe --remove i6300esb
          modprobe i6300esb
          systemctl start feeder

  - id: incurable
    title: Break Apache in a way that a reset cannot fix
    timeout: 60
    exercise: true
    checks:
      - command:
          description: Apache on node1 cannot start
          on: node1
          run: |
            echo "apache2.service is $(systemctl is-active apache2)."
          matches: is failed
      - command:
          description: The watchdog daemon is running and has not armed the watchdog
          on: node1
          run: |
            echo "feeder.service is $(systemctl is-active feeder), the watchdog is $(cat /sys/class/watchdog/watchdog0/state)."
          matches: is active, the watchdog is inactive
      - command:
          description: Apache's configuration on node1 has a syntax error
          on: node1
          run: |
            if apache2ctl configtest > /dev/null 2>&1; then
                echo "apache2ctl configtest finds no error."
                exit 1
            fi
            echo "apache2ctl configtest reports an error."
    hints:
      - What does Apache do when its configuration is invalid?
      - Put an invalid directive in a .conf file in /etc/apache2/conf-enabled. Then restart apache2, and leave feeder.service running.
    undo:
      - description: the failure (Apache is merely stopped)
        on: node1
        run: systemctl reset-failed apache2
        redo: "! systemctl restart apache2 2> /dev/null"
      - description: the watchdog daemon
        on: node1
        run: systemctl stop feeder
        redo: systemctl start feeder
      - description: the configuration error (a reset would bring Apache back)
        on: node1
        run: mv /etc/apache2/conf-enabled/oops.conf /run/halab-kept
        redo: mv /run/halab-kept /etc/apache2/conf-enabled/oops.conf

  - id: repair
    title: Fix the configuration
    timeout: 60
    exercise: true
    checks:
      - http: *menu
      - unit: *feeder
      - command: *fed
    hints:
      - Remove the error from the configuration and start Apache. The watchdog daemon does the rest.
      - The faulty file is in /etc/apache2/conf-enabled. After `systemctl start apache2`, the daemon needs a few seconds to fetch a page and arm the watchdog.
drills:
  - id: hung
    title: Apache hangs while nobody is watching
    question:
      text: What brings the menu back?
      choices:
        - systemd restarts Apache
        - The hypervisor resets the VM
        - The cluster starts Apache on node2
      answer: The hypervisor resets the VM
    fault:
      on: node1
      description: All Apache processes on node1 are frozen
      run: systemctl kill --signal=STOP apache2
      undo: systemctl kill --signal=CONT apache2
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{node1_ip}}/", from: node2, minSeconds: 20, maxSeconds: 300 }
    timeout: 240
    then:
      - command: *bitten
      - http: *menu
    repair: &uncounted
      - on: node1
        run: |
          # Faults that halab injects must not count as failures of the machine.
          rm -rf /var/lib/boots
          # A power cut would bring the files back if their removal were not on disk.
          sync
          # The daemon exits at the fourth boot within an hour, so start it again.
          systemctl start feeder
    after: &whole
      - online: { nodes: all, dc: true }
      - use: vip-running
      - http: *menu
      - command: *fed
  - id: host-dies
    title: The host dies
    question:
      text: What responds again while the host is down?
      choices:
        - Only the virtual IP
        - Only the menu
        - Both of them
        - Neither of them
      answer: Only the virtual IP
    fault: { power-off: node1 }
    outage: { ping: "{{vip}}", from: storage, minSeconds: 0, maxSeconds: 90 }
    timeout: 90
    hold: 30
    then:
      - address: { ip: "{{vip}}", on: node2, managed: true }
      - http: *no-menu
    repair: *uncounted
    after: *whole
coldStart:
  tasks: [feeder]
  nodes: [node1]
  client: { command: "busybox wget -q -T 2 -O /dev/null http://{{node1_ip}}/", from: node2 }
takeaways:
  - A watchdog detects only the failures that its daemon checks for.
  - Recovery by reset takes the watchdog timeout plus a boot, and needs a working host.
  - To avoid a reboot loop, arm the watchdog only after the first successful check, and limit the number of resets.
manPages: ["wdctl(8)", "systemd-system.conf(5)", "systemd.unit(5)", "systemd.service(5)", "sbd(8)"]
