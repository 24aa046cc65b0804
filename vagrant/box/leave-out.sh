#!/bin/bash
# Configures dpkg in $1 to exclude files from packages, and deletes those already unpacked.
# mmdebstrap runs this hook after extracting the first packages in full. dpkg then installs them
# again, which restores the files that should stay.
set -euo pipefail

install -D -m 0644 "$HALAB_STAGE/dpkg.cfg" "$1"/etc/dpkg/dpkg.cfg.d/halab
rm -rf "$1"/usr/share/{doc,info,lintian,locale,man}
