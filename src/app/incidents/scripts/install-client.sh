#!/bin/bash
# Installs and starts the client that uses the service throughout an incident.
#
# Inputs:
#   write_script  stores $record in the service, and fails unless the service acknowledges it
#   read_script   prints every record that the service has, one per line
: "${write_script:?}" "${read_script:?}"

mkdir -p /usr/local/lib/client
printf '%s\n' "$write_script" > /usr/local/lib/client/write
printf '%s\n' "$read_script" > /usr/local/lib/client/read

cat > /usr/local/sbin/client <<'END'
#!/bin/bash
# Sends a record to the service every two seconds. Each line of the log has the time, "ok" or
# "failed", the record, and the seconds since the previous line.
read -r previous _ < /proc/uptime
while sleep 2; do
  record=$EPOCHSECONDS
  if (source /usr/local/lib/client/write) > /dev/null 2>&1; then result=ok; else result=failed; fi
  # Unlike the clock, the uptime does not jump when the VM is restored from a snapshot.
  read -r uptime _ < /proc/uptime
  TZ=UTC printf '%(%FT%TZ)T %s %s %s\n' -1 $result "$record" $((${uptime%.*} - ${previous%.*}))
  previous=$uptime
done >> /var/log/client.log
END
chmod +x /usr/local/sbin/client

cat > /etc/systemd/system/client.service <<'END'
[Unit]
Description=Client of the clustered service

[Service]
ExecStart=/usr/local/sbin/client
Restart=always

[Install]
WantedBy=multi-user.target
END
systemctl enable --quiet --now client
