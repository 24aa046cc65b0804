#!/bin/bash
# Runs an installed client throughout an incident, also after a reboot.
#
# Inputs:
#   dir       the client's directory
#   log_file  the client's log
: "${dir:?}" "${log_file:?}"

cat > /etc/systemd/system/client.service <<END
[Unit]
Description=Client of the clustered service

[Service]
ExecStart=python3 -IS $dir/client.py write
StandardOutput=append:$log_file
StandardError=journal
Restart=always

[Install]
WantedBy=multi-user.target
END
systemctl enable --quiet --now client
