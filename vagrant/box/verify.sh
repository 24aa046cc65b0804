#!/bin/bash
# Boots a built box once under software emulation, pinned to two CPUs and reachable only on
# loopback, and reports any problems.
#
#   verify.sh BOX [--write-lock]
#
# BOX is an amd64 box file. With --write-lock, a box that passes has its package
# versions recorded in packages.lock. For a box with one add-on, the add-on's packages.lock records
# the versions that the base box's file lacks.
# Exit codes: 0 passed, 1 failed, 2 usage error, 3 a host requirement is not met.
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
max_boot_seconds=45 processors=${HALAB_VERIFY_PROCESSORS:-0,1} max_image_mb=800 login_timeout_seconds=180
box='' dir='' write_lock=no tmp='' qemu='' port='' failures=0

report_failure() { echo "verify: $*"; failures=$((failures + 1)); }
print_info() { echo "# $*"; }

parse_arguments() {
  local argument
  for argument; do
    case $argument in
      --write-lock) write_lock=yes ;;
      -*) echo "verify.sh: unknown argument: $argument" >&2; exit 2 ;;
      *) box=$argument ;;
    esac
  done
  [ -n "$box" ] || { echo 'verify.sh: the box file is missing. Usage: verify.sh BOX [--write-lock]' >&2; exit 2; }
}

clean_up() {
  [ -z "$qemu" ] || kill -KILL "$qemu" 2> /dev/null || true
  [ -z "$tmp" ] || rm -rf "$tmp"
}

check_files() {
  local file bytes
  dir=$tmp/box
  mkdir "$dir"
  tar -C "$dir" -xf "$box"
  for file in box.img vmlinuz initrd.img metadata.json manifest.json; do
    [ -s "$dir/$file" ] || { report_failure "the box has no $file"; exit 1; }
  done
  bytes=$(stat -c %s "$dir/box.img")
  print_info "box.img $((bytes / 1000000)) MB, initrd $(($(stat -c %s "$dir/initrd.img") / 1000000)) MB"
  [ "$bytes" -le $((max_image_mb * 1000000)) ] || report_failure "box.img is larger than $max_image_mb MB"
}

free_port() {
  python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])'
}

start_machine() {
  local pin=()
  port=$(free_port)
  if command -v taskset > /dev/null && [ "$(nproc)" -ge 2 ]; then pin=(taskset -c "$processors"); fi
  TMPDIR=$tmp "${pin[@]}" qemu-system-x86_64 -machine pc,accel=tcg -cpu qemu64 -smp 1 -m 768 \
    -display none -vga none -monitor none -serial "file:$tmp/console" -nodefaults \
    -kernel "$dir/vmlinuz" -initrd "$dir/initrd.img" -append "$(cat "$here/cmdline") console=ttyS0,115200" \
    -drive "file=$dir/box.img,format=qcow2,if=virtio,snapshot=on" \
    -device i6300esb -watchdog-action none \
    -netdev "user,id=m0,restrict=on,hostfwd=tcp:127.0.0.1:$port-:22" -device virtio-net-pci,netdev=m0,addr=0x5 \
    -netdev hubport,id=c0,hubid=0 -device virtio-net-pci,netdev=c0,addr=0x6 \
    -chardev "socket,id=qga,path=$tmp/qga,server=on,wait=off" -device virtio-serial -device virtserialport,chardev=qga,name=org.qemu.guest_agent.0 \
    < /dev/null 2> "$tmp/qemu.log" &
  qemu=$!
}

guest() { # seconds, command…
  local limit=$1; shift
  timeout "$limit" ssh -F none -p "$port" -i "$tmp/key" -o IdentitiesOnly=yes -o BatchMode=yes -o ConnectTimeout=10 \
    -o StrictHostKeyChecking=accept-new -o UserKnownHostsFile="$tmp/known" -o LogLevel=ERROR \
    -o ServerAliveInterval=5 vagrant@127.0.0.1 "$@"
}

wait_for_login() {
  local begin=$SECONDS elapsed cpu_seconds
  install_key
  until guest 15 true 2> /dev/null; do
    if ! kill -0 "$qemu" 2> /dev/null; then report_failure "QEMU exited: $(tail -n 3 "$tmp/qemu.log")"; exit 1; fi
    if [ $((SECONDS - begin)) -gt $login_timeout_seconds ]; then
      report_failure "no ssh login after $login_timeout_seconds s; last console output: $(tail -n 20 "$tmp/console")"
      exit 1
    fi
    sleep 0.3
  done
  elapsed=$((SECONDS - begin))
  # QEMU's CPU time over all threads. It is close to the elapsed time on an idle host, and barely
  # grows when other processes compete for the CPUs.
  cpu_seconds=$(awk -v ticks="$(getconf CLK_TCK)" '{ sub(/.*\) /, ""); print int(($12 + $13) / ticks) }' "/proc/$qemu/stat")
  print_info "power on to ssh login: $elapsed s, QEMU CPU time: $cpu_seconds s"
  [ "$cpu_seconds" -le "$max_boot_seconds" ] || [ "$elapsed" -le "$max_boot_seconds" ] || report_failure "the first boot took $elapsed s, more than $max_boot_seconds s"
}

