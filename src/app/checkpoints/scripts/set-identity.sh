#!/bin/bash
# Gives a cloned VM its own random numbers and SSH keys, and prints its public host key.
# Each program takes a noticeable time to start on an emulated VM, so this runs as few as it can.
#
# Input: public_key, the SSH key of the lab.
: "${public_key:?}"
set -euo pipefail

set_identity() {
  local key=/etc/ssh/ssh_host_ed25519_key host_key
  # halab repeats the script if the guest agent times out, so an earlier run may still be active.
  # The lock lasts for as long as this shell keeps the file open.
  exec 9> /run/halab-identity.lock
  # All clones resume with the same state of the kernel's random number generator. The virtio-rng
  # device supplies new data from the host, and RNDRESEEDCRNG (random(4)) makes the kernel use it.
  perl -e '
    open(LOCK, ">&=9") && flock(LOCK, 2) or die "Cannot lock: $!\n";
    sysread(STDIN, $seed, 64) >= 32 && syswrite(STDOUT, $seed) && ioctl(STDOUT, 0x5207, 0)
      or die "Cannot reseed: $!\n";
    unlink @ARGV;
  ' "$key" < /dev/hwrng > /dev/urandom

  ssh-keygen -q -t ed25519 -N '' -f "$key"
  # SIGHUP makes sshd read its key again. A VM that is still booting may have no sshd yet.
  if [ -s /run/sshd.pid ]; then kill -HUP "$(< /run/sshd.pid)"; fi

  # The files exist with the right owner and mode, because remove-credentials.sh only empties them.
  echo "$public_key" > /root/.ssh/authorized_keys
  echo "$public_key" > /home/vagrant/.ssh/authorized_keys
  # A power cut in a lesson must not bring back the image's keys.
  sync -f /etc/ssh
  read -r host_key < "$key.pub"
  echo "$host_key"
}

set_identity < /dev/null
