#!/bin/bash
# Lets clients store orders on the website, and starts Heartbeat at boot.
{{install keep-order.cgi}} /usr/lib/cgi-bin/keep
echo 'ScriptAlias /keep /usr/lib/cgi-bin/keep' > /etc/apache2/conf-enabled/shop.conf
a2enmod --quiet cgid
systemctl enable --quiet heartbeat
mountpoint --quiet /srv/data || exit 0
install --directory --owner www-data /srv/data/www/records
systemctl restart apache2
