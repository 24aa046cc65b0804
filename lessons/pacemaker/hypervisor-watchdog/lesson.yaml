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
      run: |
        set -e
        # Stop both at once, so that nothing moves. SBD stops with Corosync and releases the watchdog.
        systemctl stop pacemaker corosync
        systemctl disable --quiet sbd corosync-qdevice
        if grep -q 'device {' /etc/corosync/corosync.conf; then
            sed -i '/^quorum/,/^}/d' /etc/corosync/corosync.conf
            cat >> /etc/corosync/corosync.conf <<'END'
        quorum {
            provider: corosync_votequorum
            two_node: 1
        }
        END
        fi
        # While the cluster is down, its configuration is a file on each node.
        rm -f /var/lib/pacemaker/cib/cib*
        systemctl enable --quiet corosync pacemaker
    # Do this last: a node that is still stopping would restore the old configuration.
    - on: nodes
      run: systemctl start pacemaker
    - on: node1
      run: |
        set -e
        for _ in {1..90}; do
            if crm_mon -1 2> /dev/null | grep -q 'Online: \[ node1 node2 \]'; then break; fi
            sleep 2
        done
        crm_attribute --name stonith-enabled --update false
        # Prefer node1: each reset of that node moves the address to node2 and back.
        cibadmin --create --scope resources --xml-text '
            <primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2">
                <instance_attributes id="vip-parameters">
                    <nvpair id="vip-ip" name="ip" value="{{vip}}"/>
                    <nvpair id="vip-netmask" name="cidr_netmask" value="{{prefix}}"/>
                    <nvpair id="vip-nic" name="nic" value="{{device}}"/>
                </instance_attributes>
                <operations><op id="vip-monitor" name="monitor" interval="10s" timeout="20s"/></operations>
            </primitive>'
        cibadmin --create --scope constraints --xml-text '<rsc_location id="vip-home" rsc="vip" node="node1" score="100"/>'
        crm_resource --wait --timeout 120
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
  - resource: &vip { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" }, started: once, monitor: true }
  - command: &menu
      description: node2 can fetch the canteen's menu from node1
      on: node2
      run: busybox wget -q -T 2 -O - http://{{node1_ip}}/ || echo "No answer."
      matches: Today
tasks:
  - id: hang
    title: Freeze Apache and let systemd feed the watchdog
    exercise: true
    checks:
      - command:
          description: systemd feeds the watchdog on node1
          on: node1
          run: &feeds |
            card=/sys/class/watchdog/watchdog0
            [ -e $card ] || { echo "The watchdog driver is not loaded yet, so nothing can feed it."; exit 1; }
            [ "$(cat $card/state)" = active ] || { echo "The watchdog is inactive, and nothing is feeding it."; exit 1; }
            # Find the first process that has it open; its children may have inherited it.
            holder=$(find /proc/[0-9]*/fd -lname '/dev/watchdog*' -print -quit 2> /dev/null | cut -d / -f 3)
            unit=$(sed 's,.*/,,' "/proc/${holder:-none}/cgroup" 2> /dev/null)
            case $unit in
                "") echo "Nothing is feeding the watchdog, and it is about to reset the machine." ;;
                init.scope) echo "The watchdog is fed by systemd itself." ;;
                *) echo "The watchdog is fed by $unit." ;;
            esac
          matches: by systemd itself
      - command:
          description: Apache on node1 hangs, but systemd reports it as active
          on: node1
          run: |
            page=no
            ! busybox wget -q -T 2 -O /dev/null http://127.0.0.1/ || page=yes
            echo "apache2.service is $(systemctl is-active apache2), and the page loads: $page"
          matches: "is active, and the page loads: no"
    hints:
      - This task sets up a failure that goes undetected. Apache's processes must exist but not respond. The watchdog must be fed by systemd, which does not check Apache.
      - The STOP signal freezes a process. Load the watchdog driver, i6300esb. Set RuntimeWatchdogSec in the Manager section of a file in /etc/systemd/system.conf.d, then run `systemctl daemon-reload`.
      - |
        ```
        node1$ echo i6300esb | sudo tee /etc/modules-load.d/i6300esb.conf
        node1$ sudo modprobe i6300esb
        node1$ sudo mkdir -p /etc/systemd/system.conf.d
        node1$ sudo tee /etc/systemd/system.conf.d/card.conf <<END
        [Manager]
        RuntimeWatchdogSec=30
        END
        node1$ sudo systemctl daemon-reload
        node1$ sudo systemctl kill --signal=STOP apache2
        ```
    solution:
      common:
        - on: node1
          run: |
            # Remove any earlier attempt. Only one process can open the watchdog device.
            systemctl stop feeder 2> /dev/null || true
            echo i6300esb > /etc/modules-load.d/i6300esb.conf
            modprobe i6300esb
            mkdir -p /etc/systemd/system.conf.d
            printf '[Manager]\nRuntimeWatchdogSec=30\n' > /etc/systemd/system.conf.d/card.conf
            systemctl daemon-reload
            systemctl start apache2
            systemctl kill --signal=STOP apache2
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
      - command: *menu
      - unit: &feeder { name: feeder.service, active: true, enabled: true, on: node1 }
      - command: &fed
          description: feeder.service, and no other process, feeds the watchdog on node1
          on: node1
          run: *feeds
          matches: by feeder\.service
    hints:
      - Only one process can open the watchdog device, so make systemd release it first, and resume Apache. Then write a daemon that requests a page and feeds the watchdog after each successful response.
      - The lesson text has the script and its unit. If feeder.service does not run, `sudo journalctl -u feeder` shows why. "Device or resource busy" means that another process still has the device open.
      - |
        Make systemd release the watchdog device, and resume Apache:

        ```
        node1$ sudo rm /etc/systemd/system.conf.d/card.conf
        node1$ sudo systemctl daemon-reload
        node1$ sudo systemctl kill --signal=CONT apache2
        ```

        The watchdog daemon:

        ```
        node1$ sudo tee /usr/local/sbin/feeder <<'END'
        #!/bin/bash
        # Feeds the watchdog as long as apache responds.
        well() { curl -fs -m 5 -o /dev/null http://127.0.0.1/; }

        # One file per boot. The fourth boot within an hour is too many.
        mkdir -p /var/lib/boots
        touch "/var/lib/boots/$(cat /proc/sys/kernel/random/boot_id)"
        if [ "$(find /var/lib/boots -type f -mmin -60 | wc -l)" -gt 3 ]; then
            echo "Too many boots. Another reset will not help."
            exit
        fi

        until well; do sleep 5; done
        exec 3> /dev/watchdog
        trap 'echo V >&3; exit' TERM
        while true; do
            well && echo fed >&3
            sleep 5
        done
        END
        node1$ sudo chmod +x /usr/local/sbin/feeder
        ```

        Its unit:

        ```
        node1$ sudo tee /etc/systemd/system/feeder.service <<END
        [Unit]
        Description=Feeds the watchdog as long as Apache responds
        After=apache2.service
        PartOf=apache2.service

        [Service]
        ExecStart=/usr/local/sbin/feeder

        [Install]
        WantedBy=apache2.service
        END
        node1$ sudo systemctl daemon-reload
        node1$ sudo systemctl enable --now feeder
        node1$ sync
        ```
    solution:
      common:
        - on: node1
          run: |
            set -e
            rm -f /etc/systemd/system.conf.d/card.conf
            systemctl daemon-reload
            systemctl kill --signal=CONT apache2
            cat > /usr/local/sbin/feeder <<'END'
            #!/bin/bash
            # Feeds the watchdog as long as apache responds.
            well() { curl -fs -m 5 -o /dev/null http://127.0.0.1/; }

            # One file per boot. The fourth boot within an hour is too many.
            mkdir -p /var/lib/boots
            touch "/var/lib/boots/$(cat /proc/sys/kernel/random/boot_id)"
            if [ "$(find /var/lib/boots -type f -mmin -60 | wc -l)" -gt 3 ]; then
                echo "Too many boots. Another reset will not help."
                exit
            fi

            until well; do sleep 5; done
            exec 3> /dev/watchdog
            trap 'echo V >&3; exit' TERM
            while true; do
                well && echo fed >&3
                sleep 5
            done
            END
            chmod +x /usr/local/sbin/feeder
            cat > /etc/systemd/system/feeder.service <<'END'
            [Unit]
            Description=Feeds the watchdog as long as Apache responds
            After=apache2.service
            PartOf=apache2.service

            [Service]
            ExecStart=/usr/local/sbin/feeder

            [Install]
            WantedBy=apache2.service
            END
            systemctl daemon-reload
            systemctl enable --quiet feeder
            systemctl restart feeder
            # The next reset loses anything that is not on disk yet.
            sync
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
          systemctl restart feeder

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
      - command: *menu
      - command: *fed
      - online: { nodes: all, dc: true }
    hints:
      - Freeze Apache as before. This time, leave the rest to the watchdog.
      - Send Apache the STOP signal and wait two minutes. If nothing happens, check with `sudo wdctl` and `systemctl status feeder` whether the watchdog is armed and what feeds it. A manual reboot does not count, because the device records whether it caused the reset.
      - |
        ```
        node1$ sudo systemctl kill --signal=STOP apache2
        ```
    solution:
      common:
        - on: node1
          run: systemctl kill --signal=STOP apache2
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
    hints:
      - What does Apache do when its configuration is invalid?
      - Put an invalid directive in a .conf file in /etc/apache2/conf-enabled. Then restart apache2, and leave feeder.service running.
      - |
        The second command is meant to fail:

        ```
        node1$ echo Oops | sudo tee /etc/apache2/conf-enabled/oops.conf
        node1$ sudo systemctl restart apache2
        ```
    solution:
      common:
        - on: node1
          run: &oops |
            echo Oops > /etc/apache2/conf-enabled/oops.conf
            ! systemctl restart apache2 2> /dev/null
    undo:
      - description: the failure (Apache is merely stopped)
        on: node1
        run: systemctl reset-failed apache2
        redo: *oops
      - description: the watchdog daemon
        on: node1
        run: systemctl stop feeder
        redo: systemctl start feeder

  - id: repair
    title: Fix the configuration
    timeout: 60
    exercise: true
    checks:
      - command: *menu
      - unit: *feeder
      - command: *fed
    hints:
      - Remove the error from the configuration and start Apache. The watchdog daemon does the rest.
      - The faulty file is in /etc/apache2/conf-enabled. After `systemctl start apache2`, the daemon needs a few seconds to fetch a page and arm the watchdog.
      - |
        ```
        node1$ sudo rm /etc/apache2/conf-enabled/oops.conf
        node1$ sudo systemctl start apache2
        ```
    solution:
      common:
        - on: node1
          run: |
            rm -f /etc/apache2/conf-enabled/oops.conf
            systemctl start apache2
            systemctl start feeder
drills:
  - id: hung
    title: Apache hangs while nobody is watching
    fault:
      on: node1
      description: All Apache processes on node1 are frozen
      run: systemctl kill --signal=STOP apache2
      undo: systemctl kill --signal=CONT apache2
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{node1_ip}}/", from: node2, minSeconds: 20, maxSeconds: 300 }
    timeout: 240
    then:
      - command: *bitten
      - command: *menu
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
      - resource: *vip
      - command: *menu
      - command: *fed
  - id: host-dies
    title: The host dies
    fault: { power-off: node1 }
    outage: { ping: "{{vip}}", from: storage, minSeconds: 0, maxSeconds: 90 }
    timeout: 90
    hold: 30
    then:
      - address: { ip: "{{vip}}", on: node2, managed: true }
      - command:
          description: The virtual IP has moved, but the menu is unavailable
          on: node2
          run: busybox wget -q -T 2 -O - http://{{node1_ip}}/ 2>&1 || echo "No answer."
          matches: No answer
    repair: *uncounted
    after: *whole
takeaways:
  - The hypervisor can reset a VM whose application hangs, so you need no second VM. VMware HA calls this application monitoring.
  - A watchdog detects only the failures that its daemon checks for. If systemd is that daemon, the watchdog covers only systemd and the kernel.
  - Only one process can open the watchdog device. In a cluster with SBD, that process must be SBD.
  - Recovery by reset takes the watchdog timeout plus a boot. A cluster needs no boot, because the other node is already running.
  - A fault that survives a reset causes a reboot loop. Arm the watchdog only after the first successful check, and limit the number of resets.
  - A hypervisor watchdog cannot help when the host dies. The host's VMs then need another host.
manPages: ["wdctl(8)", "systemd-system.conf(5)", "systemd.unit(5)", "systemd.service(5)", "sbd(8)"]
