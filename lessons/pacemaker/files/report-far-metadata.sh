# Prints the disk state in the metadata of far, and fails if the file system leaves no room for it.
drbdadm role r0 | grep -q '^Primary' || { echo "The disk is not promoted here."; exit 1; }
if [ -b /dev/drbd1 ] && drbdadm --stacked role far 2> /dev/null | grep -q '^[PS]'; then
    notes=$(drbdadm --stacked dstate far)
else
    notes=$(drbdmeta 1 v08 /dev/drbd0 internal dstate 2>&1 | tail -n 1)
fi
size=$(dumpe2fs -h /dev/drbd0 2> /dev/null | awk '/^Block count/ { n = $3 } /^Block size/ { s = $3 } END { print n * s / 1024 }')
left=$(($(blockdev --getsize64 /dev/drbd0) / 1024 - size))
echo "$left KiB are free after the file system. The metadata says: ${notes:-nothing}."
((left >= 44))
