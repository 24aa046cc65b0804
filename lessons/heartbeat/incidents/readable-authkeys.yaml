format: 1
title: an authkeys file that other users can read
ticket: heartbeat-missing-node
level: easy
lesson: heartbeat-setup
values:
  mode: ["640", "644"]
plant:
  - on: "{{secondary}}"
    run: |
      chmod {{mode}} /etc/ha.d/authkeys
      systemctl restart heartbeat || true
hints:
  - Does Heartbeat run on {{secondary}}? Read its journal.
  - Heartbeat refuses to start because of the permissions of a file in /etc/ha.d.
  - Run `chmod 600 /etc/ha.d/authkeys` on {{secondary}}, and start Heartbeat.
repair:
  common:
    - on: "{{secondary}}"
      run: |
        chmod 600 /etc/ha.d/authkeys
        systemctl reset-failed heartbeat
        systemctl restart heartbeat
wrongFixes:
  - description: Restarting Heartbeat, and nothing else
    refusedBy: members
    steps: [{ on: "{{secondary}}", run: systemctl restart heartbeat || true }]
debrief:
  evidence:
    - on: "{{secondary}}"
      run: journalctl -u heartbeat | grep -m 1 permissions
      output: ... Bad permissions on keyfile ...
  cause: |
    The auditors made the configuration files readable for their scanner. Anybody who can read authkeys
    can forge heartbeats, so Heartbeat refuses to start with such a file.
  prevention: |
    Exclude secrets from bulk changes of permissions, and restart the spare node's services after a change.
  source: https://manpages.debian.org/trixie/heartbeat/authkeys.5.en.html
