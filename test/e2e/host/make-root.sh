#!/bin/bash
# Creates the root file system of a freshly installed distribution for test/e2e/host.ts. It has
# Node, npm and git, and none of halab's other requirements.
#
#   make-root.sh debian13 DIR
#
# Output goes to DIR.log. Exit codes: 0 success, 1 failure, 2 usage error, 3 missing host tool.
set -euo pipefail

[ $# = 2 ] || { sed -n '2,7s/^# \{0,1\}//p' "$0" >&2; exit 2; }
root=$2

# Reuse the mirror selection of the box build. The last line of build.sh would start a build.
# shellcheck source=/dev/null
source <(sed '$d' "$(dirname "$0")/../../../vagrant/box/build.sh")

case $1 in
  debian13) suite=trixie ;;
  *) fail 2 "unknown distribution: $1; known: debian13" ;;
esac
# tini is an init that reaps zombies, as on any real host. iproute2 creates network namespaces.
packages=nodejs,npm,git,ca-certificates,tini,procps,iproute2

require_tools
tmp=$(mktemp -d /var/tmp/halab-host-root.XXXXXX)
chmod 0755 "$tmp"
trap 'rm -rf --one-file-system "$tmp"' EXIT
log=$root.log
: > "$log"
choose_archives
print_apt_options > "$tmp/apt.conf"
TMPDIR=$tmp mmdebstrap --mode=root --variant=minbase --architectures=amd64 --include="$packages" \
  --aptopt="$tmp/apt.conf" --aptopt='APT::Install-Recommends "false"' --dpkgopt=force-unsafe-io \
  "$suite" "$root" "$tmp/sources.list" >> "$log" 2>&1 < /dev/null ||
  fail 1 "creating the root file system failed; the last lines of $log are:" "$(tail -n 15 "$log")"
# mmdebstrap removes the mirror settings, but halab needs them to install packages.
cp "$tmp/apt.conf" "$root/etc/apt/apt.conf.d/90mirror"
