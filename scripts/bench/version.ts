import { $ } from 'zx';
import { inTurn, main, median } from './measure.ts';

/** `halab --version` against `node -e 0`: how many times as long. */
export async function version({ say }) {
  const [own, node] = (
    await inTurn(15, [
      () => $`${process.execPath} ${main} --version`,
      () => $`${process.execPath} -e 0`,
    ])
  ).map(median);
  say(`halab --version ${own.toFixed(0)} ms, node -e 0 ${node.toFixed(0)} ms (medians of 15)`);
  return own / node;
}
