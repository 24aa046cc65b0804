#!/bin/bash
# Prepares a VM for being saved as an image. Nobody can log in to a clone of the image until halab
# has installed the key of the clone's lab.
#
# Inputs: none.
set -euo pipefail

: > /root/.ssh/authorized_keys
: > /home/vagrant/.ssh/authorized_keys
# A clone that cannot use the saved memory boots from the disks.
sync
