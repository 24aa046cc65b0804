format: 1
title: encryption that is enabled on only one node
ticket: missing-node
level: medium
lesson: first-cluster
values:
  cipher: [aes256, aes128]
plant:
  - on: "{{secondary}}"
    run: |
      systemctl stop pacemaker corosync
      corosync-keygen > /dev/null
      sed -i 's/crypto_cipher: none/crypto_cipher: {{cipher}}/; s/crypto_hash: none/crypto_hash: sha256/' \
          /etc/corosync/corosync.conf
      systemctl start pacemaker
hints:
  - Start at the lowest layer. Does Corosync run on {{secondary}}, and what does its journal say?
  - Packets arrive, but Corosync rejects them. Compare /etc/corosync on both nodes.
  - Set `crypto_cipher` and `crypto_hash` back to `none` on {{secondary}}, and restart Corosync there.
repair:
  common:
    - on: "{{secondary}}"
      run: |
        systemctl stop pacemaker corosync
        sed -i -E 's/(crypto_cipher|crypto_hash):.*/\1: none/' \
            /etc/corosync/corosync.conf
        systemctl start pacemaker
wrongFixes:
  - description: Ignoring quorum
    refusedBy: quorum
    steps: [{ on: "{{primary}}", run: crm_attribute --name no-quorum-policy --update ignore }]
debrief:
  evidence:
    - on: "{{secondary}}"
      run: journalctl -u corosync | grep -i -m 1 'digest\|decrypt'
      output: ... [KNET ] ...
  cause: |
    Somebody began to enable encryption, one node at a time. That cannot work: all members need the
    same cipher, hash and authkey, or they discard each other's packets.
  prevention: |
    Production clusters should use encryption. To enable it, put the cluster in maintenance mode, copy
    one authkey to all nodes, and restart Corosync everywhere.
  source: https://github.com/minkebox/pimox/issues/2
