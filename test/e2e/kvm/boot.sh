#!/bin/bash
# Starts the emulated host in the background. Its console output goes to DIR/console.log.
#
#   boot.sh DIR SSH_PORT
#
# QEMU emulates AMD's SVM, so the guest's kernel offers a real /dev/kvm. This needs QEMU 10 and a
# single CPU. With two CPUs and vgif, QEMU 7.2 made the kernel panic and a CPU hung in QEMU 10.
set -euo pipefail
dir=$1 ssh_port=$2

cat > "$dir/ssh_config" <<END
HostName 127.0.0.1
Port $ssh_port
IdentityFile $dir/key
UserKnownHostsFile $dir/known_hosts
StrictHostKeyChecking accept-new
BatchMode yes
LogLevel ERROR
ConnectTimeout 120
ControlMaster auto
ControlPath $dir/ssh-%r
ControlPersist yes
END

# The mitigations for speculative execution slow down an emulated CPU, and protect nothing on it.
kernel_options='root=/dev/vda rw console=ttyS0 mitigations=off'
# With a one-shot timer, the kernel has slept for 87 s without a timer interrupt while its VMs
# waited. A periodic timer fires again by itself.
kernel_options+=' nohz=off highres=off'

qemu-system-x86_64 -daemonize -pidfile "$dir/qemu.pid" -nodefaults -display none \
  -accel tcg,thread=single -cpu qemu64,+svm,+npt -smp 1 -m 6144 \
  -kernel /vmlinuz -initrd /initrd.img -append "$kernel_options" \
  -serial "file:$dir/console.log" \
  -drive "file=$dir/disk.img,format=raw,if=virtio,cache=unsafe" \
  -netdev "user,id=net,restrict=on,hostfwd=tcp:127.0.0.1:$ssh_port-:22" \
  -device virtio-net-pci,netdev=net -device virtio-rng-pci
