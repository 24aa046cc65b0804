check:
  drbd: { connected: true, disk: UpToDate, primary: one-node }
