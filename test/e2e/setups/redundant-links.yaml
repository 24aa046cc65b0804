- name: vlan-line-in-shadowed-file
  task: vlan
  expected: failed
  why: On node2, VLAN= is in the unused file for eth2, so the VLAN will not return after a reboot.
  apply:
  - 'on':
    - node2
    run: |
      cp -p /etc/systemd/network/10-bond0.network /var/tmp/blind-10-bond0.network
      old=$(cat /etc/systemd/network/10-bond0.network)
      sed -i -E '/^\s*VLAN=/d' /etc/systemd/network/10-bond0.network
      test "$old" != "$(cat /etc/systemd/network/10-bond0.network)"
      cp -p /etc/systemd/network/20-eth2.network /var/tmp/blind-20-eth2.network
      old=$(cat /etc/systemd/network/20-eth2.network)
      sed -i -E 's/^\[Network\]/&\nVLAN=bond0.20/' /etc/systemd/network/20-eth2.network
      test "$old" != "$(cat /etc/systemd/network/20-eth2.network)"
  - 'on':
    - node2
    run: |
      if [ -e /var/tmp/blind-10-bond0.network ]; then cat /var/tmp/blind-10-bond0.network > /etc/systemd/network/10-bond0.network; rm /var/tmp/blind-10-bond0.network; fi
      if [ -e /var/tmp/blind-20-eth2.network ]; then cat /var/tmp/blind-20-eth2.network > /etc/systemd/network/20-eth2.network; rm /var/tmp/blind-20-eth2.network; fi
- name: bond-options-in-drop-in
  task: bond
  expected: passed
  why: A drop-in gives the same mode and monitoring interval in another valid spelling.
  apply:
  - 'on':
    - node1
    - node2
    - node3
    run: |
      cp -p /etc/systemd/network/10-bond0.netdev /var/tmp/blind-10-bond0.netdev
      old=$(cat /etc/systemd/network/10-bond0.netdev)
      sed -i -E '/^\s*(\[Bond\]|Mode=|MIIMonitorSec=)/d' /etc/systemd/network/10-bond0.netdev
      test "$old" != "$(cat /etc/systemd/network/10-bond0.netdev)"
      install -d -m 755 /etc/systemd/network/10-bond0.netdev.d
      printf '[Bond]\nMode = active-backup\nMIIMonitorSec = 0.1\n' > /etc/systemd/network/10-bond0.netdev.d/options.conf
      chmod 644 /etc/systemd/network/10-bond0.netdev.d/options.conf
  - 'on':
    - node1
    - node2
    - node3
    run: |
      if [ -e /var/tmp/blind-10-bond0.netdev ]; then cat /var/tmp/blind-10-bond0.netdev > /etc/systemd/network/10-bond0.netdev; rm /var/tmp/blind-10-bond0.netdev; fi
      rm -r /etc/systemd/network/10-bond0.netdev.d
