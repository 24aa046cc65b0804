#!/bin/bash
# Reports where the first job of a disabled queue is stored, provided that it has reached the disk.
spool=$(sed -n 's/^ *RequestRoot  *//p' /srv/data/cups/etc/cups-files.conf 2> /dev/null | tail -n 1)
spool=${spool:-/var/spool/cups}
printers=$(LC_ALL=C lpstat -h /run/cups/cups.sock -p 2> /dev/null)
jobs=$(LC_ALL=C lpstat -h /run/cups/cups.sock -o 2> /dev/null)
[ -n "$printers" ] || { echo "There is no print queue."; exit 1; }
queue=$(sed -n 's/^printer \(\S*\) disabled .*/\1/p' <<< "$printers" | head -n 1)
[ -n "$queue" ] || { echo "No queue is stopped: $printers"; exit 1; }
job=$(sed -n "s/^\($queue-[0-9]*\) .*/\1/p" <<< "$jobs" | head -n 1)
[ -n "$job" ] || { echo "No job is queued in $queue."; exit 1; }
file=$(printf '%s/c%05d' "$spool" "${job##*-}")
[ -s "$file" ] || { echo "$job waits, but is not on the disk: there is no $file."; exit 1; }
document=$(printf '%s/d%05d-001' "$spool" "${job##*-}")
[ -s "$document" ] || { echo "$job waits, and there is nothing to print: $document is empty, or not there."; exit 1; }
# ext4 allocates the blocks of a file only when it writes them out.
! filefrag -v "$document" | grep -q delalloc ||
    { echo "$job waits, but its document is only in memory. Write it out: sudo sync"; exit 1; }
echo "$job and its document wait in $file on $(df --output=source "$file" | tail -n 1)."
