#!/bin/bash
# Makes each boot wait before the network and the services start, as a server's firmware does.
#
# Inputs:
#   seconds  the uptime at which the boot continues
: "${seconds:?}"

cat > /etc/systemd/system/halab-delay-boot.service << END
[Unit]
DefaultDependencies=no
Before=sysinit.target network-pre.target
Wants=network-pre.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -c 'until [ \$(cut -d. -f1 /proc/uptime) -ge $seconds ]; do sleep 1; done'
[Install]
WantedBy=sysinit.target
END
systemctl enable --quiet halab-delay-boot
sync
