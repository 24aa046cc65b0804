#!/bin/bash
# Packs the base box as a disk that boots by itself, for hypervisors that take no kernel from outside: the same root
# file system, byte for byte but for /etc/fstab and a rule on the names of disks, behind a boot loader, a kernel and an
# initrd. The loader is GRUB for a BIOS on amd64, and systemd-boot for UEFI on arm64.
# Works as root and as an ordinary user; boots no machine, mounts nothing.
#
#   pack.sh --for virtualbox|vmware|libvirt|qemu --base FILE.box --hash HASH --output DIR [--work DIR]
#
# On stdout: `@@progress PERCENT TEXT` lines. The noise goes to stderr.
# Exit: 0 packed, 1 failed, 2 wrong use, 3 this computer lacks something.
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# As in the base box, so that what is written here does not differ from build to build.
export SOURCE_DATE_EPOCH=1767225600
export LC_ALL=C.UTF-8
umask 022
# Ordinary users have no sbin on Debian, where mke2fs and debugfs live.
PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin

work_mib_needed=4096
sector=512
# In sectors. GRUB lies between the partition table and the first partition.
boot_start=2048 boot_size=131072
root_start=$((boot_start + boot_size)) root_size=''
# Each machine's second, empty disk, for DRBD. It is in the box, since Vagrant makes disks for VirtualBox only when it
# is told to be experimental (VAGRANT_EXPERIMENTAL=disks).
data_bytes=$((256 * 1024 * 1024))
# By this the guest tells the disk that it booted from (udev's rule in rootfs knows it too).
disk_id=68616c61
# All that could be between a disk and its file system; builtin ones are none of our business.
drivers='sd_mod ahci ata_piix vmw_pvscsi mptspi virtio_pci virtio_blk virtio_scsi crc32c_generic ext4'

kind='' base='' hash='' output='' work=/var/tmp
tmp='' partial='' child='' mkimage='' arch=''

usage() { sed -n '2,11s/^# \{0,1\}//p' "${BASH_SOURCE[0]}"; }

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
        [ -n "${2:-}" ] || fail 2 "$1 wants a value"
        case $1 in --for) kind=$2 ;; *) printf -v "${1#--}" %s "$2" ;; esac
        shift ;;
      -h|--help) usage; exit 0 ;;
      *) fail 2 "unknown argument: $1" "$(usage)" ;;
    esac
    shift
  done
  case $kind in virtualbox|vmware|libvirt|qemu) ;; *) fail 2 "for which hypervisor? Say --for virtualbox, vmware, libvirt or qemu" ;; esac
  [ -n "$base" ] && [ -n "$hash" ] && [ -n "$output" ] || fail 2 'something is missing' "$(usage)"
}

# --- refusing early --------------------------------------------------------------------------------

# For which processor the base box is.
read_arch() {
  [ -r "$base" ] || fail 3 "there is no base box $base"
  arch=$(tar -xOf "$base" manifest.json | sed -n 's/^  "arch": "\(.*\)",$/\1/p') || fail 1 "the base box $base cannot be read"
  [ "$arch" = amd64 ] || [ "$arch-$kind" = arm64-qemu ] || fail 2 "a base box for \"$arch\" cannot be packed for $kind"
}

