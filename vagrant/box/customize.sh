#!/bin/bash
# Turns the freshly installed packages in $1 into the box's root file system, then into an ext4
# image. mmdebstrap runs this hook as root of its own namespace, so owners and file capabilities are
# correct without root on the host or a loop mount.
# Inputs: HALAB_STAGE (a copy of this directory), HALAB_DROP (the output directory), HALAB_DISK_SIZE
# and SOURCE_DATE_EPOCH.
set -euo pipefail

root=$1
tree=
epoch=$SOURCE_DATE_EPOCH

in_guest() { chroot "$root" env LC_ALL=C.UTF-8 PATH=/usr/sbin:/usr/bin:/sbin:/bin "$@"; }

overlay() {
  local file
  # Set the modes here, because git only stores the executable bit.
  (cd "$HALAB_STAGE/rootfs" && find . -type f -print0) | while IFS= read -r -d '' file; do
    install -D -m 0644 "$HALAB_STAGE/rootfs/$file" "$root/$file"
  done
  chmod 0755 "$root"/usr/lib/halab/*
  chmod 0440 "$root"/etc/sudoers.d/vagrant
  ln -sf /usr/share/zoneinfo/UTC "$root"/etc/localtime
  echo 'LANG=C.UTF-8' > "$root"/etc/default/locale
}

users() {
  # Unlike '!', the password '*' still allows logins with a key.
  in_guest useradd --uid 1000 --create-home --shell /bin/bash --password '*' vagrant
  in_guest passwd --quiet --lock root
  in_guest passwd --quiet --lock hacluster
  # These groups let the learner read the cluster state and the logs without sudo.
  in_guest usermod --append --groups haclient,adm,systemd-journal vagrant
}

configure_ssh() {
  # The guest has only one locale, so it must not accept the client's locale variables.
  sed -i 's/^AcceptEnv/#&/' "$root"/etc/ssh/sshd_config
  rm -f "$root"/etc/ssh/ssh_host_*
  chmod -x "$root"/etc/update-motd.d/* 2>/dev/null || true
  : > "$root"/etc/motd
}

units() {
  local script name unit generator
  in_guest systemctl --quiet preset-all
  in_guest systemctl --quiet --global preset-all
  in_guest systemctl --quiet set-default multi-user.target
  # Other units pull these in, so `disable` has no effect on them. No lesson starts them.
  in_guest systemctl --quiet mask systemd-network-generator.service \
    systemd-networkd-persistent-storage.service systemd-journald-audit.socket apt-daily.timer apt-daily-upgrade.timer systemd-firstboot.service
  # These units can still be started, but no longer start at boot.
  for unit in sysinit.target/dev-hugepages.mount sysinit.target/dev-mqueue.mount \
    sysinit.target/proc-sys-fs-binfmt_misc.automount sysinit.target/sys-fs-fuse-connections.mount \
    sysinit.target/sys-kernel-config.mount sysinit.target/sys-kernel-debug.mount \
    sysinit.target/sys-kernel-tracing.mount sysinit.target/systemd-ask-password-console.path \
    sysinit.target/systemd-binfmt.service sysinit.target/systemd-random-seed.service \
    multi-user.target/systemd-ask-password-wall.path multi-user.target/systemd-logind.service multi-user.target/dbus.service \
    systemd-udevd.service/systemd-udev-load-credentials.service sockets.target/systemd-creds.socket sockets.target/systemd-initctl.socket sockets.target/systemd-sysext.socket; do
    mkdir -p "$root/etc/systemd/system/${unit%/*}.wants"
    ln -s /dev/null "$root/etc/systemd/system/${unit%/*}.wants/${unit#*/}"
  done
  # These generators run at every boot and daemon-reload, and generate nothing in this guest.
  mkdir -p "$root"/etc/systemd/system-generators
  for generator in gpt-auto hibernate-resume rc-local ssh system-update sysv tpm2; do
    ln -s /dev/null "$root/etc/systemd/system-generators/systemd-$generator-generator"
  done
  # If a unit also has a SysV init script, `systemctl enable` and `disable` run update-rc.d, which
  # reloads systemd again: 6 s instead of 1.3 s under emulation. systemd never uses these scripts.
  for script in "$root"/etc/init.d/*; do
    name=${script##*/}
    if [ ! -e "$root/usr/lib/systemd/system/$name.service" ]; then
      echo "customize.sh: $name has a SysV init script but no systemd unit, so nothing would start it" >&2
      return 1
    fi
    rm -f "$script" "$root"/etc/rc[0-6S].d/[KS][0-9][0-9]"$name"
  done
}

