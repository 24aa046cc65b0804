import { BoxReplacementError } from '../lab/box/transfer.ts';
import { PlainHttpError } from '../lab/transfer/http-client.ts';
import type { ImportConsent } from '../lab/transfer/transfer.ts';
import type { GlobalOptions } from './context.ts';
import { requireConsent } from './require-consent.ts';

/**
 * Runs work that may import a box or an image. If a file without a checksum needs plain HTTP or
 * would replace a box, asks the user and runs the work again. Only an attempt reveals either case.
 * @throws HalabError (exit 2) if the answer is no, or there is no terminal.
 */
export async function withImportConsent<Result>(
  global: GlobalOptions,
  work: (consent: ImportConsent) => Promise<Result>,
  consent: ImportConsent = { allowPlainHttp: global.yes, allowReplacement: global.yes },
): Promise<Result> {
  try {
    return await work(consent);
  } catch (error) {
    if (error instanceof PlainHttpError && !consent.allowPlainHttp) {
      await requireConsent(global, `${error.message} Download it anyway?`, error.next);
      return withImportConsent(global, work, { ...consent, allowPlainHttp: true });
    }
    if (!(error instanceof BoxReplacementError)) throw error;
    await requireConsent(global, `${error.message} Replace the box?`, error.next);
    return work({ ...consent, allowReplacement: true });
  }
}
