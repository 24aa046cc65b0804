#!/bin/bash
# Checks the files of Apache's enabled sites, because Apache cannot load them on the node without the disk.
root=$(grep -hsioP '^\s*DocumentRoot\s+"?\K[^"\s]+' /etc/apache2/sites-enabled/*.conf | tail -n 1)
[ -n "$root" ] || { echo "No site in /etc/apache2/sites-enabled has a DocumentRoot."; exit 1; }
echo "The DocumentRoot is $root."
[ "${root%/}" = /srv/data/www ]
