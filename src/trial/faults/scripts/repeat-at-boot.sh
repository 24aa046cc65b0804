#!/bin/bash
# Installs a unit that injects a fault at each boot, before the network starts. The unit sets the
# variable at_boot, and creates a file with its own name in /run if the script has succeeded.
#
# Inputs:
#   unit    the name of the unit, without a suffix
#   script  the bash script that injects the fault
: "${unit:?}" "${script:?}"

unit_file=/etc/systemd/system/$unit.service
wants_dir=/etc/systemd/system/sysinit.target.wants
mkdir -p /var/lib/halab "$wants_dir"
printf '%s\n' "$script" "touch /run/$unit" > "/var/lib/halab/$unit"
cat > "$unit_file" << END
[Unit]
DefaultDependencies=no
After=local-fs.target nftables.service
Before=sysinit.target network-pre.target
Wants=network-pre.target
[Service]
Type=oneshot
Environment=at_boot=yes
ExecStart=/bin/bash /var/lib/halab/$unit
END
ln -sf "$unit_file" "$wants_dir"
# Flush only these files, because the service may keep unflushed data on the same file system.
sync "/var/lib/halab/$unit" "$unit_file" "$wants_dir"
