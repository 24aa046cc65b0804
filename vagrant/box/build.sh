#!/bin/bash
# Builds the root file system of the box, a Debian 13 guest that works offline. halab runs this
# script on the host or in the builder VM, packs the results, and deletes the work directory.
#
#   build.sh --work DIR [--arch amd64|arm64] [--addon NAME]... [--mirror URL | --repository DIR]
#            [--device PATH]
#   build.sh --check [--arch amd64|arm64]
#   build.sh --print-hash [--arch amd64|arm64] [--addon NAME]...
#
# The results are root.ext4, vmlinuz, initrd.img and packages in DIR/output.
# --addon also installs the packages of the directory ../addons/NAME.
# --repository names a flat apt repository whose packages the caller has verified.
# --device writes root.ext4 to an empty block device of 6 GiB.
# --check only tests whether this host can run the build.
# Exit codes: 0 success, 1 failed, 2 usage error, 3 a host requirement is not met.
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
addons_dir=${here%/*}/addons
suite=trixie
fallback_mirror=http://deb.debian.org/debian
security_fallback=http://deb.debian.org/debian-security
# A fixed timestamp makes builds from the same inputs comparable.
export SOURCE_DATE_EPOCH=1767225600
export LC_ALL=C.UTF-8
# The subordinate users must be able to read our files, whatever the caller's umask is.
umask 022
# Debian leaves sbin, which holds mke2fs, out of an ordinary user's PATH.
PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin

arch=amd64 device='' mirror='' repository='' work='' action=build addons=()
tmp='' apt_helper=''

usage() { sed -n '2,15s/^# \{0,1\}//p' "${BASH_SOURCE[0]}"; }

fail() { # status, message…
  local status=$1; shift
  printf 'build.sh: %s\n' "$@" >&2
  exit "$status"
}

# Prints the checksum, executable bit and name of each file in a directory. packages.lock (the result
# of a build), verify.sh, documentation and the metadata files of macOS are excluded.
list_inputs() { # directory
  cd "$1"
  find . -type f ! -name packages.lock ! -name verify.sh ! -name '*.md' ! -name .DS_Store ! -name '._*' | sort | while IFS= read -r file; do
    local kind=file
    [ -x "$file" ] && kind=program
    printf '%s %s %s\n' "$(sha256sum < "$file" | cut -d' ' -f1)" "$kind" "$file"
  done
}

# Hashes everything that determines the box's content.
print_hash() {
  local addon
  {
    list_inputs "$here"
    echo "$arch"
    for addon in "${addons[@]}"; do
      list_inputs "$addons_dir/$addon"
      echo "$addon"
    done
  } | sha256sum | cut -d' ' -f1
}

# Prints the base box's file of the given name, followed by that of each add-on.
print_with_addons() { # file name
  local addon
  cat "$here/$1"
  for addon in "${addons[@]}"; do
    [ ! -e "$addons_dir/$addon/$1" ] || cat "$addons_dir/$addon/$1"
  done
}

parse_arguments() {
  while [ $# -gt 0 ]; do
    case $1 in
      --print-hash) action=print_hash ;;
      --check) action=require_tools ;;
      --arch|--device|--mirror|--repository|--work)
        [ -n "${2:-}" ] || fail 2 "$1 requires a value"
        printf -v "${1#--}" %s "$2"; shift ;;
      --addon)
        [ -n "${2:-}" ] || fail 2 "$1 requires a value"
        [[ $2 != */* && -f $addons_dir/$2/packages.list ]] || fail 2 "unknown add-on $2. Use the name of a directory in $addons_dir"
        mapfile -t addons < <(printf '%s\n' "${addons[@]}" "$2" | sort -u); shift ;;
      -h|--help) usage; exit 0 ;;
      *) fail 2 "unknown argument: $1" "$(usage)" ;;
    esac
    shift
  done
  case $arch in amd64|arm64) ;; *) fail 2 "unsupported architecture $arch. Use --arch amd64 or --arch arm64" ;; esac
}

# --- preflight checks ----------------------------------------------------------------------------

require_tools() {
  local tool
  for tool in mmdebstrap mke2fs apt-get; do
    command -v "$tool" > /dev/null || fail 3 "$tool is not installed"
  done
  if [ "$(id -u)" = 0 ]; then
    unshare --mount --propagation unchanged true 2> /dev/null || fail 3 'root may not mount file systems here'
  else
    # The box's files have many owners. An unprivileged build maps them to subordinate IDs.
    mmdebstrap --unshare-helper true 2> /dev/null || fail 3 'cannot create a user namespace with subordinate IDs'
  fi
  require_arch_support
  find_apt_helper
}