# Prints the script that runs in the guest as vagrant. In its output, lines that start with `bad`
# are failures and lines that start with `#` are information.
print_guest_checks() {
  cat <<'GUEST'
bad() { echo "bad $*"; }
must() { local message=$1; shift; "$@" > /tmp/out 2>&1 < /dev/null || bad "$message: $(tail -n 3 /tmp/out | tr '\n' ' ')"; }

for i in $(seq 60); do case $(systemctl is-system-running) in starting|initializing) sleep 1 ;; *) break ;; esac; done
echo "# $(systemd-analyze time | head -n 1)"
echo "# slowest: $(systemd-analyze blame | head -n 8 | tr -s ' \n' ' ' )"
echo "# running: $(systemctl list-units --type=service --state=running --no-legend --plain | awk '{ printf "%s ", $1 }')"
echo "# enabled: $(systemctl list-unit-files --state=enabled --no-legend | awk '{ printf "%s ", $1 }')"
echo "# $(df -h / | awk 'NR == 2 { print "root: " $2 ", used " $3 }'); $(free -m | awk 'NR == 2 { print "memory: " $3 " of " $2 " MB used" }')"
failed=$(systemctl --failed --no-legend --plain)
[ -z "$failed" ] || bad "units failed: $failed"

for u in corosync pacemaker pacemaker_remote pcsd pcsd-ruby drbd nfs-server rpcbind rpcbind.socket rpc-statd apache2 \
  cups.service cups.socket cups.path cups-browsed sbd corosync-qdevice corosync-qnetd heartbeat monit iscsid.service iscsid.socket \
  open-iscsi tgt cron logrotate.timer multipathd.service multipathd.socket lvm2-monitor lvmlockd dlm mdmonitor \
  rtslib-fb-targetctl keepalived haproxy ipvsadm ldirectord postgresql; do
  active=$(systemctl is-active "$u"); enabled=$(systemctl is-enabled "$u" 2> /dev/null)
  case $active in active|activating|failed) bad "$u is $active, although nothing has started it" ;; esac
  case $enabled in masked*) bad "$u is masked: a learner could not start it" ;; enabled*) bad "$u is enabled" ;; esac
done
listening=$(sudo ss -Hltunp | grep -v '"sshd"' | grep -v 'systemd-network')
[ -z "$listening" ] || bad "a process other than sshd is listening: $listening"

[ -z "$(dpkg-query -W -f='${db:Status-Status} ${Package}\n' | grep -v ^installed)" ] || bad "packages are half installed"
[ ! -e /usr/sbin/policy-rc.d ] && [ ! -e /usr/sbin/start-stop-daemon.REAL ] || bad 'the build left policy-rc.d or a stub start-stop-daemon behind'
ls /etc/apt/apt.conf.d /etc/dpkg/dpkg.cfg.d /etc/apt/sources.list.d | grep -q mmdebstrap && bad 'the build left its apt settings behind'
loose=$(find /etc /usr/lib/halab /home -xdev -type f \( -perm -0002 -o -uid +60000 \) 2> /dev/null | head -n 3)
[ -z "$loose" ] || bad "files with a wrong owner or mode: $loose"
[ "$(stat -c %a-%U /etc/hosts /etc/resolv.conf /etc/hostname /usr/bin/sudo | sort -u | tr '\n' ' ')" = '4755-root 644-root ' ] || bad 'modes of system files are wrong'
sudo getcap /usr/bin/arping | grep -q cap_net_raw || bad 'file capabilities are lost'
must 'ping does not work for an ordinary user' ping -c 1 -W 5 127.0.0.1
must 'the virtio watchdog or another kernel module is missing' sudo modprobe -a drbd i6300esb sch_netem softdog nfsd nfs iscsi_tcp iscsi_target_mod nf_tables 8021q dummy \
  bonding ip_vs dlm sctp gfs2 dm_multipath dm_thin_pool raid1 target_core_iblock
