/** What a machine's beat says when something has changed there; every other line says that it lives. */
export const stirred = 'stirred';

/**
 * Runs until nobody hears it. It says "stirred" within a second when something has changed that a look would show, and "alive"
 * every three seconds, so that who hears it need not look all the time. bash reads some short files by itself and starts no
 * program: under software emulation one takes more than all of this.
 */
const script = String.raw`
beat() {
  local root=$1 pause=$2 now before= file names lines state roles disks quiet=0 witness=0000 never
  shopt -s nullglob
  # Nothing ever comes from there: to wait for it is to sleep.
  exec {never}<> <(:)
  while :; do
    names=("$root"/sys/fs/cgroup/system.slice/{*.service,*.socket,*.slice/*.service} "$root"/etc/systemd/system/*.wants/*)
    now=${'$'}{names[*]}
    # A device that is down has no carrier to be read. Whatever happens to Pacemaker is one more input of its scheduler (*.last),
    # and Corosync writes down the number of each new ring.
    for file in "$root"/etc/{hosts,corosync/corosync.conf,ha.d/{ha.cf,haresources,authkeys}} \
      "$root"/proc/{net/fib_trie,self/mounts} "$root"/var/lib/nfs/etab \
      "$root"/var/lib/corosync/ringid_* "$root"/sys/class/net/*/carrier "$root"/var/lib/pacemaker/pengine/*.last; do
      mapfile lines < "$file" && now+=${'$'}{lines[*]}
    done 2> /dev/null
    # Without the counters, which go up with each write.
    [ ! -e "$root/proc/drbd" ] || while read -r _ state roles disks _; do
      case $state in cs:*) now+="$state $roles $disks " ;; esac
    done < "$root/proc/drbd"
    # A witness's vote comes and goes with the connection to it: port 5403 (151B), established (01). It comes some beats later.
    if [ -d "$root/sys/fs/cgroup/system.slice/corosync-qdevice.service" ]; then
      case $(< "$root/proc/net/tcp") in *':151B 01 '*) witness+=1 ;; *) witness+=0 ;; esac
      witness=${'$'}{witness: -4}
      now+=${'$'}{witness:0:1}${'$'}{witness:3}
    fi
    if [ "$now" != "$before" ]; then
      echo ${stirred}
      quiet=0
    elif ((++quiet % 3 == 0)); then
      echo alive
    fi
    before=$now
    read -r -t "$pause" -u "$never"
  done
}
`;

/** The script, for Shell.runAsRoot; `root`: the folder that it takes for the machine's files, `pause`: seconds between two beats. */
export const beatScript = (root = '', pause = 1): string => `${script}\nbeat '${root}' ${pause}\n`;
