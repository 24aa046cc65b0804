# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: monitor-tuning
title: Monitor tuning and false alarms
minutes: 35
machines: 2
requires: [failover-policy]
entry:
  - online: { nodes: all, dc: true }
  - use: drbd-in-sync
  - use: data-mounted
  - resource: { agent: "ocf:heartbeat:apache", started: once, on: one-node, monitor: true, monitor-at-most: 10, meta: { migration-threshold: "1" } }
  - no-leftovers: &apache { agent: "ocf:heartbeat:apache" }
start:
  description: Setting up log rotation on both nodes
  steps:
    - on: node1
      run: "{{run delete-resource.sh}} ledger"
    - on: nodes
      run: |
        {{install restart-apache}} /usr/local/sbin/restart-apache
        {{install apache.logrotate}} /etc/logrotate.d/apache2
tasks:
  - id: alarm
    title: Rotate the logs and trigger a needless failover
    timeout: 240
    checks:
      - command:
          description: Apache failed on a node whose logs were rotated
          on: one-node
          run: |
            [ -e /var/log/apache2/error.log.1 ] || { echo "No Apache log was rotated here."; exit 1; }
            count=$(crm_mon --one-shot --output-as=xml | xmllint --xpath "string(//node_history/node[@name='$(uname -n)']/resource_history[@id='$(
                cibadmin --query | xmllint --xpath "string(//primitive[@type='apache']/@id)" -
            )']/@fail-count)" -)
            echo "The log was rotated here, and the cluster remembers ${count:-0} failures of apache."
          matches: remembers [1-9]\d* failures
      - use: apache-running
      - use: page-served
    hints:
      - In production, a timer rotates the logs every night, including on the active node. You can run the rotation by hand instead.
      - "Search `man logrotate` for `--force`. The configuration file to pass is /etc/logrotate.d/apache2."

  - id: tolerance
    title: "Option 1: raise the migration threshold"
    timeout: 60
    checks:
      - resource: { agent: "ocf:heartbeat:apache", started: once, on: one-node, monitor: true, monitor-at-most: 10, meta: { migration-threshold: "3", failure-timeout: "600s" } }
      - no-leftovers: *apache
    hints:
      - Tell the cluster how many failures in quick succession mean that a node is faulty. Also, the failure from the false alarm is still recorded.
      - Set the meta attribute migration-threshold to 3. Then clean up the resource.
    undo:
      - description: the monitor (it was deleted, so no failure is detected at all)
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@type='apache']/operations/op[@name='monitor']"
        redo: configuration
      - description: the migration threshold
        on: node1
        run: |
          cibadmin --delete-all --force --xpath "//nvpair[@name='migration-threshold']"
        redo: configuration
      - description: the failure timeout
        on: node1
        run: |
          cibadmin --delete-all --force --xpath "//nvpair[@name='failure-timeout']"
        redo: configuration

  - id: announce
    title: "Option 2: announce the restart"
    timeout: 90
    checks:
      - command: &announced
          description: On both nodes, the rotation notifies the cluster before and after the restart
          on: nodes
          run: "{{run describe-log-rotation.sh}}"
          matches: "pause cluster management: [1-9]\\d*, that resume it: [1-9]"
      - command:
          description: The logs were rotated with the new configuration, and Apache writes to the new log
          on: one-node
          run: "{{run check-apache-log.sh}}"
          matches: apache writes to the new one
      - managed: { agent: "ocf:heartbeat:apache", is: true, role: Started }
      - no-leftovers: *apache
      - use: apache-running
      - command:
          description: On both nodes, logrotate no longer calls the old script directly
          on: nodes
          run: |
            if grep -qE '^[^#]*restart-apache([^[:alnum:]._-]|$)' /etc/logrotate.d/apache2; then
                echo "/etc/logrotate.d/apache2 still calls restart-apache."
                exit 1
            fi
            echo "/etc/logrotate.d/apache2 does not call restart-apache."
      - command:
          description: The rotation has restarted Apache, and the cluster has not had to recover it
          on: one-node
          run: |
            # A daemon stays in the control group of the process that started it, even after a cleanup.
            pid=$(pgrep --oldest -x apache2) || { echo "Apache is not running here."; exit 1; }
            cgroup=$(cat "/proc/$pid/cgroup") || exit
            if [[ $cgroup = */pacemaker.service* ]]; then
                echo "The cluster started this Apache. Rotate the logs here with the new script."
                exit 1
            fi
            echo "The cluster has not restarted this Apache."
    hints:
      - Suspend monitoring before Apache restarts, and resume it afterwards. Do both in one script, so that monitoring resumes whatever happens in between.
      - The meta attribute maintenance suspends the monitors of one resource. crm_resource can set it (`--meta --set-parameter`) and remove it (`--meta --delete-parameter`). Install the script on both nodes and call it from /etc/logrotate.d/apache2. Then rotate the logs on the active node.
      - If an earlier failure is still recorded, clear it with `sudo crm_resource --cleanup --resource apache`.
    undo:
      - description: the announced restart on node2
        on: node2
        run: |
          cp --preserve=timestamps /etc/logrotate.d/apache2 /run/halab-kept
          sed -i s/restart-announced/restart-apache/ /etc/logrotate.d/apache2
        # Preserve the timestamp: the checks compare it with the time of the last rotation.
        redo: cp --preserve=timestamps /run/halab-kept /etc/logrotate.d/apache2
      - description: the end of the maintenance
        on: node1
        run: |
          crm_resource --resource apache --meta --set-parameter maintenance --parameter-value true > /dev/null
        redo: configuration
      - description: the removal of the old script on node2 (logrotate calls both)
        on: node2
        run: |
          {{run edit-file.sh}} /etc/logrotate.d/apache2 '/restart-announced/a /usr/local/sbin/restart-apache'
          touch --reference=/run/halab-kept /etc/logrotate.d/apache2
        redo: |
          {{run restore-file.sh}} /etc/logrotate.d/apache2
      - description: an undisturbed restart (the cluster has started Apache itself)
        on: nodes
        run: |
          mountpoint --quiet /srv/data || exit 0
          crm_resource --restart --resource apache
        # This is an announced restart without the script's pause of 30 seconds.
        redo: |
          mountpoint --quiet /srv/data || exit 0
          crm_resource --resource apache --meta --set-parameter maintenance --parameter-value true
          crm_resource --wait --timeout 240
          while pkill -x -KILL apache2; do sleep 1; done
          crm_resource --force-start --resource apache
          crm_resource --resource apache --meta --delete-parameter maintenance

  - id: hardware
    title: "Option 3: monitor only the nodes"
    timeout: 60
    checks:
      - command:
          description: Apache's monitor operation exists and is disabled
          on: nodes
          run: |
            monitors="//primitive[@type='apache']/operations/op[@name='monitor']"
            disabled="contains(' false no n off 0 ', concat(' ', translate(@enabled, 'FALSENO', 'falseno'), ' '))"
            cibadmin --query --scope resources | xmllint --xpath \
                "concat('Enabled monitors: ', count(${monitors}[not($disabled)]), ', disabled monitors: ', count(${monitors}[$disabled]), '.')" -
          matches: "Enabled monitors: 0, disabled monitors: [1-9]"
      - managed: { agent: "ocf:heartbeat:apache", is: true, role: Started }
    hints:
      - Do not delete the operation. You can disable it with an attribute and keep its other settings.
      - |
        Set the attribute `enabled` of the monitor operation to false.

        <!-- pcs -->
        Repeat the interval and the timeout after `op monitor`.
        <!-- crmsh -->
        `crm configure set` calls the setting `apache.monitor.enabled`.
        <!-- end -->
    undo:
      - description: cluster management (the resource is also unmanaged)
        on: node1
        run: |
          crm_resource --resource apache --meta --set-parameter is-managed --parameter-value false > /dev/null
        redo: configuration
      - description: enabled=false (the monitor still runs)
        on: node1
        run: "{{run set-operation.sh}} apache monitor enabled true"
        redo: configuration
      - description: the end of all monitoring (a second monitor still runs)
        on: node1
        run: |
          cibadmin --query --scope resources |
              sed '/type="apache"/,/<\/primitive>/s,<operations>,&<op id="second-monitor" name="monitor" interval="30s"/>,' |
              cibadmin --replace --scope resources --xml-pipe
        redo: configuration

  - id: watch
    title: Enable the monitor again
    timeout: 60
    checks:
      - resource: { agent: "ocf:heartbeat:apache", started: once, on: one-node, monitor: true, monitor-at-most: 10, meta: { migration-threshold: "3" } }
      - no-leftovers: *apache
      - managed: { agent: "ocf:heartbeat:apache", is: true, role: Started }
      - command: *announced
      - use: drbd-synchronous
    hints:
      - Use the same command that you used to disable the monitor.
      - Set enabled=true, or remove the attribute.