grep -q '^version: 8\.4' /proc/drbd || bad 'the kernel has no DRBD 8.4'
[ -c /dev/watchdog ] || bad 'there is no /dev/watchdog'
for page in corosync.conf crm_mon drbd.conf pcs crm sbd exports ocf_heartbeat_IPaddr2 ha.cf votequorum; do
  man -w "$page" > /dev/null 2>&1 || echo "# no man page: $page"
done
must 'man corosync.conf does not work' sh -c 'man corosync.conf | col -b | grep -q two_node || man votequorum | grep -q two_node'
for c in corosync crm_mon cibadmin crm_simulate pcs crm drbdadm exportfs apache2ctl lpstat sbd corosync-qdevice corosync-qnetd iscsiadm tgtadm \
  tcpdump nano vim man less curl ip arping ethtool nft jq python3 sudo qemu-ga fuser lsof xmllint mkfs.ext4 fence_virsh fence_sbd fence_dummy fence_virt fence_scsi \
  fence_mpath multipath mdadm lvm lvmlockd dlm_tool mkfs.gfs2 targetcli keepalived haproxy ipvsadm ldirectord socat; do
  sudo sh -c "command -v $c" > /dev/null || bad "the command $c is missing"
done
[ -x /usr/lib/ocf/resource.d/heartbeat/IPaddr2 ] || bad 'the resource agents are missing'
[ -x /usr/libexec/heartbeat/heartbeat ] || bad 'heartbeat is missing'
[ ! -e /etc/corosync/corosync.conf ] || bad 'Debian'"'"'s one-node corosync.conf is still there'
[ -z "$(sudo find /var/lib/pacemaker/cib -type f 2> /dev/null)" ] || bad 'a CIB is already there'
[ -z "$(sudo ls -A /etc/ssl/private)" ] || bad 'all VMs would share a private key in /etc/ssl/private'
! grep -qE '^ARRAY|auto-generated' /etc/mdadm/mdadm.conf || bad 'mdadm.conf has data from the build host'
[ -z "$(sudo find /var/lib -name PG_VERSION)" ] || bad 'a PostgreSQL cluster is already there'
[ "$(sudo find /root /home -name authorized_keys -exec cat {} + | grep -c .)" = 1 ] || bad 'the box has an authorized key'
sudo passwd -S hacluster | grep -q ' L ' || bad 'hacluster has a password'
sudo passwd -S root | grep -q ' L ' || bad 'root has a password'
[ "$(cat /etc/hosts | grep -c 127.0.1.1)" = 0 ] || bad '/etc/hosts has a 127.0.1.1 line'
sudo_output=$(sudo -n true 2>&1) && [ -z "$sudo_output" ] || bad "sudo complains: $sudo_output"
ip -4 -o addr show dev eth0 | grep -q inet || bad 'eth0 has no address'
[ -e /sys/class/net/eth1 ] || bad 'there is no eth1'
begin=$(date +%s%N); getent ahosts node2.example > /dev/null; elapsed=$(( ($(date +%s%N) - begin) / 1000000 ))
[ $elapsed -lt 2000 ] || bad "looking up an unknown name took $elapsed ms"
begin=$(date +%s%N); curl -s --max-time 20 http://192.0.2.1/ > /dev/null; elapsed=$(( ($(date +%s%N) - begin) / 1000000 ))
[ $elapsed -lt 3000 ] || bad "a connection to an unreachable address hung for $elapsed ms"

# networkd must not remove the addresses and routes that a cluster adds.
sudo tee /etc/systemd/network/20-cluster.network > /dev/null <<'NET'
[Match]
Name=eth1
[Link]
RequiredForOnline=no-carrier
[Network]
Address=198.51.100.11/24
LinkLocalAddressing=no
IPv6AcceptRA=no
ConfigureWithoutCarrier=yes
IgnoreCarrierLoss=yes
KeepConfiguration=yes
NET
sudo systemctl stop network-online.target systemd-networkd-wait-online systemd-networkd.socket systemd-networkd
sudo systemctl start network-online.target
ip -o addr show dev eth1 | grep -q 198.51.100.11/ || bad 'network-online.target does not wait for the address of eth1'
sudo ip address add 198.51.100.100/24 dev eth1; sudo ip route add 203.0.113.0/24 dev eth1
for action in 'systemctl restart systemd-networkd' 'networkctl reload' 'ip link set eth1 down; sleep 1; ip link set eth1 up'; do
  sudo sh -c "$action"; sleep 4
  ip -o addr show dev eth1 | grep -q 198.51.100.11/ || bad "eth1 has no address after: $action"
  ip -o addr show dev eth1 | grep -q 198.51.100.100/ || bad "an address that a cluster added is gone after: $action"
done
ip -o addr show dev eth1 | sed 's/^/# /' 
sudo rm /etc/systemd/network/20-cluster.network; sudo ip addr flush dev eth1; sudo networkctl reload

