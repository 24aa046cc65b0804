#!/bin/bash
# Configures the root file system that this script runs in as the emulated host, and writes its disk
# image and an SSH key to OUTPUT. Run the script as root in a clone of halab.
#
#   prepare.sh OUTPUT TIMEOUT_SCALE
set -euo pipefail
output=$1 timeout_scale=$2
home=/home/student

install_halab() {
  update-ca-certificates
  npm ci --no-audit --no-fund
  npm run build
  npm install --global --prefix /usr/local --offline "./$(npm pack --ignore-scripts --silent)"
}

create_users() {
  useradd --create-home --uid 1000 --shell /bin/bash --groups kvm student
  ssh-keygen -q -t ed25519 -N '' -f "$output/key"
  # The disk image does not include /root, so the keys are stored in /etc.
  install -m 644 "$output/key.pub" /etc/ssh/authorized_keys
  echo 'AuthorizedKeysFile /etc/ssh/authorized_keys' > /etc/ssh/sshd_config.d/test.conf
  echo "HALAB_TIMEOUT_SCALE=$timeout_scale" >> /etc/environment
  mkdir -p "$home/.local/share"
  mv /root/.local/share/halab "$home/.local/share/"
  chown -R student: "$home"
}

configure_system() {
  echo kvm-host > /etc/hostname
  echo '127.0.0.1 localhost kvm-host' > /etc/hosts
  : > /etc/resolv.conf
  echo '/dev/vda / ext4 defaults 0 0' > /etc/fstab
  printf '[Match]\nType=ether\n[Network]\nDHCP=ipv4\n' > /etc/systemd/network/80-test.network
  systemctl enable systemd-networkd.service
  # These jobs would take the only CPU away from the VMs.
  systemctl mask apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer e2scrub_all.timer
  # halab updates package lists that are older than a day, which is impossible without a network.
  touch /var/lib/apt/lists/partial
  apt-cache gencaches
}

write_disk() {
  # A bind mount that is not recursive leaves out /proc, /sys and /dev.
  mount --bind / /mnt
  # /root holds the clone and the user's npm settings.
  mount -t tmpfs -o mode=700 none /mnt/root
  mount -t tmpfs none "/mnt$output"
  mke2fs -q -t ext4 -E lazy_itable_init=0 -d /mnt "$output/disk.img" 30G
  umount --recursive /mnt
}

mkdir -p "$output"
install_halab
create_users
configure_system
write_disk
