# Fails unless the Filesystem resource for the directory $1 has a persistent name for LUN $2.
device=$(cibadmin --query --scope resources |
    xmllint --xpath "string(//primitive[.//nvpair[@value='$1' or @value='$1/']]//nvpair[@name='device']/@value)" -)
case $device in
    '') echo "No resource names a device for $1."; exit 1 ;;
    /dev/disk/by-path/* | /dev/disk/by-id/* | /dev/disk/by-uuid/* | /dev/disk/by-label/*) disk=$device ;;
    UUID=* | LABEL=*) disk=$(findfs "$device" 2> /dev/null) ;;
    '-U '* | '-L '*) disk=$(blkid "${device:0:2}" "${device:3}") ;;
    *) echo "$device is not a persistent device name."; exit 1 ;;
esac
[ "$disk" -ef "$(echo /dev/disk/by-path/ip-{{storage_ip}}:3260-iscsi-*-lun-"$2")" ] ||
    { echo "$device does not refer to LUN $2 on this node."; exit 1; }
echo "The device name refers to LUN $2."
