format: 1
title: haresources files that differ between the nodes
ticket: heartbeat-switchover
level: easy
lesson: haresources
plant:
  - { on: "{{secondary}}", run: "sed -i 's/ unit::apache2//' /etc/ha.d/haresources" }
  - { on: "{{primary}}", run: /usr/share/heartbeat/hb_standby }
violates: [takeover]
hints:
  - Find out which parts of the service run on {{secondary}}, and what Heartbeat logged when it started them.
  - Heartbeat never tried to start Apache. Each node reads its own /etc/ha.d/haresources.
  - Add `unit::apache2` to the first line of haresources on {{secondary}}, and start Apache there.
repair:
  common:
    - on: "{{secondary}}"
      run: |
        sed -i '/drbddisk/s/$/ unit::apache2/' /etc/ha.d/haresources
        /etc/ha.d/resource.d/unit apache2 start
otherRepairs:
  - description: Correcting the file, and taking the shop back to {{primary}}
    steps:
      - { on: "{{secondary}}", run: "sed -i '/drbddisk/s/$/ unit::apache2/' /etc/ha.d/haresources" }
      - { on: "{{primary}}", run: /usr/share/heartbeat/hb_takeover all }
wrongFixes:
  - description: Starting Apache by hand, and nothing else
    refusedBy: cause
    steps: [{ on: "{{secondary}}", run: systemctl start apache2 }]
debrief:
  evidence:
    - on: "{{secondary}}"
      run: grep -c apache2 /etc/ha.d/haresources
      output: "0"
  cause: |
    Apache was added to haresources on one node only. Heartbeat does not copy or compare that file.
  prevention: |
    Copy haresources to the other node after every change, and test a handover.
  source: http://www.linux-ha.org/haresources
