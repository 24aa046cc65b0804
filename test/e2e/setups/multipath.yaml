- name: second-portal-manual
  task: login
  expected: failed
  why: After a reboot, node3 would log in to only one portal.
  apply:
  - 'on':
    - node3
    run: |
      iscsiadm -m node -T iqn.2026-11.test.halab:san -p 192.168.57.14:3260 -o update -n node.startup -v manual
      iscsiadm -m node -T iqn.2026-11.test.halab:san -p 192.168.57.14:3260 | grep 'node.startup = manual'
  - 'on':
    - node3
    run: |
      iscsiadm -m node -T iqn.2026-11.test.halab:san -p 192.168.57.14:3260 -o update -n node.startup -v automatic
- name: twelve-checks-of-ten-seconds
  task: queueing
  expected: passed
  why: Twelve checks ten seconds apart also make two minutes.
  apply:
  - 'on':
    - node1
    - node2
    - node3
    run: |
      cp -p /etc/multipath.conf /var/tmp/blind-multipath.conf
      old=$(cat /etc/multipath.conf)
      sed -i -E 's/no_path_retry\s+24/no_path_retry 12/' /etc/multipath.conf
      test "$old" != "$(cat /etc/multipath.conf)"
      old=$(cat /etc/multipath.conf)
      sed -i -E 's/^\s*defaults\s*\{/&\n    polling_interval 10/' /etc/multipath.conf
      test "$old" != "$(cat /etc/multipath.conf)"
      multipathd reconfigure
      sleep 4
  - 'on':
    - node1
    - node2
    - node3
    run: |
      if [ -e /var/tmp/blind-multipath.conf ]; then cat /var/tmp/blind-multipath.conf > /etc/multipath.conf; rm /var/tmp/blind-multipath.conf; fi
      multipathd reconfigure
      sleep 4
