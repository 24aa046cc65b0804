#!/bin/bash
# Waits until a VM's network and SSH server have started.

# On a very slow host, a start can run into systemd's timeout while the rest of the boot competes
# for the CPU. A later attempt then succeeds.
for _ in 1 2 3 4; do
  error=$(systemctl start systemd-networkd.service ssh.service 2>&1) && exit
done
echo "$error" >&2
exit 1
