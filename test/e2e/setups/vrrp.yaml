- name: backup-has-wrong-peer
  task: unicast
  expected: failed
  why: The backup would advertise to web1, so the split brain returns after it becomes master.
  apply:
  - 'on':
    - lb1
    - lb2
    run: |
      if [ -n "$(ip -o address show to 192.168.56.100)" ]; then exit 0; fi # backup only
      cp -p /etc/keepalived/keepalived.conf /var/tmp/blind-keepalived.conf
      old=$(cat /etc/keepalived/keepalived.conf)
      sed -i -E '/unicast_peer/,/\}/s/192\.168\.56\.1[12]/192.168.56.13/' /etc/keepalived/keepalived.conf
      test "$old" != "$(cat /etc/keepalived/keepalived.conf)"
      systemctl reload keepalived
      sleep 3
  - 'on':
    - lb1
    - lb2
    run: |
      if [ -e /var/tmp/blind-keepalived.conf ]; then cat /var/tmp/blind-keepalived.conf > /etc/keepalived/keepalived.conf; rm /var/tmp/blind-keepalived.conf; fi
      systemctl reload keepalived
      sleep 3
- name: nopreempt-only-on-lb2
  task: unicast
  expected: failed
  why: Both files contain nopreempt, but it does not apply to lb1, the node that would preempt.
  apply:
  - 'on':
    - lb1
    - lb2
    run: |
      cp -p /etc/keepalived/keepalived.conf /var/tmp/blind-keepalived.conf
      old=$(cat /etc/keepalived/keepalived.conf)
      sed -i -E 's/^\s*nopreempt/    @lb2 nopreempt/' /etc/keepalived/keepalived.conf
      test "$old" != "$(cat /etc/keepalived/keepalived.conf)"
      systemctl reload keepalived
      sleep 3
  - 'on':
    - lb1
    - lb2
    run: |
      if [ -e /var/tmp/blind-keepalived.conf ]; then cat /var/tmp/blind-keepalived.conf > /etc/keepalived/keepalived.conf; rm /var/tmp/blind-keepalived.conf; fi
      systemctl reload keepalived
      sleep 3
- name: enabled-until-reboot
  task: virtual-router
  expected: failed
  why: keepalived on lb2 is enabled only under /run and will not start at boot.
  apply:
  - 'on':
    - lb2
    run: |
      systemctl disable --no-reload keepalived
      systemctl enable --runtime keepalived
      test "$(systemctl is-enabled keepalived)" = enabled-runtime
  - 'on':
    - lb2
    run: |
      rm -f /run/systemd/system/*.wants/keepalived.service
      systemctl enable keepalived
- name: default-source-and-peer-ttl
  task: unicast
  expected: passed
  why: The source defaults to the address of the interface, and a TTL limit on the peer only hardens unicast.
  apply:
  - 'on':
    - lb1
    - lb2
    run: |
      cp -p /etc/keepalived/keepalived.conf /var/tmp/blind-keepalived.conf
      old=$(cat /etc/keepalived/keepalived.conf)
      sed -i -E '/unicast_src_ip/d' /etc/keepalived/keepalived.conf
      test "$old" != "$(cat /etc/keepalived/keepalived.conf)"
      old=$(cat /etc/keepalived/keepalived.conf)
      sed -i -E '/unicast_peer/,/\}/s/192\.168\.56\.1[12]/& min_ttl 254 max_ttl 255/' /etc/keepalived/keepalived.conf
      test "$old" != "$(cat /etc/keepalived/keepalived.conf)"
      systemctl reload keepalived
      sleep 3
  - 'on':
    - lb1
    - lb2
    run: |
      if [ -e /var/tmp/blind-keepalived.conf ]; then cat /var/tmp/blind-keepalived.conf > /etc/keepalived/keepalived.conf; rm /var/tmp/blind-keepalived.conf; fi
      systemctl reload keepalived
      sleep 3
