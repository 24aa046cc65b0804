import type { Flavour } from '../../course/model/flavours.ts';
import { ensureIncidentLab } from '../incidents/prepare.ts';
import type { SmokeContext, SmokeLab } from './orchestrate.ts';
import { createSkippedResult } from './results.ts';

// What the smoke tests of incidents and of exams have in common.

export interface SeededSmokeSettings {
  readonly course: string;
  readonly flavour: Flavour;
  readonly seed: number;
}

export type SeededSmokeOptions = SeededSmokeSettings & SmokeContext;

/** Plans a lab that tests incidents or exams one after another. */
export const planSeededLab = <Subject extends { readonly id: string }>(
  labName: string,
  subjects: readonly Subject[],
  settings: SeededSmokeSettings,
  test: (subject: Subject, options: SeededSmokeOptions) => Promise<void>,
): SmokeLab => ({
  labName,
  purpose: 'incident-smoke',
  create: () => ensureIncidentLab(labName, 'incident-smoke'),
  async runTests(context) {
    for (const subject of subjects) await test(subject, { ...settings, ...context });
  },
  listSkipped: (results) =>
    subjects
      .filter(({ id }) => !results.some(({ lesson }) => lesson === id))
      .map(({ id }) => createSkippedResult(id, 'all test cases', 'its lab stopped early')),
});
