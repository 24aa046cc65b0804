#!/bin/bash
# Builds the classroom's container image from this checkout, without any container registry.
#
# Usage: deploy/build-image.sh OUTPUT.tar [LAB-IMAGE-ID...]
#
# The result is an OCI archive of localhost/halab:VERSION. It contains the given lab images from
# "halab image list" (default: all) and the added courses. Run it as root, with the HALAB_HOME that
# has those images. It needs buildah, mmdebstrap and a Debian mirror. If BASE_IMAGE names a Debian 13
# image, that image replaces the one that mmdebstrap creates. The image gets a copy of the Node.js
# in PATH, which must be a build from nodejs.org or NodeSource.
set -euo pipefail

[ $# -ge 1 ] || { sed -n '2,10s/^# \{0,1\}//p' "$0" >&2; exit 2; }
output=$(realpath "$1")
cd "$(dirname "$0")/.."

for tool in buildah mmdebstrap; do
  command -v "$tool" > /dev/null && continue
  echo "$tool is not installed. On Debian, run: apt-get install buildah mmdebstrap" >&2
  exit 3
done

context=$(mktemp -d /var/tmp/halab-container.XXXXXX)
trap 'rm -rf --one-file-system "$context"' EXIT

base_image=${BASE_IMAGE:-localhost/halab-base:13}
if [ -z "${BASE_IMAGE:-}" ] && ! buildah inspect --type image "$base_image" &> /dev/null; then
  mmdebstrap --variant=minbase trixie "$context/base.tar"
  container=$(buildah from scratch)
  buildah add --quiet "$container" "$context/base.tar" /
  buildah commit --quiet --rm "$container" "$base_image"
  rm "$context/base.tar"
fi

npm pack --silent --pack-destination "$context" > /dev/null
tar -xzf "$context"/halab-*.tgz -C "$context"
cp "$(node -p process.execPath)" "$context/node"
node scripts/publish-images.ts "$context/shared" "${@:2}"

image=localhost/halab:$(node -p 'require("./package.json").version')
# chroot isolation and these limits also work where root may neither create cgroups nor raise limits.
buildah build --isolation chroot --layers --ulimit nofile=4096:4096 --ulimit nproc=4096:4096 \
  --build-arg "BASE_IMAGE=$base_image" --file deploy/Containerfile --tag "$image" "$context"
rm -f "$output"
buildah push "$image" "oci-archive:$output:$image"
echo "Wrote $image to $output"
