#!/bin/bash
# Checks the files of Apache's enabled sites, because Apache cannot load them on the node without the disk.
root=$(grep -hsioP '^\s*DocumentRoot\s+"?\K[^"\s]+' /etc/apache2/sites-enabled/*.conf | tail -n 1)
[ -n "$root" ] || { echo "No site in /etc/apache2/sites-enabled has a DocumentRoot."; exit 1; }
while read -r _ name value; do
    root=${root//"\${$name}"/${value//\"/}}
done < <(grep -hsiE '^\s*Define\s' /etc/apache2/apache2.conf /etc/apache2/{conf,sites}-enabled/*.conf)
echo "The DocumentRoot is $root."
[ "${root%/}" = /srv/data/www ]
