check:
  promoted: { agent: "ocf:linbit:drbd", with: { drbd_resource: r0 } }
