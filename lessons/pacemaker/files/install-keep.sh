#!/bin/bash
# Installs the CGI script with which a client stores records on the replicated disk.
{{install keep.cgi}} /usr/lib/cgi-bin/keep
a2enmod --quiet cgid
# The configuration from the lesson web-server includes this directory.
{{install records.conf}} /etc/apache2/mods-enabled/records.conf
if mountpoint --quiet /srv/data; then install --directory --owner www-data /srv/data/records; fi
