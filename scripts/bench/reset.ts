import { $ } from 'zx';
import { readLab } from '../../src/lab/state/lab.ts';
import { mainScript } from '../../src/util/paths.ts';
import { assertLabNamed } from '../protect-labs.ts';
import {
  type BenchOptions,
  createVagrantRunner,
  measureAlternately,
  measureMs,
  median,
} from './measure.ts';

const formatSeconds = (all: readonly number[]) =>
  all.map((ms) => `${(ms / 1000).toFixed(1)} s`).join(', ');

/**
 * Returns how many times faster `halab reset` is than `vagrant snapshot restore` on the same VMs.
 */
export async function benchReset({ lab, print }: BenchOptions): Promise<number> {
  assertLabNamed();
  const vagrant = createVagrantRunner(readLab(lab));
  const resetLab = () => $`${process.execPath} ${mainScript} --lab ${lab} --yes reset`;
  await resetLab(); // Creates the checkpoint that the measured resets restore.
  await vagrant('snapshot', 'save', '--force', 'bench');
  try {
    const restore = () => vagrant('snapshot', 'restore', '--no-provision', 'bench');
    const [halabMs, vagrantMs] = await measureAlternately(3, [resetLab, restore], measureMs);
    print(`halab reset, until the cluster has recovered: ${formatSeconds(halabMs)}`);
    print(`vagrant snapshot restore, until it returns: ${formatSeconds(vagrantMs)}`);
    return median(vagrantMs) / median(halabMs);
  } finally {
    await resetLab();
    await vagrant('snapshot', 'delete', 'bench');
  }
}
