format: 1
title: an Apache configuration that is broken on one node
ticket: heartbeat-switchover
level: medium
values:
  typo: [ServerToken Prod, TraceEnabled Off]
plant:
  - { on: "{{secondary}}", run: "echo '{{typo}}' > /etc/apache2/conf-enabled/hardening.conf" }
  - { on: "{{primary}}", run: /usr/share/heartbeat/hb_standby }
  - on: "{{secondary}}"
    run: until journalctl | grep -q 'Giving up resources'; do sleep 2; done
hints:
  - Read Heartbeat's messages in the journal of {{secondary}}, from the moment of the handover.
  - One script of the line failed, so Heartbeat released the whole line. Run `apache2ctl configtest` on {{secondary}}.
  - Remove /etc/apache2/conf-enabled/hardening.conf on {{secondary}}, or correct it. Then start the resources with `/usr/share/heartbeat/hb_takeover` on {{primary}}.
repair:
  common:
    - { on: "{{secondary}}", run: rm /etc/apache2/conf-enabled/hardening.conf }
    - &take-over { on: "{{primary}}", run: /usr/share/heartbeat/hb_takeover }
wrongFixes:
  - description: Taking the resources back to {{primary}}, and nothing else
    refusedBy: switchover
    steps: [*take-over]
debrief:
  evidence:
    - on: "{{secondary}}"
      run: journalctl | grep -m 1 'Giving up resources'
      output: ... Giving up resources due to failure of unit::apache2
  cause: |
    A misspelled directive kept Apache from starting on {{secondary}}. When one script fails,
    Heartbeat stops the whole line, and nothing starts it anywhere else.
  prevention: |
    Run `apache2ctl configtest` on the spare node too. Heartbeat does not monitor services, so
    monitor them from outside.
  source: https://github.com/ClusterLabs/PAF/issues/25
