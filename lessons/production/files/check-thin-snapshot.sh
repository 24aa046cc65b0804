#!/bin/bash
# Checks that san/archive is thin, and has grown since its snapshot.
lvs --noheadings --nosuffix --units m --options lv_name,segtype,lv_size,origin san | awk '
    $1 == "archive" { type = $2; size = $3 + 0 }
    $4 == "archive" && $2 == "thin" && (!before || $3 + 0 < before) { before = $3 + 0 }
    END {
        if (type != "thin") { print "There is no thin volume named archive."; exit 1 }
        if (!before) { print "archive has no thin snapshot."; exit 1 }
        print "archive has " size " MiB, and its snapshot has " before " MiB."
        exit !(size >= 64 && before < size)
    }'
