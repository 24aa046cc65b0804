#!/bin/bash
# Takes the resource with the agent type $1 out of the only group, whose last member it must be.
# The resource stays in the configuration, so stickiness keeps it running on its node.
cibadmin --query --scope resources |
    sed -e '/<\/group>/d' -e "s/<primitive [^>]*type=\"$1\"/<\/group>&/" |
    cibadmin --replace --scope resources --xml-pipe
