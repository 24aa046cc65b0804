check:
  mount: { target: /srv/data, source: /dev/drbd0, on: one-node, managed: true }
