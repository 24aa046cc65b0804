#!/bin/bash
# Checks the definition of the export in the files, because the NFS server does not run yet.
line=$(grep -hsE '^\s*"?/srv/share/?"?\s' /etc/exports /etc/exports.d/*.exports)
[ -n "$line" ] || { echo "Neither /etc/exports nor /etc/exports.d/*.exports lists /srv/share."; exit 1; }
options=$(grep -oP '\s{{network}}/({{prefix}}|255[\d.]+)\(\K[^)]*' <<< "$line") ||
    { echo "The export has no entry of the form {{network}}/{{prefix}}(OPTIONS)."; exit 1; }
for option in rw fsid=1; do
    [[ ,$options, = *,$option,* ]] || { echo "The export lacks the option $option."; exit 1; }
done
echo "The export has the options $options."
