#!/bin/bash
# Opens a TCP connection to each address. Prints one word per address: "open", "closed" if the
# connection was refused, or "dropped" if there was no reply.
#
# Inputs:
#   addresses  IP addresses, separated by spaces
#   port       the TCP port

: "${addresses:?}" "${port:?}"
for address in $addresses; do
  timeout 4 bash -c ": < /dev/tcp/$address/$port" 2> /dev/null
  case $? in 0) echo open ;; 124) echo dropped ;; *) echo closed ;; esac
done
