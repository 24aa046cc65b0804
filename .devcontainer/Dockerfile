# Needs no privileges. The VMs are emulated, unless you pass /dev/kvm into the container.
FROM docker.io/library/node:26-trixie

RUN apt-get update \
    && qemu=$([ "$(dpkg --print-architecture)" = arm64 ] && echo arm || echo x86) \
    && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends \
        mmdebstrap e2fsprogs uidmap openssh-client "qemu-system-$qemu" qemu-utils shellcheck vagrant \
    && rm -rf /var/lib/apt/lists/*

ENV LANG=C.UTF-8
