#!/bin/bash
# Uses a service as a new client would. Succeeds if the service responds at any of the addresses,
# and otherwise prints the last error.
#
# Inputs:
#   protocol   "ping", "http", "ipp" or "nfs"
#   addresses  IP addresses, separated by spaces

: "${protocol:?}" "${addresses:?}"
mount_nfs() {
  # The mount disappears with its namespace, even if this script is killed.
  timeout -s KILL 12 unshare --mount mount -t nfs -o vers=4,ro,soft,retry=0,timeo=50,retrans=1 "$1:/" /mnt ||
    { grep -q '^ *100003 *3 ' <<< "$(timeout 3 rpcinfo -p "$1")" && timeout 3 showmount -e "$1"; }
}
request_page() {
  local status
  status=$(curl -sS --max-time 8 -o /dev/null -w '%{http_code}' "http://$1/") || return
  # A request for a password (401) is a valid response.
  ((status < 403)) || { echo "HTTP status $status"; return 1; }
}
for address in $addresses; do
  output=$(
    exec 2>&1
    case $protocol in
      ping) ping -q -c 1 -i 0.5 -w 4 "$address" > /dev/null ;;
      http) request_page "$address" ;;
      ipp) timeout 8 lpstat -h "$address" -r | grep 'is running' ;;
      nfs) mount_nfs "$address" ;;
    esac
  ) && exit 0
done
head -n 1 <<< "${output:-no response}"
exit 1
