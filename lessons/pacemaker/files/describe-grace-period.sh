#!/bin/bash
# Reports from the kernel log how the NFS server's last grace period went.
dmesg | tr -d '[]' | awk '
    BEGIN { said = "The kernel has logged no grace period." }
    /NFSD: starting .* grace period/ { from = $1; of = $4 + 0; said = "It waits up to " of " s; not all clients have reported back." }
    /NFSD: no clients to reclaim/ { said = "Its list of clients was empty." }
    /NFSD: all clients done/ { said = sprintf("It waited %.1f s of the %d that it may.", $1 - from, of) }
    END { print said }'
