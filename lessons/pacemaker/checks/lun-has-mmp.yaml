# The ext4 file system on a LUN refuses a second mount.
parameters: { lun: null }
check:
  command:
    description: The file system on LUN {{lun}} has multiple mount protection (MMP)
    on: nodes
    run: |
      features=$(dumpe2fs -h /dev/disk/by-path/ip-{{storage_ip}}:3260-iscsi-*-lun-{{lun}} 2>&1 | grep '^Filesystem features') ||
          { echo "This node finds no ext4 file system on LUN {{lun}}."; exit 1; }
      grep -qw mmp <<< "$features" || { echo "The mmp feature is not enabled."; exit 1; }
      echo "The mmp feature is enabled."
