#!/bin/bash
# Prints the agents of each node's fencing levels, in order.
cibadmin --query --scope configuration | awk '
    function get(name) {
        return match($0, " " name "=\"[^\"]*") ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3) : ""
    }
    /<primitive / { agent[get("id")] = get("type") }
    /<node / { node = get("uname") }
    /<\/nodes>/ { node = "" }
    /<nvpair / && node { attribute[node, get("name"), get("value")] = 1 }
    /<fencing-level / {
        for (n = 1; n <= 3; n++)
            if (get("target") == "node" n || (get("target-pattern") != "" && ("node" n) ~ get("target-pattern")) ||
                attribute["node" n, get("target-attribute"), get("target-value")])
                level[n, get("index")] = get("devices")
    }
    END {
        for (n = 1; n <= 3; n++) {
            line = ""
            for (i = 1; i <= 9; i++)
                if ((id = level[n, i]) != "") line = line (line ? ", then " : " ") (id in agent ? agent[id] : "\"" id "\"")
            print "node" n (line ? " is fenced by" line : " has no fencing levels") "."
        }
    }'
