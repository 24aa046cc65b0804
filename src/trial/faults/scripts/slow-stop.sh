#!/bin/bash
# Bind-mounts a wrapper over an OCF agent. The wrapper sleeps for ten minutes before each stop.
#
# Input:
#   agent  the path of the agent
: "${agent:?}"

mkdir -p /var/lib/halab
cp "$agent" /var/lib/halab/agent
# The wrapper expands its own arguments.
# shellcheck disable=SC2016
printf '#!/bin/sh\n[ "$1" != stop ] || sleep 600\nexec /var/lib/halab/agent "$@"\n' \
  > /var/lib/halab/slow
chmod 755 /var/lib/halab/slow
mount --bind /var/lib/halab/slow "$agent"