# Package scripts run during installation, so a foreign architecture needs an emulator.
require_arch_support() {
  local machine=x86_64
  [ "$arch" = amd64 ] || machine=aarch64
  [ "$(uname -m)" != "$machine" ] || return 0
  # QEMU's default CPU uses pointer authentication, which makes Debian 13 three times slower.
  [ "$arch" != arm64 ] || export QEMU_CPU=cortex-a72
  { command -v arch-test > /dev/null && arch-test "$arch" > /dev/null; } ||
    fail 3 "this host cannot run $arch binaries"
}

# apt's downloader is next to its methods directory, which is in /usr/lib/apt only on Debian.
find_apt_helper() {
  local methods='' candidate
  eval "$(apt-config shell methods Dir::Bin::methods/d)"
  for candidate in "${methods%/}/.." /usr/lib/apt /usr/libexec/apt; do
    [ -x "$candidate/apt-helper" ] || continue
    apt_helper=$candidate/apt-helper
    return 0
  done
  fail 3 "cannot find apt-helper next to ${methods:-/usr/lib/apt/methods}" "Reinstall apt."
}

# --- package sources -----------------------------------------------------------------------------

# Lists the archives that the host's apt uses. Runs once, because apt may read all its lists.
list_host_archives() {
  # shellcheck disable=SC2016  # apt expands these variables
  apt-get indextargets --format '$(CREATED_BY)|$(ORIGIN)|$(LABEL)|$(COMPONENT)|$(REPO_URI)' > "$tmp/archives" 2> /dev/null || true
}

# Prints the host's first archive with the given label, which is likely to be near and reachable.
find_host_archive() { # label
  awk -F'|' -v label="$1" '$1 == "Packages" && $2 == "Debian" && $3 == label && $4 == "main" && $5 ~ /^https?:/ { sub(/\/$/, "", $5); print $5; exit }' "$tmp/archives"
}

# Tests an archive with apt's downloader, which knows the host's proxies and credentials.
is_reachable() { # archive, suite
  rm -f "$tmp/InRelease"
  "$apt_helper" download-file "$1/dists/$2/InRelease" "$tmp/InRelease" >&2
}

choose_archives() {
  local security=''
  list_host_archives
  if [ -n "$mirror" ] && is_reachable "${mirror%/}-security" "$suite-security"; then security=${mirror%/}-security; fi
  [ -n "$mirror" ] || mirror=$(find_host_archive Debian)
  mirror=${mirror:-$fallback_mirror}
  mirror=${mirror%/}
  is_reachable "$mirror" "$suite" || fail 3 "cannot download $suite from the Debian mirror $mirror" "Set HALAB_DEBIAN_MIRROR to the URL of another mirror."
  [ -n "$security" ] || security=$(find_host_archive Debian-Security)
  security=${security:-$security_fallback}
  {
    echo "deb $mirror $suite main"
    if is_reachable "$mirror" "$suite-updates"; then echo "deb $mirror $suite-updates main"; fi
    if is_reachable "$security" "$suite-security"; then
      echo "deb $security $suite-security main"
    else
      echo "build.sh: building without security updates, because $security is unreachable" >&2
    fi
  } > "$tmp/sources.list"
}

