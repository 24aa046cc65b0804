format: 1
title: an Apache configuration that is broken on one node
ticket: heartbeat-no-handover
level: medium
lesson: resource-groups
values:
  typo: [ServerToken Prod, TraceEnabled Off]
plant:
  - { on: "{{secondary}}", run: "echo '{{typo}}' > /etc/apache2/conf-enabled/hardening.conf" }
  - { on: "{{primary}}", run: /usr/share/heartbeat/hb_standby }
  - on: "{{secondary}}"
    run: until journalctl | grep -q 'Giving up resources'; do sleep 2; done
  # Heartbeat returns a failed line by itself only to the node that haresources names.
  - { on: "{{secondary}}", run: sleep 45 }
  - { on: "{{primary}}", run: /usr/share/heartbeat/hb_takeover all }
resolved:
  - command:
      description: Apache accepts its configuration
      on: nodes
      # -T skips the document root, which only the active node has.
      run: apache2ctl -t -T
hints:
  - Read Heartbeat's messages in the journal of {{secondary}}, from the moment of the handover.
  - One script of the line failed, so Heartbeat released the whole line. Run `apache2ctl -t -T` on {{secondary}}.
  - Remove /etc/apache2/conf-enabled/hardening.conf on {{secondary}}, or correct the directive in it.
repair:
  common: [{ on: "{{secondary}}", run: rm /etc/apache2/conf-enabled/hardening.conf }]
otherRepairs:
  - description: Correcting the directive, and keeping the file
    steps:
      - on: "{{secondary}}"
        run: sed -i 's/Token /Tokens /; s/Enabled /Enable /' /etc/apache2/conf-enabled/hardening.conf
wrongFixes:
  - description: Letting systemd start Apache at boot
    refusedBy: resources
    steps: [{ on: "{{secondary}}", run: systemctl enable apache2 }]
debrief:
  evidence:
    - on: "{{secondary}}"
      run: journalctl | grep -m 1 'Giving up resources'
      output: ... Giving up resources due to failure of unit::apache2
  cause: |
    A misspelled directive kept Apache from starting on {{secondary}}. When one script fails,
    Heartbeat stops the whole line.
  prevention: |
    Run `apache2ctl -t -T` on the spare node too. Heartbeat does not monitor services, so
    monitor them from outside.
  source: https://github.com/ClusterLabs/PAF/issues/25
