#!/bin/bash
# Starts the system's libvirt as its units would, in a root that has no systemd. Its bridges, addresses and firewall rules
# are those of the network namespace that this runs in.
set -euo pipefail

[ "$(ls /sys/class/net)" = lo ] || { echo 'This is no network namespace of its own.' >&2; exit 1; }
# Control groups and security modules are the computer's, also in here: nothing of them is touched.
cat >> /etc/libvirt/qemu.conf <<'END'
cgroup_controllers = [ ]
security_driver = "none"
END
# Without polkit's daemon the socket itself lets the group libvirt in.
cat >> /etc/libvirt/libvirtd.conf <<'END'
auth_unix_ro = "none"
auth_unix_rw = "none"
unix_sock_group = "libvirt"
unix_sock_rw_perms = "0770"
END
virtlogd --daemon
libvirtd --daemon
