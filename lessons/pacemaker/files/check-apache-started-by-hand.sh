#!/bin/bash
# Checks that the Apache on this node was not started by the cluster, as it is after a move or a restart.
# A daemon stays in the control group of the process that started it. Unlike the operation history,
# that evidence survives crm_resource --refresh.
pid=$(pgrep --oldest -x apache2) || { echo "Apache is not running here."; exit 1; }
cgroup=$(cat "/proc/$pid/cgroup") || exit
if [[ $cgroup = */pacemaker.service* ]]; then
    echo "The cluster started this Apache. To try again, unmanage the group and the DRBD clone, kill Apache, and repeat the steps of this task in order."
    exit 1
fi
echo "This Apache was started manually, and has been running since."