# mmdebstrap's apt ignores the host's settings, so print those needed to reach the mirror: proxies
# (including per-host and auto-detected ones) and trusted certificates. The name of a list item ends
# in "::".
print_apt_options() {
  local settings setting value copy
  settings=$(apt-config dump --format '%F "%v";%n' | grep -E '^Acquire::(https?(::[^ ]*)?|ForceIPv[46]|Check-(Valid-Until|Date)) ".+";$' || true)
  while read -r setting value; do
    # Copy CA certificates, which may be in a private HOME, to where the subordinate users can read
    # them. Private keys are never copied.
    if [[ $setting == *::CaInfo ]]; then
      value=${value#\"} value=${value%\";}
      copy=$(mktemp "$tmp/certificates.XXXXXX")
      cat "$value" > "$copy" || fail 3 "cannot read the certificates in $value, which apt is configured to trust ($setting)" "Make them readable: sudo chmod a+r $value"
      chmod 0644 "$copy"
      value="\"$copy\";"
    fi
    [ -z "$setting" ] || printf '%s %s\n' "$setting" "$value"
  done <<< "$settings"
  echo 'Acquire::Languages "none";'
  echo 'Acquire::Retries "3";'
}

# apt reads only the lowercase proxy variables, but users often set the uppercase ones.
export_proxy_variables() {
  local name uppercase
  for name in http_proxy https_proxy no_proxy; do
    uppercase=${name^^}
    [ -n "${!name:-}" ] || [ -z "${!uppercase:-}" ] || export "$name=${!uppercase}"
  done
}

# --- build steps ---------------------------------------------------------------------------------

prepare() {
  local addon
  [ -d "$work" ] || fail 2 "--work must name a directory" "$(usage)"
  work=$(cd "$work" && pwd)
  # Other users cannot guess this name. The apt settings in it may contain a proxy password.
  tmp=$(mktemp -d "$work/halab-box.XXXXXX")
  chmod 0711 "$tmp"
  # Stage the inputs and results here, because the subordinate users may not reach the project.
  mkdir "$tmp/stage" "$tmp/drop" "$tmp/mmdebstrap"
  cp -r "$here"/. "$tmp/stage"
  mkdir "$tmp/stage/addon-rootfs"
  for addon in "${addons[@]}"; do
    [ ! -d "$addons_dir/$addon/rootfs" ] || cp -r --no-preserve=mode "$addons_dir/$addon/rootfs/." "$tmp/stage/addon-rootfs"
  done
  print_hash > "$tmp/stage/box-hash"
  touch "$tmp/stage/started"
  chmod -R a+rX "$tmp/stage"
  chmod 0777 "$tmp/drop"
  [ -z "$device" ] || ln -s "$device" "$tmp/drop/root.ext4"
  chmod 1777 "$tmp/mmdebstrap"
  print_with_addons packages.list | sed "s/#.*//; s/\[$arch\]//; /\[/d; s/[[:space:]]//g; /^\$/d" > "$tmp/packages"
}

bootstrap() { # further options for mmdebstrap
  print_apt_options > "$tmp/apt.conf"
  # The subordinate users cannot even call getcwd in a private HOME.
  cd "$tmp"
  export HALAB_STAGE=$tmp/stage HALAB_DROP=$tmp/drop HALAB_DISK_SIZE=6G
  # Skip mmdebstrap's cleanup. The tree is discarded anyway, and once the tree's apt settings are
  # gone, its apt would fall back to the host's package lists and delete them.
  # INITRD=No skips Debian's initrd, because the box has its own.
  # A hook sets the path exclusions: with --dpkgopt, mmdebstrap would start Python for each of the
  # first packages. The add-ons' files come before the packages, whose installation they configure.
  # shellcheck disable=SC2016  # the hook's shell expands $1
  INITRD=No TMPDIR=$tmp/mmdebstrap mmdebstrap --mode=auto --variant=apt --format=null --skip=cleanup --verbose --architectures="$arch" \
    --include="$(paste -sd, "$tmp/packages")" \
    --aptopt="$tmp/apt.conf" --aptopt='APT::Install-Recommends "false"' \
    --aptopt='APT::Immediate-Configure "false"' --dpkgopt=force-unsafe-io \
    --extract-hook='"$HALAB_STAGE/leave-out.sh" "$1"' \
    --extract-hook='cp -r "$HALAB_STAGE/addon-rootfs/." "$1"' \
    --customize-hook='"$HALAB_STAGE/customize.sh" "$1"' \
    "$@" "$suite" /dev/null "$tmp/sources.list" < /dev/null || fail 1 'building the root file system failed'
}

report_lock_drift() {
  local drift
  [ "$arch" = amd64 ] || return 0
  drift=$(diff <(print_with_addons packages.lock | grep -v '^#' | sort -u) "$tmp/drop/packages" | sed -n 's/^</  locked:/p; s/^>/  built: /p' || true)
  [ -z "$drift" ] || printf 'build.sh: warning: these packages differ from packages.lock:\n%s\n' "$drift" >&2
}

build() {
  require_tools
  prepare
  if [ -n "$repository" ]; then
    echo "deb [trusted=yes] copy://$repository ./" > "$tmp/sources.list"
    bootstrap
  else
    export_proxy_variables
    choose_archives
    # mmdebstrap trusts the keys of the host's apt, which do not include Debian's on Ubuntu.
    install -m 0644 "${here%/*}/builder/debian-keys.gpg" "$tmp"
    bootstrap --keyring="$tmp/debian-keys.gpg"
  fi
  report_lock_drift
  chmod 0755 "$tmp/drop"
  mv "$tmp/drop" "$work/output"
}

main() {
  parse_arguments "$@"
  "$action"
}

main "$@"
