# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: operations
title: Logging, alerts and access control
minutes: 35
memory: 768
requires: [three-nodes]
entry:
  - online: { nodes: all, dc: true }
  - use: pacemaker/vip-assigned
tasks:
  - id: logging
    title: Choose where Corosync logs
    syllabus: [ex436/logging]
    timeout: 60
    checks:
      - corosync-conf: { nodes: [node1, node2, node3] }
      - command:
          description: Corosync logs to /var/log/corosync/production.log and to the syslog facility local5
          on: nodes
          run: "{{run check-corosync-logging.sh}}"
      - use: traffic-encrypted
    hints:
      - Both settings belong in the logging section of corosync.conf, on every node. Corosync needs no restart.
      - Change logfile, add syslog_facility, and run `corosync-cfgtool -R`. A quiet cluster logs nothing, so reload once more to produce some messages.
    undo:
      - description: the log file in the running Corosync on node2
        on: node2
        run: corosync-cmapctl -s logging.to_logfile str no
        redo: corosync-cmapctl -s logging.to_logfile str yes
      - description: a secret key (everyone on node2 can read it)
        on: node2
        run: chmod 444 /etc/corosync/authkey
        redo: chmod 400 /etc/corosync/authkey

  - id: alert
    title: Deliver an alert
    syllabus: [ex436/monitoring]
    timeout: 90
    checks:
      - command:
          description: Every node can deliver resource alerts to /var/log/cluster-events.log
          on: nodes
          run: "{{run check-alert-agent.sh}}"
      - command:
          description: The alert agent of every node records a test event
          on: nodes
          run: "{{run check-alert-written.sh}}"
      - command:
          description: The node with the virtual IP address has delivered an alert about the start of a resource
          on: one-node
          run: "{{run check-alert-delivered.sh}}"
      - use: pacemaker/vip-assigned
    hints:
      - The alert is in the CIB, but the agent and its file must exist on every node. The agent runs as hacluster.
      - Install alert_file.sh.sample as an executable, and create the file with the owner hacluster. Configure an alert with the file as its recipient. Then restart vip to cause an event.
    undo:
      - description: write access for hacluster on node3
        on: node3
        run: chown root /var/log/cluster-events.log
        redo: chown hacluster /var/log/cluster-events.log
      - description: a working agent on node2 (it writes nothing)
        on: node2
        run: sed -i '1a exit 0' /usr/local/bin/alert_file.sh
        redo: sed -i 2d /usr/local/bin/alert_file.sh
      - description: the delivered alerts
        on: nodes
        run: |
          cp /var/log/cluster-events.log /run/halab-events
          truncate -s 0 /var/log/cluster-events.log
        redo: cat /run/halab-events >> /var/log/cluster-events.log

  - id: acl
    title: Let an operator stop and start one resource
    syllabus: [lpic/acls]
    timeout: 90
    checks:
      - property: { name: enable-acl, is: true }
      - command:
          description: The user oncall can read the resources and their status on every node
          on: nodes
          run: |
            id oncall &> /dev/null || { echo "There is no user oncall."; exit 1; }
            cib=$(setpriv --reuid=oncall --regid="$(id -g oncall)" --init-groups cibadmin --query 2> /dev/null)
            [[ $cib == *"<primitive "*"<node_state "* ]] || { echo "oncall cannot read both from the CIB."; exit 1; }
            echo "oncall can read both from the CIB."
      - command:
          description: oncall may read every part of the CIB
          on: node1
          run: "{{run check-readable.sh}} oncall"
      # Pacemaker applies ACLs to a CIB in a file too, so these checks leave the cluster unchanged.
      - command:
          description: oncall may stop vip
          on: node2
          run: "{{run try-meta-attribute.sh}} vip target-role Stopped"
      - command:
          description: oncall may start vip
          on: node2
          run: "{{run try-meta-attribute.sh}} vip target-role Started"
      - command:
          description: Every write permission of oncall is for the target-role of vip
          on: node2
          run: "{{run check-write-permissions.sh}}"
      - command:
          description: oncall may change nothing outside the meta attributes of vip
          on: node3
          run: "{{run check-read-only.sh}} oncall vip"
      - command:
          description: oncall may not add other meta attributes, such as is-managed, to vip with crm_resource
          on: node3
          run: "{{run try-meta-attribute.sh}} vip is-managed false"
          exit: 4 # insufficient privileges
      - command:
          description: oncall may not stop the fence device
          on: node1
          run: |
            {{run try-meta-attribute.sh}} "$({{run pacemaker/print-resource-id.sh}} fence_virt)" target-role Stopped
          exit: 4 # insufficient privileges
      - use: pacemaker/vip-assigned
      - fencing: { proven: false }
      - use: pacemaker/quorum-enforced
    hints:
      - The user must exist on every node and belong to haclient. Pacemaker ignores roles until you set enable-acl.
      - Create a role that may read /cib and write the target-role of vip, and assign it to oncall. If you stop vip as a test, start it again.
    undo:
      - description: the limit (oncall may also change the fence device)
        on: node1
        run: |
          cibadmin --modify --xml-text '<acl_role id="operator"><acl_permission id="extra" kind="write" reference="fence"/></acl_role>'
        redo: configuration
      - description: the limit (oncall may also ban vip from a node)
        on: node1
        run: |
          cibadmin --modify --xml-text '<acl_role id="operator"><acl_permission id="extra" kind="write" xpath="//rsc_location[starts-with(@id, &quot;cli-&quot;)]"/></acl_role>'
        redo: configuration
      - description: the permission to read the cluster properties
        on: node1
        run: |
          cibadmin --modify --xml-text '<acl_role id="operator"><acl_permission id="extra" kind="deny" object-type="crm_config"/></acl_role>'
        redo: configuration
      - description: the permission to start vip (oncall may only stop it)
        on: node1
        run: |
          cibadmin --query --xpath "//acl_permission[@kind='write']" |
              sed "s/target-role'\]/&[@value='Stopped']/" | cibadmin --modify --xml-pipe
        redo: configuration
      - description: the permission to write
        on: node1
        run: cibadmin --delete --xpath "//acl_permission[@kind='write']"
        redo: configuration
      - description: fencing and the quorum policy
        on: node1
        run: "{{run disable-fencing-and-quorum.sh}}"
        redo: configuration
