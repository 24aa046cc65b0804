#!/bin/bash
# Gives a cloned VM its own random numbers and SSH keys, and prints its public host keys.
#
# Input: public_key, the SSH key of the lab.
: "${public_key:?}"
set -euo pipefail

set_identity() {
  # All clones resume with the same state of the kernel's random number generator. The virtio-rng
  # device supplies new data from the host, and RNDRESEEDCRNG (random(4)) makes the kernel use it.
  head -c 512 /dev/hwrng > /dev/urandom
  perl -e 'ioctl(STDIN, 0x5207, 0) or die "Cannot reseed: $!\n"' < /dev/urandom

  for type in ed25519 ecdsa; do
    key=/etc/ssh/ssh_host_${type}_key
    rm -f "$key"
    ssh-keygen -q -t "$type" -N '' -f "$key" < /dev/null
  done
  # SIGHUP makes sshd read its keys again. A VM that is still booting may have no sshd yet.
  if [ -s /run/sshd.pid ]; then kill -HUP "$(< /run/sshd.pid)"; fi

  # The files exist with the right owner and mode, because remove-credentials.sh only empties them.
  echo "$public_key" > /root/.ssh/authorized_keys
  echo "$public_key" > /home/vagrant/.ssh/authorized_keys
  # A power cut in a lesson must not bring back the image's keys.
  sync -f /etc/ssh
  cat /etc/ssh/ssh_host_{ed25519,ecdsa}_key.pub
}

# halab repeats the script if the guest agent times out, so an earlier run may still be active.
exec 9> /run/halab-identity.lock
flock 9
set_identity < /dev/null
