#!/bin/bash
# Installs Debian packages.
#
# Inputs:
#   packages  the package names, separated by spaces
: "${packages:?}"

read -r -a names <<< "$packages"
# Indexing the man pages takes minutes under emulation.
rm -f /var/lib/man-db/auto-update
apt-get -q update
apt-get -q install --yes --no-install-recommends --no-remove --no-upgrade "${names[@]}"
