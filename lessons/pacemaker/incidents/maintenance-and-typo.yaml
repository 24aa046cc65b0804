format: 1
title: maintenance mode, which hid a typo in Apache's configuration
ticket: shop-down
level: hard
lesson: maintenance
values:
  typo: [KeepAliveTimout 5, MaxRequestWorker 50]
plant:
  - on: "{{primary}}"
    run: |
      crm_attribute --name maintenance-mode --update true
      crm_resource --wait
      sed -i '/^Listen/a {{typo}}' /srv/data/apache/apache2.conf
      # Log rotation reloads Apache in the same way.
      kill -HUP "$(cat /run/apache2/apache2.pid)"
violates: [managed]
hints:
  - Compare what `crm_mon -1` says about Apache with what `pgrep -a apache2` finds. Find out why Apache ended before you let the cluster start it.
  - The cluster is in maintenance mode. Somebody edited Apache's configuration, and /var/log/apache2/error.log shows what happened at the next reload.
  - Remove the line `{{typo}}` from /srv/data/apache/apache2.conf. Set `maintenance-mode` to false, and clean up any failed starts.
repair:
  pcs:
    - &fix-typo { on: "{{primary}}", run: "sed -i '/{{typo}}/d' /srv/data/apache/apache2.conf" }
    - { on: node1, run: pcs property set maintenance-mode=false }
  crmsh:
    - *fix-typo
    - { on: node1, run: crm configure property maintenance-mode=false }
wrongFixes:
  - description: Ending maintenance mode, and nothing else
    refusedBy: service
    steps:
      - on: "{{primary}}"
        run: |
          crm_attribute --name maintenance-mode --delete
          timeout 90 sh -c 'until journalctl | grep -q "Invalid command"; do sleep 2; done'
debrief:
  evidence:
    - on: "{{primary}}"
      run: grep -m 1 'Invalid command' /var/log/apache2/error.log
      output: Invalid command ... perhaps misspelled ...
  cause: |
    An administrator switched on maintenance mode, edited Apache's configuration and left. At the next
    reload, Apache exited because of the typo, and the cluster did not notice. The file is on the
    replicated disk, so a failover does not help either.
  prevention: |
    Test every change with `apache2ctl -t -f /srv/data/apache/apache2.conf`. A maintenance is over
    only when the cluster manages the service again.
  source: http://blog.clusterlabs.org/blog/2009/why-wont-the-cluster-start-my-services/
