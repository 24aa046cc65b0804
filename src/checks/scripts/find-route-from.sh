#!/bin/bash
# Tests whether this node could send replies from an address that it does not have yet. Prints the
# kernel's error and exits with 1 if there is no route. Sends no packet.
#
# Inputs:
#   source_address  the virtual IP address
#   client_address  the IP address of a client

: "${source_address:?}" "${client_address:?}"
# "ip route get" rejects a source address that is not local. A transparent socket may use one.
python3 -IS - "$source_address" "$client_address" << 'END'
import sys
from _socket import AF_INET, IP_TRANSPARENT, SOCK_DGRAM, SOL_IP, socket
probe = socket(AF_INET, SOCK_DGRAM)
probe.setsockopt(SOL_IP, IP_TRANSPARENT, 1)
try:
    probe.bind((sys.argv[1], 0))
    probe.connect((sys.argv[2], 9))
except OSError as error:
    sys.exit(error.strerror)
END
