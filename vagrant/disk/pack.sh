#!/bin/bash
# Repacks the base box as a bootable disk, for hypervisors without direct kernel boot. The disk has
# a boot loader (GRUB for BIOS on amd64, systemd-boot for UEFI on arm64), a kernel, an initrd and
# the base box's root file system, unchanged except for /etc/fstab and a udev rule for disk names.
# Runs as root or as an ordinary user, and needs neither a VM nor a mount.
#
#   pack.sh --for virtualbox|vmware|libvirt|qemu --base FILE.box --hash HASH --output DIR [--work DIR]
#
# Prints `@@progress PERCENT TEXT` lines on stdout. Detailed output goes to stderr.
# Exit codes: 0 packed, 1 failed, 2 usage error, 3 a host requirement is not met.
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# The same fixed timestamp as in the base box keeps the output reproducible.
export SOURCE_DATE_EPOCH=1767225600
export LC_ALL=C.UTF-8
umask 022
# Debian leaves sbin, which holds mke2fs and debugfs, out of an ordinary user's PATH.
PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin

work_mib_needed=4096
sector=512
# These are in sectors. GRUB is stored between the partition table and the first partition.
boot_start=2048 boot_size=131072
root_start=$((boot_start + boot_size)) root_size=''
# The size of each VM's empty second disk for DRBD. The box includes it, because Vagrant creates
# VirtualBox disks only as an experimental feature (VAGRANT_EXPERIMENTAL=disks).
data_bytes=$((256 * 1024 * 1024))
# The guest recognises its boot disk by this ID. The udev rule in rootfs/ must match it.
disk_id=68616c61
# Every driver that may be needed to mount the root file system. Built-in ones are skipped.
drivers='sd_mod ahci ata_piix vmw_pvscsi mptspi virtio_pci virtio_blk virtio_scsi crc32c_generic ext4'

provider='' base='' hash='' output='' work=/var/tmp
tmp='' partial='' child='' mkimage='' arch=''

usage() { sed -n '2,10s/^# \{0,1\}//p' "${BASH_SOURCE[0]}"; }

fail() { # status, message…
  local status=$1; shift
  printf 'pack.sh: %s\n' "$@" >&2
  exit "$status"
}

progress() { printf '@@progress %s %s\n' "$1" "$2"; }

parse_arguments() {
  while [ $# -gt 0 ]; do
    case $1 in
      --for|--base|--hash|--output|--work)
        [ -n "${2:-}" ] || fail 2 "$1 requires a value"
        case $1 in --for) provider=$2 ;; *) printf -v "${1#--}" %s "$2" ;; esac
        shift ;;
      -h|--help) usage; exit 0 ;;
      *) fail 2 "unknown argument: $1" "$(usage)" ;;
    esac
    shift
  done
  case $provider in virtualbox|vmware|libvirt|qemu) ;; *) fail 2 "--for must be virtualbox, vmware, libvirt or qemu" ;; esac
  [[ -n $base && -n $hash && -n $output ]] || fail 2 '--base, --hash and --output are required' "$(usage)"
}

# --- preflight checks ----------------------------------------------------------------------------

# Reads the architecture from the base box's manifest.
read_arch() {
  [ -r "$base" ] || fail 3 "cannot find the base box $base"
  arch=$(tar -xOf "$base" manifest.json | sed -n 's/^  "arch": "\(.*\)",$/\1/p') || fail 1 "the base box $base cannot be read"
  [ "$arch" = amd64 ] || [ "$arch-$provider" = arm64-qemu ] || fail 2 "a base box for \"$arch\" cannot be packed for $provider"
}

