check:
  ordered:
    first: { agent: "ocf:linbit:drbd", with: { drbd_resource: r0 } }
    then: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/data } }
    action: promote
