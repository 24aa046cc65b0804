#!/bin/bash
# Installs Debian packages.
#
# Inputs:
#   packages  NAME or NAME=VERSION for each package, separated by spaces
: "${packages:?}"

read -r -a names <<< "$packages"
# Indexing the man pages takes minutes under emulation.
rm -f /var/lib/man-db/auto-update
apt-get -q update
install=(apt-get -q install --yes --no-install-recommends --no-remove)
"${install[@]}" --no-upgrade "${names[@]}"
# --no-upgrade also ignores the version of a package that is installed already.
mapfile -t pinned < <(printf '%s\n' "${names[@]}" | grep '=')
[ "${#pinned[@]}" = 0 ] || "${install[@]}" --allow-downgrades "${pinned[@]}"
