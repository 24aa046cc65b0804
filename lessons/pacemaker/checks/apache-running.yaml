check:
  resource: { agent: "ocf:heartbeat:apache", started: once, on: one-node }
