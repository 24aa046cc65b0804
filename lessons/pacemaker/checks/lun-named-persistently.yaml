# The Filesystem resource for a directory finds its LUN on both nodes, also after a reboot.
parameters: { directory: null, lun: null }
check:
  command:
    description: The resource uses a persistent device name that refers to LUN {{lun}} on both nodes
    on: nodes
    run: "{{run check-persistent-device.sh}} {{directory}} {{lun}}"
