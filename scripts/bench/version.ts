import { $ } from 'zx';
import { mainScript } from '../../src/util/paths.ts';
import { type BenchOptions, measureAlternately, measureMs, median } from './measure.ts';

/** Returns the time of `halab --version` divided by that of `node -e 0`. */
export async function benchVersion({ print }: BenchOptions): Promise<number> {
  const [halabTimesMs, nodeTimesMs] = await measureAlternately(
    15,
    [() => $`${process.execPath} ${mainScript} --version`, () => $`${process.execPath} -e 0`],
    measureMs,
  );
  const [halabMs, nodeMs] = [median(halabTimesMs), median(nodeTimesMs)];
  print(
    `halab --version ${halabMs.toFixed(0)} ms, node -e 0 ${nodeMs.toFixed(0)} ms (medians of 15)`,
  );
  return halabMs / nodeMs;
}
