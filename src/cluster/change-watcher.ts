import { loadShellScript } from '../util/shell-script.ts';

/** The line that the change watcher prints after a change. Any other line is a keepalive. */
export const CHANGED_LINE = 'changed';

/**
 * Returns a long-running shell script that watches a VM's cluster state from inside the VM. When
 * the state changes, the script prints a line within `intervalSeconds` seconds. The host therefore
 * does not have to poll constantly. Run the script with `Shell.runAsRoot`.
 * @param root A prefix for all paths that the script reads. Only tests set it.
 */
export const buildChangeWatcherScript = (root = '', intervalSeconds = 1): string =>
  loadShellScript('cluster/scripts/watch-changes.sh', { root, interval_seconds: intervalSeconds });
