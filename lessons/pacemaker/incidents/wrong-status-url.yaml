format: 1
title: a status URL that Apache does not serve
ticket: shop-down
level: medium
lesson: web-server
values:
  page: [health, status, server-state]
plant:
  - on: "{{primary}}"
    run: |
      crm_resource --resource apache --set-parameter statusurl --parameter-value http://127.0.0.1/{{page}}
      crm_resource --wait
hints:
  - Apache's start has timed out on both nodes. Run `crm_resource --resource apache --force-start -V` on the node that has /srv/data, and watch what the agent waits for.
  - The agent counts Apache as started only when the page in `statusurl` loads. Fetch that page yourself.
  - Set `statusurl` to http://127.0.0.1/server-status, and clean up the failures.
repair:
  pcs:
    - on: node1
      run: |
        pcs resource update apache statusurl=http://127.0.0.1/server-status
        pcs resource cleanup apache
  crmsh:
    - on: node1
      run: |
        crm resource param apache set statusurl http://127.0.0.1/server-status
        crm resource cleanup apache
otherRepairs:
  - description: Creating the page that the agent requests
    steps:
      - on: nodes
        run: |
          mountpoint --quiet /srv/data || exit 0
          echo '<html><body>OK</body></html>' > /srv/data/www/{{page}}
          sync /srv/data/www/{{page}}
          crm_resource --cleanup
wrongFixes:
  - description: Unmanaging the resource and starting Apache by hand
    refusedBy: managed
    steps:
      - on: nodes
        run: |
          mountpoint -q /srv/data || exit 0
          crm_resource --resource apache --meta --set-parameter is-managed --parameter-value false
          apache2ctl -f /srv/data/apache/apache2.conf > /dev/null 2>&1
debrief:
  evidence:
    - on: "{{primary}}"
      run: journalctl | grep -m 1 'status page'
      output: ... Failed to access httpd status page.
  cause: |
    The parameter `statusurl` was changed to a page that does not exist. Apache itself started, but
    the agent waited for that page until the start timed out, first on one node and then on the other.
  prevention: |
    Changing a parameter restarts the resource, so treat it as maintenance. Fetch a new status URL
    by hand first.
  source: https://l-w-i.net/t/pacemaker/apache_100.txt