reset_cluster_stack() {
  # Debian ships a one-node configuration. The learner writes this file in the first lesson.
  mv "$root"/etc/corosync/corosync.conf "$root"/etc/corosync/corosync.conf.dpkg-dist
  rm -f "$root"/etc/corosync/authkey "$root"/etc/pacemaker/authkey
  find "$root"/var/lib/pacemaker "$root"/var/lib/corosync "$root"/var/log/pacemaker "$root"/var/log/corosync -type f -delete
  rm -rf "$root"/var/lib/pcsd/*
  # Ten workers of 33 MB each would use up a small VM's memory.
  printf '\n# A lab VM has too little memory for the default of 10 workers of 33 MB each.\nPCSD_WORKER_COUNT=2\nPCSD_MAX_WORKER_COUNT=4\n' >> "$root"/etc/default/pcsd
}

# Since Pacemaker 2.1.7, the in_ccm and crmd attributes of a node hold a timestamp or 0, instead of
# true/false and online/offline. The crm-fence-peer.sh of drbd-utils before 9.28 knows only the old
# values, so it never sees that the peer was fenced and waits for its 90 s timeout.
fix_drbd_fence_handler() {
  local handler=$root/usr/lib/drbd/crm-fence-peer.sh version
  # shellcheck disable=SC2016  # dpkg-query expands this variable
  version=$(in_guest dpkg-query -W -f='${Version}' drbd-utils)
  in_guest dpkg --compare-versions "$version" lt 9.28 || return 0
  cat > "$root"/tmp/fix <<'FIX'

	# Added by halab: translate the timestamps of Pacemaker 2.1.7 and later.
	case $in_ccm in 0) in_ccm=false ;; [1-9]*) in_ccm=true ;; esac
	case $crmd in 0) crmd=offline ;; [1-9]*) crmd=online ;; esac
FIX
  # Insert the lines after the loop that reads the attributes.
  sed -i -e '/^guess_if_pacemaker_will_fence()/,/^}/ {' -e "/^\tdone\$/ r $root/tmp/fix" -e '}' "$handler"
  # Pacemaker 3 has replaced the role name "Master".
  sed -i 's/role:="Master"/role:="Promoted"/' "$handler"
  rm "$root"/tmp/fix
  grep -q 'Added by halab' "$handler" || {
    echo "customize.sh: cannot fix crm-fence-peer.sh, because drbd-utils $version has changed it" >&2
    return 1
  }
}

# Removes data that must be unique per VM or would make the build irreproducible.
remove_identity() {
  : > "$root"/etc/machine-id
  rm -f "$root"/var/lib/dbus/machine-id "$root"/var/lib/systemd/random-seed
  rm -rf "$root"/etc/iscsi/initiatorname.iscsi "$root"/etc/corosync/qnetd/nssdb
  # `make-ssl-cert generate-default-snakeoil` creates a key for one VM.
  find "$root"/etc/ssl \( -name 'ssl-cert-snakeoil.*' -o -lname 'ssl-cert-snakeoil.*' \) -delete
  # The package scripts of mdadm and lvm2 can record the build host's arrays and volume groups.
  sed -i -E '/^ARRAY|^[[:space:]]+spares=|auto-generated on/d' "$root"/etc/mdadm/mdadm.conf
  rm -rf "$root"/etc/lvm/{archive,backup,devices}
  rm -f "$root"/etc/hostname.* "$root"/etc/passwd- "$root"/etc/shadow- "$root"/etc/group- "$root"/etc/gshadow- \
    "$root"/etc/subuid- "$root"/etc/subgid-
}

clean() {
  # These keep daemons from starting in the chroot. mmdebstrap only reverts them after its hooks.
  rm "$root"/usr/sbin/policy-rc.d
  mv "$root"/sbin/start-stop-daemon.REAL "$root"/sbin/start-stop-daemon
  rm -rf "$root"/var/lib/apt/lists/* "$root"/var/cache/apt/* "$root"/var/cache/debconf/*-old \
    "$root"/var/lib/dpkg/*-old "$root"/var/cache/ldconfig/aux-cache "$root"/var/tmp/*
  rm -f "$root"/etc/apt/apt.conf.d/{00,99}mmdebstrap "$root"/etc/apt/sources.list.d/0000* "$root"/etc/dpkg/dpkg.cfg.d/99mmdebstrap
  rm -f "$root"/var/log/{alternatives.log,bootstrap.log,dpkg.log,fontconfig.log,apt/*}
  find "$root"/usr/share/man -mindepth 1 -type d -empty -delete
}

extract_kernel() {
  local version
  version=$(basename "$root"/usr/lib/modules/*)
  cp -L "$root/boot/vmlinuz-$version" "$HALAB_DROP/vmlinuz"
  make_initrd "$version"
  chmod 0644 "$HALAB_DROP"/{vmlinuz,initrd.img}
  # The guest boots from the copies outside the image, so these only waste space.
  rm -f "$root"/boot/{vmlinuz,initrd.img}-* "$root"/{vmlinuz,initrd.img}{,.old}
}

# Builds the initrd. Neither it nor its modules are compressed, because decompressing is slower than
# reading under emulation.
make_initrd() { # kernel version
  local tree=$root/tmp/initrd module
  mkdir -p "$tree"/{bin,dev,proc,root}
  cp "$root"/bin/busybox "$tree"/bin/
  install -m 0755 "$HALAB_STAGE/initrd-init" "$tree"/init
  for module in virtio_pci virtio_blk crc32c_generic ext4; do
    # Prints `insmod FILE` lines in dependency order, or `builtin NAME`.
    in_guest modprobe --set-version "$1" --show-depends "$module"
  done | awk '$1 == "insmod" && !seen[$2]++ { print $2 }' | while read -r module; do
    case $module in
      # Use the guest's busybox, because a minimal host has no xz.
      *.xz) in_guest busybox xzcat "$module" ;;
      *) cat "$root$module" ;;
    esac > "$tree/$(basename "${module%.xz}")"
    echo "/$(basename "${module%.xz}")" >> "$tree"/modules
  done
  find "$tree" -exec touch --no-dereference --date="@$epoch" {} +
  # shellcheck disable=SC2016  # the guest's shell runs this
  in_guest sh -c 'cd /tmp/initrd && find . | sort | cpio --quiet --reproducible --renumber-inodes -o -H newc' > "$HALAB_DROP/initrd.img"
  rm -rf "$tree"
}

# mmdebstrap has mounted /proc, /sys and /dev in the tree. A non-recursive bind mount shows the tree
# without those mounts, as the image should contain it.
bind_mount_tree() {
  mkdir "$HALAB_DROP/tree"
  mount --bind "$root" "$HALAB_DROP/tree"
  tree=$HALAB_DROP/tree
  # Hide mmdebstrap's files in these directories. It still needs them, and the guest mounts over
  # them anyway.
  mount -t tmpfs -o mode=0755 tmpfs "$tree/dev"
  mount -t tmpfs -o mode=0755 tmpfs "$tree/run"
  mount -t tmpfs -o mode=1777 tmpfs "$tree/tmp"
}

# Gives the files that the build created a fixed timestamp. Files from packages keep theirs, or
# Python's compiled files would no longer match. The .updated files stop the first boot from
# assuming that /usr was updated and rebuilding its caches.
normalize_timestamps() {
  touch "$tree"/etc/.updated "$tree"/var/.updated
  find "$tree" -xdev -newer "$HALAB_STAGE/started" -print0 | xargs -0 -r touch --no-dereference --date="@$epoch"
}

make_image() {
  E2FSPROGS_FAKE_TIME=$epoch mke2fs -q -F -t ext4 -L halab-root -m 1 -J size=64 \
    -U 6c616c61-6268-4261-a5e0-64656269616e \
    -E "hash_seed=6c616c61-6268-4261-a5e0-626f78626f78,lazy_itable_init=0,lazy_journal_init=0,root_owner=0:0" \
    -d "$tree" "$HALAB_DROP/root.ext4" "$HALAB_DISK_SIZE"
  chmod 0644 "$HALAB_DROP/root.ext4"
  umount "$tree/dev" "$tree/run" "$tree/tmp" "$tree"
  rmdir "$tree"
}

step() { echo "halab-step: $*"; }

step users; users
step overlay; overlay
step ssh; configure_ssh
step units; units
step cluster; reset_cluster_stack; fix_drbd_fence_handler
step kernel; extract_kernel
# shellcheck disable=SC2016  # dpkg-query expands these variables
in_guest dpkg-query -W -f='${Package}=${Version}\n' | LC_ALL=C sort > "$HALAB_DROP/packages"
chmod 0644 "$HALAB_DROP/packages"
step clean; clean; remove_identity
install -D -m 0644 "$HALAB_STAGE/box-hash" "$root/usr/share/halab/box-hash"
step image
bind_mount_tree
normalize_timestamps
make_image