drills:
  - id: rotation
    title: The nightly log rotation
    question:
      text: Who notices the announced restart?
      choices:
        - The client sees an outage, and the cluster records a failure
        - The client sees an outage, but the cluster records no failure
        - The client sees no outage, and the cluster records no failure
      answer: The client sees an outage, but the cluster records no failure
    active: *apache
    fault:
      on: "{{active}}"
      description: The logs on {{active}} are rotated, which restarts Apache
      run: |
        touch /run/halab-drill && logrotate --force /etc/logrotate.d/apache2
      undo: |
        rm -f /run/halab-drill
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: storage, maxSeconds: 90, minSeconds: 5 }
    timeout: 60
    hold: 30
    then:
      - no-leftovers: *apache
      - managed: { agent: "ocf:heartbeat:apache", is: true, role: Started }
      - use: apache-running
      - command:
          description: Apache still runs on the same node
          on: one-node
          run: |
            [ -e /run/halab-drill ] || { echo "The logs were not rotated here."; exit 1; }
            echo "apache: $(pgrep -x apache2 > /dev/null && echo here || echo not here)"
          matches: "apache: here"
    after:
      - no-leftovers: *apache
      - use: apache-running
  - id: unseen
    title: Apache crashes while its monitor is disabled
    question:
      text: What does the cluster report while Apache is dead?
      choices:
        - Apache has failed
        - Apache is stopped
        - Apache is started
      answer: Apache is started
    active: *apache
    fault:
      on: "{{active}}"
      description: Apache's monitor is disabled, and Apache is killed on {{active}}
      run: |
        {{run set-operation.sh}} apache monitor enabled false &&
            crm_resource --wait --timeout 60 && pkill -x -KILL apache2
      undo: |
        pgrep -x apache2 > /dev/null ||
            crm_resource --force-start --resource "$({{run print-resource-id.sh}} apache)"
        {{run set-operation.sh}} apache monitor enabled true
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: storage, persists: true }
    timeout: 60
    hold: 30
    then:
      - managed: { agent: "ocf:heartbeat:apache", is: true, role: Started }
      - use: apache-stopped
      - no-leftovers: *apache
    after:
      - no-leftovers: *apache
      - use: apache-running
      - use: page-served
takeaways:
  - To a monitor, a restart outside the cluster's control looks like a failure. The cause is usually in another program's log, a few seconds earlier.
  - A higher migration threshold tolerates false alarms, but also delays the failover after real failures.
  - A script that puts a resource in maintenance must end the maintenance, whatever happens in between.
  - Without monitors, the cluster still recovers from node failures, but does not notice a failed service.
manPages: ["logrotate(8)", "logrotate.conf(5)", "crm_resource(8)", "crm_mon(8)", "journalctl(1)", "apache2ctl(8)"]