require_tools() {
  local missing=() pair
  for pair in mke2fs:e2fsprogs debugfs:e2fsprogs qemu-img:qemu-utils tar:tar gzip:gzip; do
    command -v "${pair%%:*}" > /dev/null || missing+=("${pair##*:}")
  done
  if [ "$arch" = amd64 ]; then
    mkimage=$(command -v grub-mkimage || command -v grub2-mkimage || true)
    [ -n "$mkimage" ] && [ -e "$(find_grub_dir)/boot.img" ] || missing+=(grub-pc-bin)
  else
    command -v mformat > /dev/null || missing+=(mtools)
  fi
  [ ${#missing[@]} = 0 ] || fail 3 "these packages are missing: ${missing[*]}" "Install them: sudo apt-get install --no-install-recommends ${missing[*]}"
}

# Prints the directory of GRUB's BIOS modules, which is different on openSUSE.
find_grub_dir() {
  local dir
  for dir in /usr/lib/grub/i386-pc /usr/share/grub2/i386-pc; do
    [ ! -e "$dir/boot.img" ] || break
  done
  echo "$dir"
}

prepare() {
  base=$(cd "$(dirname "$base")" && pwd)/$(basename "$base")
  mkdir -p "$work" "$output" || fail 3 "cannot create $work or $output"
  work=$(cd "$work" && pwd)
  output=$(cd "$output" && pwd)
  tmp=$(mktemp -d "$work/halab-disk.XXXXXX")
  local free
  free=$(df -Pm "$tmp" | awk 'NR == 2 { print $4 }')
  [ "$free" -ge "$work_mib_needed" ] || fail 3 "$work has $free MB free; packing needs $work_mib_needed MB" "Choose a directory with more space with --work DIR."
  partial=$(mktemp -d "$output/.partial.XXXXXX")
  # QEMU's tools treat commas and colons in paths as syntax, so use bare file names.
  cd "$tmp"
}

# --- disk image ----------------------------------------------------------------------------------

# Runs a command in the background, so that a signal to this script can terminate it first.
run_child() {
  "$@" &
  child=$!
  local status=0
  wait "$child" || status=$?
  child=''
  return "$status"
}

# Runs debugfs on the root file system. Its exit status only shows whether it could open the image,
# so any message on stderr counts as a failure.
run_debugfs() { # option…, command
  local errors
  errors=$(debugfs "$@" root.ext4 2>&1 > out | grep -v '^debugfs [0-9]' || true)
  [ -z "$errors" ] || fail 1 "debugfs failed on the base box's file system: $errors"
}

extract_root() {
  tar -xf "$base" box.img vmlinuz manifest.json || fail 1 "the base box $base cannot be read"
  run_child qemu-img convert -f qcow2 -O raw box.img root.ext4
  rm box.img
  root_size=$(($(stat -c %s root.ext4) / sector))
}

# Copies the files in rootfs/ into the image. Nothing else differs from the base box.
overlay_root() {
  local file
  printf 'set_current_time @%s\n' "$SOURCE_DATE_EPOCH" > changes
  (cd "$here/rootfs" && find . -type f | sort) | while IFS= read -r file; do
    file=${file#.}
    install -m 0644 "$here/rootfs$file" "new${file//\//-}"
    # Ignore the error if the file does not exist yet.
    debugfs -w -R "rm $file" root.ext4 > out 2>&1
    printf 'cd %s\nwrite %s %s\nset_inode_field %s uid 0\nset_inode_field %s gid 0\n' \
      "${file%/*}" "new${file//\//-}" "${file##*/}" "$file" "$file" >> changes
  done
  run_debugfs -w -f changes
}

# Prints the module files of the drivers and their dependencies, in load order.
list_driver_files() { # modules.dep
  awk -v drivers="$drivers" '
    { file = substr($1, 1, length($1) - 1); name = file; sub(/.*\//, "", name); sub(/\.ko.*/, "", name); of[name] = file
      for (i = NF; i > 1; i--) needs[file] = needs[file] " " $i }
    END { count = split(drivers " ", wanted, " ")
      for (w = 1; w <= count; w++) if (wanted[w] in of) {
        total = split(needs[of[wanted[w]]] " " of[wanted[w]], files, " ")
        for (f = 1; f <= total; f++) if (!seen[files[f]]++) print files[f]
      } }
  ' "$1"
}

make_initrd() {
  local modules file name
  run_debugfs -R 'ls -p /usr/lib/modules'
  modules=/usr/lib/modules/$(awk -F/ '$6 ~ /^[0-9]/ { print $6 }' out)
  mkdir -p initrd/{bin,dev,proc,root}
  run_debugfs -R "dump /usr/bin/busybox initrd/bin/busybox"
  run_debugfs -R "dump $modules/modules.dep modules.dep"
  chmod 0755 initrd/bin/busybox
  initrd/bin/busybox true 2> out || fail 3 "packing runs the box's own $arch binaries, but this host cannot run them: $(cat out)" 'Install an emulator: sudo apt-get install --no-install-recommends qemu-user-static binfmt-support'
  install -m 0755 "$here/initrd-init" initrd/init
  list_driver_files modules.dep > files
  [ -s files ] || fail 1 'the base box has none of the required disk drivers'
  while IFS= read -r file; do
    name=$(basename "${file%.xz}")
    run_debugfs -R "dump $modules/$file module"
    # Use the box's busybox, because a minimal host has no xz.
    case $file in *.xz) initrd/bin/busybox xzcat module ;; *) cat module ;; esac > "initrd/$name"
    echo "/$name" >> initrd/modules
  done < files
  find initrd -exec touch --no-dereference --date="@$SOURCE_DATE_EPOCH" {} +
  (cd initrd && find . | sort | ./bin/busybox cpio -o -H newc -R 0:0 --ignore-devno --renumber-inodes) 2> out | gzip -n > initrd.img
}

# Builds GRUB with the boot commands embedded, so there is no menu and no configuration file.
make_boot_for_bios() {
  mkdir boot
  cp vmlinuz initrd.img boot/
  {
    echo "linux (hd0,msdos1)/vmlinuz $(cmdline)"
    echo 'initrd (hd0,msdos1)/initrd.img'
    echo boot
  } > start
  "$mkimage" --directory="$(find_grub_dir)" --format=i386-pc --prefix='(hd0,msdos1)' --config=start --output=core.img \
    biosdisk part_msdos ext2 linux
  [ $(($(stat -c %s core.img) / sector + 1)) -lt "$boot_start" ] || fail 1 'GRUB does not fit in front of the first partition'
  E2FSPROGS_FAKE_TIME=$SOURCE_DATE_EPOCH mke2fs -q -F -t ext2 -L halab-boot -m 0 -U 6c616c61-6268-4261-a5e0-626f6f740000 \
    -E 'hash_seed=6c616c61-6268-4261-a5e0-626f78626f78,root_owner=0:0' -d boot boot.part $((boot_size / 2))k
}

# Without a boot entry, the firmware starts the loader at this default path (UEFI 2.10, 3.5.1.1), so
# the VM needs no persistent variables. The entry follows the Boot Loader Specification.
make_boot_for_uefi() {
  mkdir -p boot/EFI/BOOT boot/loader/entries
  cp vmlinuz initrd.img boot/
  run_debugfs -R 'dump /usr/lib/systemd/boot/efi/systemd-bootaa64.efi boot/EFI/BOOT/BOOTAA64.EFI'
  printf 'linux /vmlinuz\ninitrd /initrd.img\noptions %s\n' "$(cmdline)" > boot/loader/entries/halab.conf
  find boot -exec touch --date="@$SOURCE_DATE_EPOCH" {} +
  mformat -i boot.part -C -T "$boot_size" -h 64 -s 32 -N "$disk_id" -v HALAB-BOOT ::
  TZ=UTC mcopy -i boot.part -s -m boot/* ::
}

# Prints the kernel command line. A serial console is only added where the port exists, because the
# kernel would still write to a missing one character by character. An emulated TSC is marked
# unstable because, unlike the HPET, it does not go back when a checkpoint is restored.
cmdline() {
  local console_args='console=tty0'
  case $arch-$provider in
    amd64-libvirt) console_args='console=tty0 console=ttyS0,115200' ;;
    amd64-qemu) console_args='console=ttyS0,115200 tsc=unstable' ;;
    arm64-qemu) console_args='console=ttyAMA0' ;;
  esac
  echo "$(grep -v '^#' "$here/cmdline") $console_args"
}

# Prints a number as four little-endian printf escapes.
bytes() { printf '\\x%02x\\x%02x\\x%02x\\x%02x' $(($1 & 255)) $(($1 >> 8 & 255)) $(($1 >> 16 & 255)) $(($1 >> 24 & 255)); }

# Prints an MBR partition entry. Its CHS fields hold the usual "use LBA" values.
entry() { # boot flag (80 or 00), type, start, size
  printf '\\x%s\\xfe\\xff\\xff\\x%s\\xfe\\xff\\xff%s%s' "$1" "$2" "$(bytes "$3")" "$(bytes "$4")"
}

# Assembles the disk. The partition table is written by hand, because not every host has a
# partitioning tool. boot.img expects the rest of GRUB in the next sector. UEFI also reads an MBR
# and recognises its system partition by type ef (UEFI 2.10, 5.2.2).
make_disk() {
  local type=ef
  truncate -s $(((root_start + root_size) * sector)) disk.raw
  if [ "$arch" = amd64 ]; then
    type=83
    dd if="$(find_grub_dir)/boot.img" of=disk.raw bs=440 count=1 conv=notrunc status=none
    dd if=core.img of=disk.raw bs=$sector seek=1 conv=notrunc status=none
  fi
  # shellcheck disable=SC2059  # the format string consists of byte escapes
  printf "$(bytes 0x$disk_id)\\x00\\x00$(entry 80 $type $boot_start $boot_size)$(entry 00 83 $root_start "$root_size")" |
    dd of=disk.raw bs=1 seek=440 conv=notrunc status=none
  printf '\x55\xaa' | dd of=disk.raw bs=1 seek=510 conv=notrunc status=none
  dd if=boot.part of=disk.raw bs=1M seek=$((boot_start / 2048)) conv=notrunc,sparse status=none
  run_child dd if=root.ext4 of=disk.raw bs=1M seek=$((root_start / 2048)) conv=notrunc,sparse status=none
  rm root.ext4
}

# --- box file ------------------------------------------------------------------------------------

# Runs qemu-img convert and maps its percentages to progress from 45 to 90.
convert() { # argument…
  run_child qemu-img convert -p "$@" > >(tr '\r' '\n' | awk '/%/ { p = int(45 + substr($1, 2) * 0.45); if (p > last) { last = p; print "@@progress " p " compressing the disk"; fflush() } }')
}

render_template() { # template
  sed -e "s|@DISK_BYTES@|$(((root_start + root_size) * sector))|" -e "s|@DATA_BYTES@|$data_bytes|" \
    -e "s|@QEMU_ARCH@|$([ "$arch" = amd64 ] && echo x86_64 || echo aarch64)|" "$here/$1"
}

make_files() {
  truncate -s $data_bytes data.raw
  case $provider in
    virtualbox)
      convert -f raw -O vmdk -o subformat=streamOptimized disk.raw box.vmdk
      qemu-img convert -f raw -O vmdk -o subformat=streamOptimized data.raw data.vmdk
      # shellcheck disable=SC2094  # the template is read from $here
      render_template box.ovf > box.ovf
      echo '{"provider":"virtualbox"}' > metadata.json
      files='box.ovf box.vmdk data.vmdk' ;;
    vmware)
      # VMware cannot run a stream-optimized disk, and Vagrant's plugin copies the disk without
      # converting it.
      convert -f raw -O vmdk -o subformat=monolithicSparse,adapter_type=lsilogic disk.raw box.vmdk
      qemu-img convert -f raw -O vmdk -o subformat=monolithicSparse,adapter_type=lsilogic data.raw data.vmdk
      # shellcheck disable=SC2094  # the template is read from $here
      render_template box.vmx > box.vmx
      echo '{"provider":"vmware_desktop","vmx_file":"box.vmx"}' > metadata.json
      files='box.vmx box.vmdk data.vmdk' ;;
    libvirt)
      convert -c -W -m 8 -f raw -O qcow2 -o compression_type=zstd disk.raw box.img
      # virtual_size is in GiB, rounded up.
      echo "{\"provider\":\"libvirt\",\"architecture\":\"amd64\",\"format\":\"qcow2\",\"virtual_size\":$((((root_start + root_size) * sector >> 30) + 1))}" > metadata.json
      files='box.img' ;;
    qemu)
      convert -c -W -m 8 -f raw -O qcow2 -o compression_type=zstd disk.raw box.img
      qemu-img convert -f raw -O qcow2 data.raw data.img
      # vagrant-qemu accepts libvirt boxes, including their second format with several disks.
      echo "{\"provider\":\"libvirt\",\"architecture\":\"$arch\",\"disks\":[{\"path\":\"box.img\"},{\"path\":\"data.img\"}]}" > metadata.json
      files='box.img data.img' ;;
  esac
  rm disk.raw
}

# Writes the box's Vagrantfile and its manifest, which lists the checksums and the packages.
write_metadata() {
  local file
  render_template "Vagrantfile.$provider" > Vagrantfile
  files="metadata.json Vagrantfile $files"
  {
    printf '{\n  "name": "halab/debian13",\n  "for": "%s",\n  "arch": "%s",\n  "hash": "%s",\n  "sha256": {' "$provider" "$arch" "$hash"
    for file in $files; do
      printf '%s\n    "%s": "%s"' "$([ "$file" = "${files%% *}" ] || echo ,)" "$file" "$(sha256sum < "$file" | cut -d' ' -f1)"
    done
    printf '\n  },\n'
    sed -n '/^  "packages": {/,$p' "$tmp/manifest.json"
  } > manifest.new
}

pack_box() {
  local name=halab-debian13-$provider.box compressor=cat
  [ "$arch" = amd64 ] || name=halab-debian13-$provider-$arch.box
  mv manifest.new manifest.json
  # The other disk formats are already compressed.
  [ "$provider" != vmware ] || compressor='gzip -n'
  # shellcheck disable=SC2086  # word splitting is intended
  tar --owner=0 --group=0 --numeric-owner --mode=0644 --mtime="@$SOURCE_DATE_EPOCH" -cf - manifest.json $files |
    run_child $compressor > "$partial/$name"
  chmod 0644 "$partial/$name"
  mv -f "$partial/$name" "$output/$name"
}

clean_up() {
  local status=$?
  trap '' INT TERM HUP
  [ -z "$child" ] || kill -TERM "$child" 2> /dev/null || true
  [ -z "$tmp" ] || rm -rf --one-file-system "$tmp"
  [ -z "$partial" ] || rm -rf "$partial"
  exit "$status"
}

main() {
  parse_arguments "$@"
  trap clean_up EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM HUP
  read_arch
  require_tools
  prepare
  progress 1 'unpacking the base box'
  extract_root
  progress 25 'building the initrd'
  overlay_root
  make_initrd
  progress 30 'writing the disk'
  if [ "$arch" = amd64 ]; then make_boot_for_bios; else make_boot_for_uefi; fi
  make_disk
  progress 45 'compressing the disk'
  make_files
  progress 90 'packing the box'
  write_metadata
  pack_box
  progress 100 "done: $output"
}

main "$@"
