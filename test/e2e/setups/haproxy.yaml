- name: backup-omits-client-address
  task: proxy
  expected: failed
  why: The backup excludes the client network from forwardfor, so the address is lost after a failover.
  apply:
  - 'on':
    - lb1
    - lb2
    run: |
      if [ -n "$(ip -o address show to 192.168.56.100)" ]; then exit 0; fi # backup only
      cp -p /etc/haproxy/haproxy.cfg /var/tmp/blind-haproxy.cfg
      old=$(cat /etc/haproxy/haproxy.cfg)
      sed -i -E 's|option forwardfor|& except 192.168.56.0/24|' /etc/haproxy/haproxy.cfg
      test "$old" != "$(cat /etc/haproxy/haproxy.cfg)"
      haproxy -c -f /etc/haproxy/haproxy.cfg
      systemctl reload haproxy
      sleep 3
  - 'on':
    - lb1
    - lb2
    run: |
      if [ -e /var/tmp/blind-haproxy.cfg ]; then cat /var/tmp/blind-haproxy.cfg > /etc/haproxy/haproxy.cfg; rm /var/tmp/blind-haproxy.cfg; fi
      systemctl reload haproxy
      sleep 3
- name: redispatch-without-retries
  task: health-checks
  expected: failed
  why: With zero retries, redispatch never happens.
  apply:
  - 'on':
    - lb1
    - lb2
    run: |
      cp -p /etc/haproxy/haproxy.cfg /var/tmp/blind-haproxy.cfg
      old=$(cat /etc/haproxy/haproxy.cfg)
      sed -i -E 's/retries\s+3/retries 0/' /etc/haproxy/haproxy.cfg
      test "$old" != "$(cat /etc/haproxy/haproxy.cfg)"
      haproxy -c -f /etc/haproxy/haproxy.cfg
      systemctl reload haproxy
      sleep 3
  - 'on':
    - lb1
    - lb2
    run: |
      if [ -e /var/tmp/blind-haproxy.cfg ]; then cat /var/tmp/blind-haproxy.cfg > /etc/haproxy/haproxy.cfg; rm /var/tmp/blind-haproxy.cfg; fi
      systemctl reload haproxy
      sleep 3
- name: listen-section-and-set-header
  task: proxy
  expected: passed
  why: One listen section that sets X-Forwarded-For itself does everything that the task asks.
  apply:
  - 'on':
    - lb1
    - lb2
    run: |
      cp -p /etc/haproxy/haproxy.cfg /var/tmp/blind-haproxy.cfg
      old=$(cat /etc/haproxy/haproxy.cfg)
      sed -i -E 's/^\s*frontend\s+www/listen web/' /etc/haproxy/haproxy.cfg
      test "$old" != "$(cat /etc/haproxy/haproxy.cfg)"
      old=$(cat /etc/haproxy/haproxy.cfg)
      sed -i -E '/default_backend/d' /etc/haproxy/haproxy.cfg
      test "$old" != "$(cat /etc/haproxy/haproxy.cfg)"
      old=$(cat /etc/haproxy/haproxy.cfg)
      sed -i -E '/^\s*backend\s+web/d' /etc/haproxy/haproxy.cfg
      test "$old" != "$(cat /etc/haproxy/haproxy.cfg)"
      old=$(cat /etc/haproxy/haproxy.cfg)
      sed -i -E 's/option forwardfor/http-request set-header X-Forwarded-For %[src]/' /etc/haproxy/haproxy.cfg
      test "$old" != "$(cat /etc/haproxy/haproxy.cfg)"
      haproxy -c -f /etc/haproxy/haproxy.cfg
      systemctl reload haproxy
      sleep 3
  - 'on':
    - lb1
    - lb2
    run: |
      if [ -e /var/tmp/blind-haproxy.cfg ]; then cat /var/tmp/blind-haproxy.cfg > /etc/haproxy/haproxy.cfg; rm /var/tmp/blind-haproxy.cfg; fi
      systemctl reload haproxy
      sleep 3
- name: modern-check-and-inherited-redispatch
  task: health-checks
  expected: passed
  why: http-check send tests /health, and redispatch and three retries are inherited.
  apply:
  - 'on':
    - lb1
    - lb2
    run: |
      cp -p /etc/haproxy/haproxy.cfg /var/tmp/blind-haproxy.cfg
      old=$(cat /etc/haproxy/haproxy.cfg)
      sed -i -E 's|option httpchk.*|option httpchk\n    http-check send meth HEAD uri /health ver HTTP/1.1 hdr Host localhost\n    http-check expect status 200|' /etc/haproxy/haproxy.cfg
      test "$old" != "$(cat /etc/haproxy/haproxy.cfg)"
      old=$(cat /etc/haproxy/haproxy.cfg)
      sed -i -E '/option redispatch/d' /etc/haproxy/haproxy.cfg
      test "$old" != "$(cat /etc/haproxy/haproxy.cfg)"
      old=$(cat /etc/haproxy/haproxy.cfg)
      sed -i -E '/^\s*retries/d' /etc/haproxy/haproxy.cfg
      test "$old" != "$(cat /etc/haproxy/haproxy.cfg)"
      old=$(cat /etc/haproxy/haproxy.cfg)
      sed -i -E 's/^\s*defaults.*/&\n    option redispatch 1/' /etc/haproxy/haproxy.cfg
      test "$old" != "$(cat /etc/haproxy/haproxy.cfg)"
      haproxy -c -f /etc/haproxy/haproxy.cfg
      systemctl reload haproxy
      sleep 3
  - 'on':
    - lb1
    - lb2
    run: |
      if [ -e /var/tmp/blind-haproxy.cfg ]; then cat /var/tmp/blind-haproxy.cfg > /etc/haproxy/haproxy.cfg; rm /var/tmp/blind-haproxy.cfg; fi
      systemctl reload haproxy
      sleep 3
- name: back-end-in-a-second-file
  task: health-checks
  expected: passed
  why: A second -f loads the back end from conf.d.
  apply:
  - 'on': [lb2]
    run: |
      cd /etc/haproxy
      mkdir conf.d
      sed -n '/^backend/,$p' haproxy.cfg > conf.d/web.cfg
      sed -i.kept '/^backend/,$d' haproxy.cfg
      echo 'EXTRAOPTS="-f /etc/haproxy/conf.d"' >> /etc/default/haproxy
      systemctl restart haproxy
  - 'on': [lb2]
    run: |
      rm -r /etc/haproxy/conf.d
      mv /etc/haproxy/haproxy.cfg{.kept,}
      sed -i '$d' /etc/default/haproxy
      systemctl restart haproxy
