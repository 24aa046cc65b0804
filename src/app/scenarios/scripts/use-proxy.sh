#!/bin/bash
# Makes apt and new login sessions use the set-up proxy, or removes those settings.
#
# Inputs:
#   proxy_url  the URL of the proxy, or empty
#   no_proxy   the names and addresses inside the lab, separated by commas
#   mirror     the URL of the Debian mirror
: "${proxy_url?}" "${no_proxy?}" "${mirror:?}"

sed -i -E '/^(https?|no)_proxy=/d' /etc/environment
rm -f /etc/apt/apt.conf.d/90halab-proxy
[ -n "$proxy_url" ] || exit 0

printf '%s\n' http{,s}_proxy="$proxy_url" "no_proxy=$no_proxy" >> /etc/environment
cat > /etc/apt/apt.conf.d/90halab-proxy << END
Acquire::http::Proxy "$proxy_url";
Acquire::https::Proxy "$proxy_url";
Acquire::Languages "none";
END
sed -i "s|http://deb.debian.org/debian |$mirror |" /etc/apt/sources.list
