#!/bin/bash
# Creates the root file system of a freshly installed distribution, with git and a copy of the
# Node.js and npm in PATH, which must be a build from nodejs.org or NodeSource.
#
#   make-root.sh debian12 | debian13 | sid | minimal | debian13-vm DIR
#
# The header of test/e2e/host.ts describes the first four. debian13-vm is for test/e2e/kvm.ts. It
# can boot and lacks only qemu-utils, which is in apt's cache.
# Output goes to DIR.log. Exit codes: 0 success, 1 failure, 2 usage error, 3 missing host tool.
set -euo pipefail

[ $# = 2 ] || { sed -n '2,9s/^# \{0,1\}//p' "$0" >&2; exit 2; }
root=$2

# Reuse the mirror selection of the box build. The last line of build.sh would start a build.
# shellcheck source=/dev/null
source <(sed '$d' "$(dirname "$0")/../../../vagrant/box/build.sh")

# tini is an init that reaps zombies, as on any real host. iproute2 creates network namespaces.
# Node.js needs libatomic1.
packages=libatomic1,git,ca-certificates,tini,procps,iproute2
options=()
case $1 in
  debian12) suite=bookworm ;;
  debian13) suite=trixie ;;
  # halab cannot tell unstable from testing, and would download HashiCorp's Vagrant.
  sid) suite=sid packages+=,vagrant ;;
  minimal)
    suite=trixie
    packages=libatomic1,ca-certificates,qemu-system-x86,qemu-utils,vagrant,openssh-client
    ;;
  debian13-vm)
    suite=trixie
    packages+=,linux-image-amd64,systemd-sysv,udev,kmod,dbus,libpam-systemd,apparmor
    packages+=,openssh-server,sudo,e2fsprogs,mmdebstrap,uidmap,qemu-system-x86,vagrant
    # The VM has no network, so it needs the package lists and the downloaded packages.
    # shellcheck disable=SC2016
    options=(--skip=cleanup/apt
      --customize-hook='APT_CONFIG=$MMDEBSTRAP_APT_CONFIG apt-get install --yes --download-only qemu-utils')
    ;;
  *) fail 2 "unknown distribution: $1" ;;
esac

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
  "${options[@]}" "$suite" "$root" "$tmp/sources.list" >> "$log" 2>&1 < /dev/null ||
  fail 1 "creating the root file system failed; the last lines of $log are:" "$(tail -n 15 "$log")"
# mmdebstrap removes the mirror settings, but halab needs them to install packages.
cp "$tmp/apt.conf" "$root/etc/apt/apt.conf.d/90mirror"
# The distributions' Node.js is too old.
node=$(node -p process.execPath)
cp "$node" "$root/usr/local/bin/"
mkdir -p "$root/usr/local/lib/node_modules"
cp -r "$(dirname "$node")/../lib/node_modules/npm" "$root/usr/local/lib/node_modules/"
ln -s ../lib/node_modules/npm/bin/npm-cli.js "$root/usr/local/bin/npm"
