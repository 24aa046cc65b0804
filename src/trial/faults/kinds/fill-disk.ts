import { getNodeNames } from '../../../checks/machines.ts';
import { forEachMachine } from '../../../util/for-each-machine.ts';
import { shellQuote } from '../../../util/quote.ts';
import { loadShellScript } from '../../../util/shell-script.ts';
import { defineGuestFault } from '../guest-script.ts';
import type { FaultKind } from '../kind.ts';

const removeFiles = 'rm -f -- "$path"/halab-fault-fill "$path"/halab-fault-rest';

const guestFault = defineGuestFault('fill-disk', {
  buildInject: () => loadShellScript('trial/faults/scripts/fill-disk.sh'),
  revert: removeFiles,
  effect: {
    // The file is missing if the file system has moved to another node.
    test: `filled_at=$(stat -c %W -- "$path/halab-fault-fill") || exit 0
      [ "$(find "$path/" -xdev -type f ! -name 'halab-fault-*' -newermt @$((filled_at - 20)))" ]`,
    missing: 'Nothing was writing to a file below its path.',
  },
});

export const fillDisk = {
  name: 'fill-disk',
  description: 'Fills the root filesystem completely, or the one that holds --path DIRECTORY.',
  expectation:
    'On a full root filesystem, logging stops and the CIB cannot be written, so configuration changes fail on this node.',
  parameters: { path: { description: 'a directory on the file system', optional: true } },
  durationSeconds: 300,
  prepare: async (_, { path = '/var' }) => ({ path }),
  ...guestFault,
  async revert(fault) {
    const { machines, machine, shell, parameters } = fault;
    await guestFault.revert(fault);
    if (parameters.path === '/var') return;
    // The file system may have failed over. A node that does not answer has not mounted it.
    const others = getNodeNames(machines).filter((name) => name !== machine);
    const script = `path=${shellQuote(parameters.path ?? '')}; ${removeFiles}`;
    await forEachMachine(others, (name) => shell.runAsRoot(name, script));
  },
  // The effect only appears at the next write.
  expectedOutcomes: [],
} as const satisfies FaultKind;
