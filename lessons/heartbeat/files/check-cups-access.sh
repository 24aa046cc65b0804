#!/bin/bash
# Checks cupsd.conf, because CUPS runs on only one node.
conf=/etc/cups/cupsd.conf
grep -iE '^\s*(Port|Listen)\s+(\S+:)?(631|ipp)\b' $conf | grep -qivE '^\s*Listen\s+(localhost|127\.|\[::1\])' ||
    { echo "cupsd.conf does not make CUPS listen for remote clients on port 631."; exit 1; }
section=$(sed -nE '\,^\s*<Location\s+/\s*>,I,\,^\s*</Location>,Ip' $conf)
if grep -qiE '^\s*Order\s+allow' <<< "$section" && ! grep -qiE '^\s*Allow\s' <<< "$section"; then
    echo "The <Location /> section of cupsd.conf has no Allow line."
    exit 1
fi
echo "cupsd.conf admits remote clients."
