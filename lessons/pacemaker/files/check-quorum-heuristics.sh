# Succeeds if the heuristics that Corosync has loaded pass here exactly when the service runs here.
settings=$(corosync-cmapctl quorum.device.heuristics. 2>&1)
commands=$(sed -n 's/.*\.exec_[^ ]* (str) = //p' <<< "$settings")
[ -n "$commands" ] || { echo "The running Corosync has no heuristic."; exit 1; }
[[ $settings =~ "mode (str) = "(on|sync) ]] || { echo "The mode of the heuristics is neither on nor sync."; exit 1; }
result=pass
while read -r command; do
    $command < /dev/null > /dev/null 2>&1 || result=fail
done <<< "$commands"
if findmnt --source /dev/drbd0 --target /srv/data > /dev/null; then
    echo "This node runs the service, and its heuristics $result."
    [ $result = pass ]
else
    echo "This node does not run the service, and its heuristics $result."
    [ $result = fail ]
fi
