# A resource stacked on r0 can be parsed only where r0 is defined.
resource r0 {
    device    /dev/drbd0;
    disk      /dev/vdb;
    meta-disk internal;
    net  { protocol C; }
    on node1 { address {{node1_ip}}:7789; }
    on node2 { address {{node2_ip}}:7789; }
}
