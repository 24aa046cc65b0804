format: 1
title: another service on Apache's port
ticket: failed-switchover
level: easy
lesson: web-server
values:
  unit: [maintenance-page, inventory-agent]
plant:
  - on: "{{secondary}}"
    run: |
      cat > /etc/systemd/system/{{unit}}.service <<END
      [Service]
      ExecStart=/usr/bin/busybox httpd -f -p 80 -h /var/www/html

      [Install]
      WantedBy=multi-user.target
      END
      systemctl enable --quiet --now {{unit}}
  - { on: "{{primary}}", run: crm_standby --update on && crm_resource --wait }
# The agent ignores Apache's exit code, and waits for the process until the start times out.
timesOut: [apache]
crash: ["{{secondary}}"]
hints:
  - "`crm_mon -1` lists a failed action. Read what the agent logged on {{secondary}} at that time."
  - Apache cannot bind to port 80. `ss -ltnp` shows who has it, and `systemctl status PID` shows what started that process.
  - Run `systemctl disable --now {{unit}}` on {{secondary}}, then `crm_resource --cleanup`, and take {{primary}} out of standby.
repair:
  common:
    - on: "{{secondary}}"
      run: |
        systemctl disable --now {{unit}}
        crm_resource --cleanup
        crm_standby --node {{primary}} --delete
otherRepairs:
  - description: Moving {{unit}} to another port
    steps:
      - on: "{{secondary}}"
        run: |
          sed -i 's/-p 80/-p 8080/' /etc/systemd/system/{{unit}}.service
          systemctl daemon-reload
          systemctl restart {{unit}}
          crm_resource --cleanup
          crm_standby --node {{primary}} --delete
wrongFixes:
  - description: Stopping {{unit}} without disabling it
    refusedBy: switchover
    steps:
      - on: "{{secondary}}"
        run: |
          systemctl stop {{unit}}
          crm_resource --cleanup
          crm_resource --wait
          crm_standby --node {{primary}} --delete
debrief:
  evidence:
    - on: "{{secondary}}"
      run: journalctl | grep -m 1 'could not bind'
      output: ... could not bind to address ...
  cause: |
    Somebody installed {{unit}}.service on the node that looked idle, and it took port 80. Apache
    could not start there. After a failed start, Pacemaker bans the resource from that node until
    the failure is cleaned up.
  prevention: |
    Treat the spare node like the active one: its ports, mount points and memory are reserved.
  source: https://clusterlabs.org/projects/pacemaker/doc/2.1/Clusters_from_Scratch/html/apache.html
