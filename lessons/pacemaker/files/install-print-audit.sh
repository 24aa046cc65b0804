#!/bin/bash
# Installs print-audit as an ordinary local service, with one old record on the active node.
set -e
{{install print-audit}} /usr/local/sbin/print-audit
{{install print-audit.service}} /etc/systemd/system/print-audit.service
{{install print-audit.timer}} /etc/systemd/system/print-audit.timer
mkdir -p /var/lib/print-audit
if mountpoint --quiet /srv/data; then echo '2019-03-01 09:00:00 7 queued' > /var/lib/print-audit/records; fi
systemctl enable --quiet --now print-audit.timer
