#!/bin/bash
# Tells dpkg in $1 what to leave out of packages, now and later. build.sh has mmdebstrap run this when the first
# packages are unpacked whole, and dpkg is about to install them once more: that brings back what is to stay.
set -euo pipefail

install -D -m 0644 "$HALAB_STAGE/dpkg.cfg" "$1"/etc/dpkg/dpkg.cfg.d/halab
rm -rf "$1"/usr/share/{doc,info,lintian,locale,man}
