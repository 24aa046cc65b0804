import type { LabNow } from './now.ts';

/** Seconds for which it is told that a node has turned another off, and how the last drill ended. */
const toldFor = { switching: 120, lastDrill: 1800 };

/** What has happened so lately that it is still told at that moment (in milliseconds); null for what has not. */
export function newsAt(
  moment: number,
  { switching, lastDrill }: LabNow,
): Pick<LabNow, 'switching' | 'lastDrill'> {
  const isNew = (at: string, seconds: number): boolean => moment - Date.parse(at) < seconds * 1000;
  return {
    switching: switching && isNew(switching.at, toldFor.switching) ? switching : null,
    lastDrill: lastDrill && isNew(lastDrill.at, toldFor.lastDrill) ? lastDrill : null,
  };
}
