- name: arp-settings-per-interface
  task: direct-routing
  expected: passed
  why: Persistent ARP settings on eth1 and eth2 work as well as those on all.
  apply:
  - 'on':
    - web1
    - web2
    run: |
      cp -p /etc/sysctl.d/60-lvs.conf /var/tmp/blind-60-lvs.conf
      old=$(cat /etc/sysctl.d/60-lvs.conf)
      sed -i -E 's/^(.*)\.all\.(.*)$/\1.eth1.\2\n\1.eth2.\2/' /etc/sysctl.d/60-lvs.conf
      test "$old" != "$(cat /etc/sysctl.d/60-lvs.conf)"
      sysctl -p /etc/sysctl.d/60-lvs.conf
      sysctl net.ipv4.conf.all.arp_{ignore,announce}=0
  - 'on':
    - web1
    - web2
    run: |
      if [ -e /var/tmp/blind-60-lvs.conf ]; then cat /var/tmp/blind-60-lvs.conf > /etc/sysctl.d/60-lvs.conf; rm /var/tmp/blind-60-lvs.conf; fi
      sysctl -p /etc/sysctl.d/60-lvs.conf
      sysctl net.ipv4.conf.eth{1,2}.arp_{ignore,announce}=0