# Start a one-node cluster the way an administrator would.
sudo tee /etc/corosync/corosync.conf > /dev/null <<'CONF'
totem {
  version: 2
  cluster_name: proof
  transport: knet
  crypto_cipher: none
  crypto_hash: none
}
nodelist {
  node {
    ring0_addr: 127.0.0.1
    name: localhost
    nodeid: 1
  }
}
quorum {
  provider: corosync_votequorum
}
CONF
sudo sed -i 's/name: localhost/name: '"$(hostname)"'/' /etc/corosync/corosync.conf
echo "# $(sudo corosync -v | head -n 1); $(sudo pacemakerd --version | head -n 1); $(sudo drbdadm --version | grep DRBDADM_VERSION=); $(uname -r)"
must 'corosync and pacemaker do not start' sudo systemctl start corosync pacemaker
for i in $(seq 90); do sudo crm_mon -1 2> /dev/null | grep -q "Online: \[ $(hostname)" && break; sleep 1; done
[ "$i" -lt 90 ] || bad "the one-node cluster never came online: $(sudo crm_mon -1 2>&1 | tr '\n' ' ')"
echo "# one-node cluster online after about $i s"
crm_mon -1 > /dev/null 2>&1 || bad 'vagrant cannot read the cluster state without sudo'
must 'corosync and pacemaker do not stop' sudo systemctl stop pacemaker corosync
for s in apache2 cups nfs-server tgt iscsid pcsd corosync-qnetd; do
  must "$s does not start" sudo systemctl start $s
  must "$s does not stop" sudo systemctl stop $s
done
! pgrep -x nfsdcld > /dev/null || bad 'nfsdcld outlives the NFS server'
must 'heartbeat -V fails' sudo /usr/libexec/heartbeat/heartbeat -V
echo done
GUEST
}

check_guest() {
  local line finished=no
  while IFS= read -r line; do
    case $line in
      'bad '*) report_failure "${line#bad }" ;;
      done) finished=yes ;;
      *) echo "$line" ;;
    esac
  done < <(print_guest_checks | guest 600 bash 2>&1 || true)
  [ "$finished" = yes ] || report_failure 'the checks inside the guest did not finish'
}

# The box has no authorized key, so the guest agent installs one. QEMU holds the request until the
# agent has started.
install_key() {
  ssh-keygen -q -t ed25519 -N '' -f "$tmp/key"
  while [ ! -S "$tmp/qga" ] && kill -0 "$qemu"; do sleep 0.1; done
  python3 - "$tmp/qga" "$(cat "$tmp/key.pub")" "$login_timeout_seconds" <<'PY' || report_failure 'the guest agent does not respond'
import json, socket, sys
s = socket.socket(socket.AF_UNIX)
s.settimeout(int(sys.argv[3]))
s.connect(sys.argv[1])
arguments = {'username': 'vagrant', 'keys': [sys.argv[2]]}
s.sendall(json.dumps({'execute': 'guest-ssh-add-authorized-keys', 'arguments': arguments}).encode())
sys.exit(0 if 'return' in json.loads(s.makefile().readline()) else 1)
PY
}

print_manifest() { # a Python expression over the manifest m that gives a list of lines
  python3 -c "import json, sys; m = json.load(sys.stdin); print(*($1), sep='\n')" < "$dir/manifest.json"
}

save_lock() {
  local addon lock=$here/packages.lock already_locked=/dev/null
  addon=$(print_manifest 'm["addons"]')
  if [ -n "$addon" ]; then
    [ -d "$here/../addons/$addon" ] || { echo 'verify.sh: --write-lock needs a box with at most one add-on' >&2; exit 2; }
    already_locked=$lock lock=$here/../addons/$addon/packages.lock
  fi
  {
    echo '# Package versions of the last tested box.'
    print_manifest 'map("=".join, m["packages"].items())' | grep -vxFf "$already_locked"
  } > "$lock"
  print_info "wrote $lock"
}

main() {
  parse_arguments "$@"
  command -v qemu-system-x86_64 > /dev/null || { echo 'verify.sh: qemu-system-x86_64 is missing (package qemu-system-x86)' >&2; exit 3; }
  trap clean_up EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM HUP
  tmp=$(mktemp -d /var/tmp/halab-verify.XXXXXX)
  check_files
  start_machine
  wait_for_login
  check_guest
  if [ "$failures" -gt 0 ]; then echo "verify: failed checks: $failures"; exit 1; fi
  echo 'verify: the box passed all checks'
  [ "$write_lock" = no ] || save_lock
}

main "$@"
