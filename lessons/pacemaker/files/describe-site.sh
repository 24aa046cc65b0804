#!/bin/bash
# Reports which devices hold Apache's configuration and pages, as Apache reads them.
conf=/srv/data/apache/apache2.conf
on() { df --output=source "$1" | tail -n 1; }
[ -f $conf ] || { echo "There is no $conf here."; exit 1; }
. /etc/apache2/envvars
whole=$(apache2 -C 'LoadModule info_module /usr/lib/apache2/modules/mod_info.so' -f $conf -t -D DUMP_CONFIG 2>&1) ||
  { echo "apache2 refuses $conf: $whole" | grep -v AH00558 | head -n 3; exit 1; }
root=$(sed -n 's/^ *DocumentRoot *//p' <<< "$whole" | tail -n 1 | tr -d '"')
[ -s "$root/index.html" ] || { echo "There is no page index.html in the DocumentRoot ($root)."; exit 1; }
echo "The configuration is on $(on $conf), the pages of $root on $(on "$root/index.html")."
