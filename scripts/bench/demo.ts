import { thisCheckout, withNewLab, withoutImages } from './checkout.ts';
import { type BenchOptions, formatSeconds, measureMs } from './measure.ts';

/** Returns the duration of `halab demo` divided by that of `halab up`, both without lab images. */
export function benchDemo({ lab, print }: BenchOptions): Promise<number> {
  const name = `${lab}-bench`;
  return withoutImages(thisCheckout, async (checkout) => {
    const measure = (command: string) =>
      withNewLab(checkout, name, (halab) => measureMs(() => halab(command)));
    // `halab up` saves no image, so the first demo still finds none.
    const upMs = await measure('up');
    const demoMs = [await measure('demo'), await measure('demo')] as const;
    print(`halab up: ${formatSeconds([upMs])}; halab demo, twice: ${formatSeconds(demoMs)}`);
    return demoMs[0] / upMs;
  });
}
