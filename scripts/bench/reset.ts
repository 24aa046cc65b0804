import { $ } from 'zx';
import { inTurn, labCalled, main, median, vagrantOf } from './measure.ts';

const seconds = (all) => all.map((ms) => `${(ms / 1000).toFixed(1)} s`).join(', ');

/** `halab reset` of all machines to a lesson's start against `vagrant snapshot restore` of the same machines. */
export async function reset({ lab, say }) {
  const vagrant = await vagrantOf(await labCalled(lab));
  const once = () => $`${process.execPath} ${main} --lab ${lab} --yes reset`;
  await once(); // There is a checkpoint from then on.
  await vagrant('snapshot', 'save', '--force', 'bench');
  try {
    const restore = () => vagrant('snapshot', 'restore', '--no-provision', 'bench');
    const [own, peer] = await inTurn(3, [once, restore]);
    say(`halab reset, until the cluster was seen to be whole: ${seconds(own)}`);
    say(`vagrant snapshot restore, until it returned: ${seconds(peer)}`);
    return median(peer) / median(own);
  } finally {
    await once();
    await vagrant('snapshot', 'delete', 'bench');
  }
}
