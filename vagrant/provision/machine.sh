#!/bin/bash
# Sets a VM's host name, its addresses and the lab's ssh key. Runs as root and is idempotent.
# Inputs: HALAB_NAME, HALAB_ADDRESSES and HALAB_KEY (a public key). HALAB_ADDRESSES has one word
# for each lab interface: an address with its prefix length, or "none".
set -euo pipefail
# systemd-networkd does not run as root, and must be able to read its files.
umask 022

read -r -a addresses <<< "$HALAB_ADDRESSES"

echo "$HALAB_NAME" > /etc/hostname
echo "$HALAB_NAME" > /proc/sys/kernel/hostname

# The cluster adds addresses behind networkd's back. networkd must neither remove them nor drop the
# static address when the link goes down. network-online.target waits for the address, but not for a
# carrier, because a VM may boot while a fault has cut its link.
for index in "${!addresses[@]}"; do
  [ "${addresses[index]}" != none ] || continue
  # eth0 only carries SSH.
  device=eth$((index + 1))
  cat > "/etc/systemd/network/20-$device.network" <<NETWORK
[Match]
Name=$device

[Link]
RequiredForOnline=no-carrier

[Network]
Address=${addresses[index]}
LinkLocalAddressing=no
IPv6AcceptRA=no
ConfigureWithoutCarrier=yes
IgnoreCarrierLoss=yes
KeepConfiguration=yes
NETWORK
done
networkctl reload

# halab polls the VM as root, because sudo is slow under emulation.
install -d -m 700 /root/.ssh /home/vagrant/.ssh
echo "$HALAB_KEY" > /root/.ssh/authorized_keys
echo "$HALAB_KEY" > /home/vagrant/.ssh/authorized_keys
chmod 600 /root/.ssh/authorized_keys /home/vagrant/.ssh/authorized_keys
chown -R vagrant: /home/vagrant/.ssh

# halab reads this marker to see that provisioning has completed.
mkdir -p /etc/halab
echo 1 > /etc/halab/provisioned
# Flush the files to disk, so that a power-off in a lesson cannot lose them.
sync
