# Prints which parts of the web service are active on this machine, without asking Pacemaker.
address=no disk=no apache=no
! ip -brief address show | grep -q ' {{vip}}/' || address=yes
! findmnt --source /dev/drbd0 --target /srv/data > /dev/null || disk=yes
! pgrep -x apache2 > /dev/null || apache=yes
echo "address: $address, disk: $disk, apache: $apache, DRBD: $(drbdadm role r0 2> /dev/null || echo none)"
