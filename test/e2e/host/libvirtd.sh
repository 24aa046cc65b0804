#!/bin/bash
# Starts the system's libvirt in a root file system that has no systemd. Its bridges, addresses and
# firewall rules stay inside the network namespace that this script runs in.
set -euo pipefail

[ "$(ls /sys/class/net)" = lo ] || { echo 'Run this script in a private network namespace.' >&2; exit 1; }
# Control groups and security modules are shared with the host, so libvirt must not touch them.
cat >> /etc/libvirt/qemu.conf <<'END'
cgroup_controllers = [ ]
security_driver = "none"
END
# polkit is not running, so the socket's permissions grant access to the group libvirt.
cat >> /etc/libvirt/libvirtd.conf <<'END'
auth_unix_ro = "none"
auth_unix_rw = "none"
unix_sock_group = "libvirt"
unix_sock_rw_perms = "0770"
END
virtlogd --daemon
libvirtd --daemon
