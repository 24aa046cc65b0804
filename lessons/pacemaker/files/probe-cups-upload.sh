#!/bin/bash
# Reports whether cupsd would accept a new cupsd.conf from the network, without sending one.
# cupsd refuses before 100 Continue (RFC 9110, 10.1.1).
pgrep -x cupsd > /dev/null || { echo "cupsd is not running here."; exit 1; }
exec 3<> /dev/tcp/{{vip}}/631 || { echo "cupsd does not listen on {{vip}}."; exit 1; }
printf 'PUT /admin/conf/cupsd.conf HTTP/1.1\r\nHost: {{vname}}\r\nContent-Length: 20\r\nExpect: 100-continue\r\n\r\n' >&3
IFS= read -r -t 8 line <&3 || { echo "cupsd does not answer on {{vip}}."; exit 1; }
case $line in
"HTTP/1.1 100"*) echo "cupsd accepts a cupsd.conf from the network, without a password: ${line%$'\r'}" ;;
*) echo "cupsd refuses a cupsd.conf from the network: ${line%$'\r'}" ;;
esac
