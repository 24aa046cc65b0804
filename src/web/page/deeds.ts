import { useState } from 'preact/hooks';
import { text } from '../../app/live/text.ts';
import type { Deed, Deeds, ErrorView } from '../protocol.ts';

type Answer<D extends Deed> = Deeds[D]['answers'];

/** What came of a deed. */
export type Outcome<D extends Deed> =
  | { readonly answer: Answer<D>; readonly error: null }
  | { readonly answer: null; readonly error: ErrorView };

/** Has the server do something; what goes wrong is told in words. */
export async function ask<D extends Deed>(deed: D, asks: Deeds[D]['asks']): Promise<Outcome<D>> {
  try {
    const response = await fetch(`do/${deed}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(asks),
    });
    const said = await response.json();
    return response.ok ? { answer: said, error: null } : { answer: null, error: said.error };
  } catch {
    // No answer, or none that is halab's.
    return { answer: null, error: text.noAnswer };
  }
}

/** A deed by a button: whether it is being done, what came of it last, and how to begin and to forget it. */
export function useDeed<D extends Deed>(deed: D) {
  const [isBusy, setBusy] = useState(false);
  const [outcome, setOutcome] = useState<Outcome<D> | null>(null);
  const run = async (asks: Deeds[D]['asks']): Promise<Outcome<D>> => {
    setBusy(true);
    setOutcome(null);
    const came = await ask(deed, asks);
    setOutcome(came);
    setBusy(false);
    return came;
  };
  const forget = (): void => setOutcome(null);
  return { isBusy, answer: outcome?.answer ?? null, error: outcome?.error ?? null, run, forget };
}