drills:
  - id: reported-failure
    title: The address disappears from its interface
    question:
      text: Pacemaker repairs this by itself. What does your alert record?
      choices:
        - Nothing, because no node has failed
        - The monitor that found the failure
        - Only the stop and start of the address
      answer: The monitor that found the failure
    active: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" } }
    fault:
      on: "{{active}}"
      description: The virtual IP address is deleted from the interface on {{active}}
      run: |
        wc -l < /var/log/cluster-events.log > /run/halab-event-count
        ip address flush to {{vip}}/32
      undo: rm -f /run/halab-event-count
    outage: { ping: "{{vip}}", from: storage, maxSeconds: 150, minSeconds: 0 }
    timeout: 150
    then:
      - use: pacemaker/vip-assigned
      - command:
          description: A new alert reports the failed monitor
          on: one-node
          run: |
            [ -e /run/halab-event-count ] || { echo "The address did not fail on this node."; exit 1; }
            tail -n +$(($(< /run/halab-event-count) + 1)) /var/log/cluster-events.log | grep -i -m 1 'monitor.*not running' ||
                { echo "No new alert reports a failed monitor."; exit 1; }
    repair:
      - on: node1
        run: crm_resource --cleanup --resource vip
    after:
      - use: pacemaker/vip-assigned
challenge:
  title: Give an auditor a restricted view
  timeout: 60
  checks:
    - command:
        description: auditor can read the CIB, except for the parameters of fence devices
        on: nodes
        run: "{{run check-auditor-view.sh}}"
    - command:
        description: auditor may read everything outside the fence devices
        on: node2
        run: "{{run check-readable.sh}} auditor stonith"
    - command:
        description: auditor may change nothing
        on: node3
        run: "{{run check-read-only.sh}} auditor"
  hints:
    - A specific permission overrides a general one. `sudo cibadmin --query` shows which element holds the parameters.
    - Grant `read` on /cib, and `deny` on the instance_attributes of every primitive whose class is stonith. Test the role with `sudo -u auditor cibadmin --query`.
  undo:
    - description: the denial
      on: node1
      run: cibadmin --delete --xpath "//acl_permission[@kind='deny']"
      redo: configuration
    - description: the permission to read the resource defaults
      on: node1
      run: |
        cibadmin --modify --xml-text '<acl_role id="audit"><acl_permission id="extra" kind="deny" object-type="rsc_defaults"/></acl_role>'
      redo: configuration
    - description: the limit (auditor may change vip)
      on: node1
      run: |
        cibadmin --modify --xml-text '<acl_role id="audit"><acl_permission id="extra" kind="write" reference="vip"/></acl_role>'
      redo: configuration
takeaways:
  - Corosync and Pacemaker log separately, and on each node. Collect the logs outside the cluster.
  - An alert agent runs as hacluster on the node that reports the event. Install and test it on every node.
  - Every member of haclient has full control of the cluster until you set enable-acl.
  - ACLs grant access to parts of the CIB. They never restrict root or hacluster.
manPages: ["corosync.conf(5)", "journalctl(1)", "crm_report(8)", "cibadmin(8)", "pcs(8)", "crm(8)"]
