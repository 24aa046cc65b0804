check:
  colocated:
    resource: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/data } }
    with: { agent: "ocf:linbit:drbd", with: { drbd_resource: r0 } }
    role: Promoted
