format: 1
title: an Apache module that is enabled on only one node
ticket: failed-switchover
level: medium
lesson: web-server
values:
  module: [alias, cgid]
plant:
  - { on: "{{secondary}}", run: "rm /etc/apache2/mods-enabled/{{module}}.*" }
  - { on: "{{primary}}", run: crm_standby --update on && crm_resource --wait }
hints:
  - "`crm_mon -1` lists a failed action. Read what the agent logged on {{secondary}} at that time."
  - Apache's main configuration file is on the replicated disk, but it includes files that are not. Compare /etc/apache2 on both nodes.
  - Run `a2enmod {{module}}` on {{secondary}}, then `crm_resource --cleanup`, and take {{primary}} out of standby.
repair:
  common:
    - on: "{{secondary}}"
      run: |
        a2enmod {{module}}
        crm_resource --cleanup
        crm_standby --node {{primary}} --delete
wrongFixes:
  - description: Cleaning up the failure, and nothing else
    refusedBy: switchover
    steps:
      - on: "{{primary}}"
        run: crm_standby --delete && crm_resource --wait && crm_resource --cleanup
debrief:
  evidence:
    - on: "{{secondary}}"
      run: journalctl | grep -m 1 'Invalid command'
      output: ... Invalid command ... defined by a module not included in the server configuration
  cause: |
    The module `{{module}}` was disabled on {{secondary}}. The configuration needs it, so Apache
    refused to start there. Nothing showed this while the node was idle.
  prevention: |
    Manage the files of both nodes with one configuration management tool, and switch over after
    every change.
  source: https://github.com/ClusterLabs/PAF/issues/25
