#!/bin/bash
# Waits until every node can be promoted, which the primary's monitor decides only once a minute.
SECONDS=0
until report=$({{run count-promotable-nodes.sh}}) && [[ $report == '3 of 3'* ]]; do
    ((SECONDS < 200)) || { echo "$report" >&2; exit 1; }
    sleep 5
done