need_tools() {
  local missing=() pair
  for pair in mke2fs:e2fsprogs debugfs:e2fsprogs qemu-img:qemu-utils tar:tar gzip:gzip; do
    command -v "${pair%%:*}" > /dev/null || missing+=("${pair##*:}")
  done
  if [ "$arch" = amd64 ]; then
    mkimage=$(command -v grub-mkimage || command -v grub2-mkimage || true)
    [ -n "$mkimage" ] && [ -e "$(grub_folder)/boot.img" ] || missing+=(grub-pc-bin)
  else
    command -v mformat > /dev/null || missing+=(mtools)
  fi
  [ ${#missing[@]} = 0 ] || fail 3 "these packages are missing: ${missing[*]}" "Install them: sudo apt-get install --no-install-recommends ${missing[*]}"
}

# Where the parts of GRUB for a BIOS are: openSUSE has them elsewhere.
grub_folder() {
  local folder
  for folder in /usr/lib/grub/i386-pc /usr/share/grub2/i386-pc; do
    [ ! -e "$folder/boot.img" ] || break
  done
  echo "$folder"
}

prepare() {
  base=$(cd "$(dirname "$base")" && pwd)/$(basename "$base")
  mkdir -p "$work" "$output" || fail 3 "cannot make $work and $output"
  work=$(cd "$work" && pwd)
  output=$(cd "$output" && pwd)
  tmp=$(mktemp -d "$work/halab-disk.XXXXXX")
  local free
  free=$(df -Pm "$tmp" | awk 'NR == 2 { print $4 }')
  [ "$free" -ge "$work_mib_needed" ] || fail 3 "$work has $free MB free; the work needs $work_mib_needed MB" "Name a roomier folder with --work DIR."
  partial=$(mktemp -d "$output/.partial.XXXXXX")
  # QEMU's tools read commas and colons in a file's name as words of their own: names without a folder have none.
  cd "$tmp"
}

# --- the disk --------------------------------------------------------------------------------------

# Runs a program so that a signal to this script ends the program first, then us.
run_child() {
  "$@" &
  child=$!
  local status=0
  wait "$child" || status=$?
  child=''
  return "$status"
}

# debugfs says by its exit status only whether it could open the file system: what it complains of goes to stderr.
on_root() { # option…, command
  local said
  said=$(debugfs "$@" root.ext4 2>&1 > out | grep -v '^debugfs [0-9]' || true)
  [ -z "$said" ] || fail 1 "the base box's file system: $said"
}

take_root() {
  tar -xf "$base" box.img vmlinuz manifest.json || fail 1 "the base box $base cannot be read"
  run_child qemu-img convert -f qcow2 -O raw box.img root.ext4
  rm box.img
  root_size=$(($(stat -c %s root.ext4) / sector))
}

# Nothing of the root file system differs from the base box but what lies in rootfs/ here.
change_root() {
  local file
  printf 'set_current_time @%s\n' "$SOURCE_DATE_EPOCH" > changes
  (cd "$here/rootfs" && find . -type f | sort) | while IFS= read -r file; do
    file=${file#.}
    install -m 0644 "$here/rootfs$file" "new${file//\//-}"
    # What there is not yet cannot be removed, so that is left unsaid.
    debugfs -w -R "rm $file" root.ext4 > out 2>&1
    printf 'cd %s\nwrite %s %s\nset_inode_field %s uid 0\nset_inode_field %s gid 0\n' \
      "${file%/*}" "new${file//\//-}" "${file##*/}" "$file" "$file" >> changes
  done
  on_root -w -f changes
}

# Lines of the files that the drivers are in, in the order in which the kernel takes them.
driver_files() { # modules.dep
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
  on_root -R 'ls -p /usr/lib/modules'
  modules=/usr/lib/modules/$(awk -F/ '$6 ~ /^[0-9]/ { print $6 }' out)
  mkdir -p initrd/{bin,dev,proc,root}
  on_root -R "dump /usr/bin/busybox initrd/bin/busybox"
  on_root -R "dump $modules/modules.dep modules.dep"
  chmod 0755 initrd/bin/busybox
  initrd/bin/busybox true 2> out || fail 3 "this is done by the box's own programs, which are for $arch and do not run here: $(cat out)" 'halab doctor says what to type.'
  install -m 0755 "$here/initrd-init" initrd/init
  driver_files modules.dep > files
  [ -s files ] || fail 1 'the base box has none of the drivers'
  while IFS= read -r file; do
    name=$(basename "${file%.xz}")
    on_root -R "dump $modules/$file module"
    # By the box's own program: a small computer has no xz.
    case $file in *.xz) initrd/bin/busybox xzcat module ;; *) cat module ;; esac > "initrd/$name"
    echo "/$name" >> initrd/modules
  done < files
  find initrd -exec touch --no-dereference --date="@$SOURCE_DATE_EPOCH" {} +
  (cd initrd && find . | sort | ./bin/busybox cpio -o -H newc -R 0:0 --ignore-devno --renumber-inodes) 2> out | gzip -n > initrd.img
}

# GRUB with the kernel's start in it: no menu to wait for, and nothing to look up.
make_boot_for_bios() {
  mkdir boot
  cp vmlinuz initrd.img boot/
  {
    echo "linux (hd0,msdos1)/vmlinuz $(cmdline)"
    echo 'initrd (hd0,msdos1)/initrd.img'
    echo boot
  } > start
  "$mkimage" --directory="$(grub_folder)" --format=i386-pc --prefix='(hd0,msdos1)' --config=start --output=core.img \
    biosdisk part_msdos ext2 linux
  [ $(($(stat -c %s core.img) / sector + 1)) -lt "$boot_start" ] || fail 1 'GRUB is larger than its place'
  E2FSPROGS_FAKE_TIME=$SOURCE_DATE_EPOCH mke2fs -q -F -t ext2 -L halab-boot -m 0 -U 6c616c61-6268-4261-a5e0-626f6f740000 \
    -E 'hash_seed=6c616c61-6268-4261-a5e0-626f78626f78,root_owner=0:0' -d boot boot.part $((boot_size / 2))k
}

# A firmware that was told of no loader starts the one of this name (UEFI 2.10, 3.5.1.1), so a machine needs no variables
# kept. The entry is as the Boot Loader Specification has it.
make_boot_for_uefi() {
  mkdir -p boot/EFI/BOOT boot/loader/entries
  cp vmlinuz initrd.img boot/
  on_root -R 'dump /usr/lib/systemd/boot/efi/systemd-bootaa64.efi boot/EFI/BOOT/BOOTAA64.EFI'
  printf 'linux /vmlinuz\ninitrd /initrd.img\noptions %s\n' "$(cmdline)" > boot/loader/entries/halab.conf
  find boot -exec touch --date="@$SOURCE_DATE_EPOCH" {} +
  mformat -i boot.part -C -T "$boot_size" -h 64 -s 32 -N "$disk_id" -v HALAB-BOOT ::
  TZ=UTC mcopy -i boot.part -s -m boot/* ::
}

# A serial line that is not there would be written to all the same, a letter at a time. An emulated TSC does not go back
# with a checkpoint, which the HPET does.
cmdline() {
  local more='console=tty0'
  case $arch-$kind in
    amd64-libvirt) more='console=tty0 console=ttyS0,115200' ;;
    amd64-qemu) more='console=ttyS0,115200 tsc=unstable' ;;
    arm64-qemu) more='console=ttyAMA0' ;;
  esac
  echo "$(grep -v '^#' "$here/cmdline") $more"
}

# A number as four bytes, the lowest first, for printf.
bytes() { printf '\\x%02x\\x%02x\\x%02x\\x%02x' $(($1 & 255)) $(($1 >> 8 & 255)) $(($1 >> 16 & 255)) $(($1 >> 24 & 255)); }

# An entry of the partition table. Its cylinders and heads say "see the sectors", as everywhere today.
entry() { # 80: to boot from, 00: not; type; start; size
  printf '\\x%s\\xfe\\xff\\xff\\x%s\\xfe\\xff\\xff%s%s' "$1" "$2" "$(bytes "$3")" "$(bytes "$4")"
}

# The table of partitions by hand: what writes one is not on every computer. boot.img looks for the rest of GRUB in the
# sector after its own. UEFI reads such a table too, and knows its partition by the type ef (UEFI 2.10, 5.2.2).
make_disk() {
  local type=ef
  truncate -s $(((root_start + root_size) * sector)) disk.raw
  if [ "$arch" = amd64 ]; then
    type=83
    dd if="$(grub_folder)/boot.img" of=disk.raw bs=440 count=1 conv=notrunc status=none
    dd if=core.img of=disk.raw bs=$sector seek=1 conv=notrunc status=none
  fi
  # shellcheck disable=SC2059  # a format made of bytes
  printf "$(bytes 0x$disk_id)\\x00\\x00$(entry 80 $type $boot_start $boot_size)$(entry 00 83 $root_start "$root_size")" |
    dd of=disk.raw bs=1 seek=440 conv=notrunc status=none
  printf '\x55\xaa' | dd of=disk.raw bs=1 seek=510 conv=notrunc status=none
  dd if=boot.part of=disk.raw bs=1M seek=$((boot_start / 2048)) conv=notrunc,sparse status=none
  run_child dd if=root.ext4 of=disk.raw bs=1M seek=$((root_start / 2048)) conv=notrunc,sparse status=none
  rm root.ext4
}

# --- the box ---------------------------------------------------------------------------------------

# qemu-img's percents as progress from 45 to 90.
convert() { # argument…
  run_child qemu-img convert -p "$@" > >(tr '\r' '\n' | awk '/%/ { p = int(45 + substr($1, 2) * 0.45); if (p > last) { last = p; print "@@progress " p " compressing the disk"; fflush() } }')
}

filled_in() { # template
  sed -e "s|@DISK_BYTES@|$(((root_start + root_size) * sector))|" -e "s|@DATA_BYTES@|$data_bytes|" \
    -e "s|@QEMU_ARCH@|$([ "$arch" = amd64 ] && echo x86_64 || echo aarch64)|" "$here/$1"
}

make_files() {
  truncate -s $data_bytes data.raw
  case $kind in
    virtualbox)
      convert -f raw -O vmdk -o subformat=streamOptimized disk.raw box.vmdk
      qemu-img convert -f raw -O vmdk -o subformat=streamOptimized data.raw data.vmdk
      filled_in box.ovf > box.ovf
      echo '{"provider":"virtualbox"}' > metadata.json
      files='box.ovf box.vmdk data.vmdk' ;;
    vmware)
      # VMware runs no machine from a stream-optimized disk, and Vagrant's plugin imports nothing: it copies.
      convert -f raw -O vmdk -o subformat=monolithicSparse,adapter_type=lsilogic disk.raw box.vmdk
      qemu-img convert -f raw -O vmdk -o subformat=monolithicSparse,adapter_type=lsilogic data.raw data.vmdk
      filled_in box.vmx > box.vmx
      echo '{"provider":"vmware_desktop","vmx_file":"box.vmx"}' > metadata.json
      files='box.vmx box.vmdk data.vmdk' ;;
    libvirt)
      convert -c -W -m 8 -f raw -O qcow2 -o compression_type=zstd disk.raw box.img
      # In GiB, and no smaller than the disk is.
      echo "{\"provider\":\"libvirt\",\"architecture\":\"amd64\",\"format\":\"qcow2\",\"virtual_size\":$((((root_start + root_size) * sector >> 30) + 1))}" > metadata.json
      files='box.img' ;;
    qemu)
      convert -c -W -m 8 -f raw -O qcow2 -o compression_type=zstd disk.raw box.img
      qemu-img convert -f raw -O qcow2 data.raw data.img
      # vagrant-qemu takes libvirt's boxes, also those of their second format, which has several disks.
      echo "{\"provider\":\"libvirt\",\"architecture\":\"$arch\",\"disks\":[{\"path\":\"box.img\"},{\"path\":\"data.img\"}]}" > metadata.json
      files='box.img data.img' ;;
  esac
  rm disk.raw
}

# What the box is, for who is given it: which files with which sums, and the packages in it.
describe() {
  local file
  filled_in "Vagrantfile.$kind" > Vagrantfile
  files="metadata.json Vagrantfile $files"
  {
    printf '{\n  "name": "halab/debian13",\n  "for": "%s",\n  "arch": "%s",\n  "hash": "%s",\n  "sha256": {' "$kind" "$arch" "$hash"
    for file in $files; do
      printf '%s\n    "%s": "%s"' "$([ "$file" = "${files%% *}" ] || echo ,)" "$file" "$(sha256sum < "$file" | cut -d' ' -f1)"
    done
    printf '\n  },\n'
    sed -n '/^  "packages": {/,$p' "$tmp/manifest.json"
  } > manifest.new
}

pack_box() {
  local name=halab-debian13-$kind.box pressed=cat
  [ "$arch" = amd64 ] || name=halab-debian13-$kind-$arch.box
  mv manifest.new manifest.json
  # The other disks are compressed inside.
  [ "$kind" != vmware ] || pressed='gzip -n'
  # shellcheck disable=SC2086  # lists of words
  tar --owner=0 --group=0 --numeric-owner --mode=0644 --mtime="@$SOURCE_DATE_EPOCH" -cf - manifest.json $files |
    run_child $pressed > "$partial/$name"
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
  need_tools
  prepare
  progress 1 'unpacking the base box'
  take_root
  progress 25 'making the initrd'
  change_root
  make_initrd
  progress 30 'writing the disk'
  if [ "$arch" = amd64 ]; then make_boot_for_bios; else make_boot_for_uefi; fi
  make_disk
  progress 45 'compressing the disk'
  make_files
  progress 90 'packing the box'
  describe
  pack_box
  progress 100 "done: $output"
}

main "$@"
