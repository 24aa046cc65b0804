- name: event-program-not-executable
  task: array
  expected: failed
  why: mdmonitor cannot run the program, so no new event reaches the log.
  apply:
  - 'on':
    - storage
    run: |
      test -x /usr/local/sbin/raid-event
      chmod a-x /usr/local/sbin/raid-event
  - 'on':
    - storage
    run: |
      chmod +x /usr/local/sbin/raid-event
- name: last-acl-not-saved
  task: target
  expected: failed
  why: The ACL for node3 in tpg2 was added after the last save and disappears at boot.
  apply:
  - 'on':
    - storage
    run: |
      cp -p /etc/rtslib-fb-target/saveconfig.json /var/tmp/blind-saveconfig.json
      python3 - <<'END'
      import json
      d = json.load(open('/etc/rtslib-fb-target/saveconfig.json'))
      g, = [g for t in d['targets'] for g in t['tpgs'] if g['tag'] == 2]
      a, = [a for a in g['node_acls'] if a['node_wwn'].endswith(':node3')]
      g['node_acls'].remove(a)
      with open('/etc/rtslib-fb-target/saveconfig.json', 'w') as f:
          json.dump(d, f, indent=2)
      END
  - 'on':
    - storage
    run: |
      if [ -e /var/tmp/blind-saveconfig.json ]; then cat /var/tmp/blind-saveconfig.json > /etc/rtslib-fb-target/saveconfig.json; rm /var/tmp/blind-saveconfig.json; fi
- name: requires-mapper-devices
  task: target
  expected: passed
  why: The unit requires and waits for the same volumes under their /dev/mapper names.
  apply:
  - 'on':
    - storage
    run: |
      cp -p /etc/systemd/system/rtslib-fb-targetctl.service.d/override.conf /var/tmp/blind-override.conf
      old=$(cat /etc/systemd/system/rtslib-fb-targetctl.service.d/override.conf)
      sed -i -E 's/Wants=/Requires=/' /etc/systemd/system/rtslib-fb-targetctl.service.d/override.conf
      test "$old" != "$(cat /etc/systemd/system/rtslib-fb-targetctl.service.d/override.conf)"
      old=$(cat /etc/systemd/system/rtslib-fb-targetctl.service.d/override.conf)
      sed -i -E 's/dev-san-/dev-mapper-san\\x2d/g' /etc/systemd/system/rtslib-fb-targetctl.service.d/override.conf
      test "$old" != "$(cat /etc/systemd/system/rtslib-fb-targetctl.service.d/override.conf)"
      systemctl daemon-reload
  - 'on':
    - storage
    run: |
      if [ -e /var/tmp/blind-override.conf ]; then cat /var/tmp/blind-override.conf > /etc/systemd/system/rtslib-fb-targetctl.service.d/override.conf; rm /var/tmp/blind-override.conf; fi
      systemctl daemon-reload
