import { expect, it, vi } from 'vitest';
import { saveFailureReport } from '../../../src/app/smoke/failure-report.ts';
import { executeSmokeRun } from '../../../src/app/smoke/orchestrate.ts';
import { createCaseRunner } from '../../../src/app/smoke/run-case.ts';
import { planSeededLab } from '../../../src/app/smoke/seeded-run.ts';
import { HalabError } from '../../../src/util/errors.ts';

vi.mock('../../../src/app/smoke/failure-report.ts');
vi.mock('../../../src/app/lifecycle/temporary-lab.ts', () => ({
  withTemporaryLab: (_lab: unknown, _options: unknown, work: () => Promise<void>) => work(),
}));

it('saves the logs of the first failure before the next case changes the VMs', async () => {
  const events: string[] = [];
  vi.mocked(saveFailureReport).mockImplementation(async (labName) => {
    await new Promise(setImmediate);
    events.push(`report of ${labName}`);
  });
  const settings = { course: 'pacemaker', flavour: 'pcs', seed: 1 } as const;
  const lab = planSeededLab('ci', [{ id: 'a' }, { id: 'b' }], settings, async ({ id }, options) => {
    const runCase = createCaseRunner(id, options);
    await runCase('passes', async () => ({ passed: true, detail: '' }));
    await runCase('fails', () => Promise.reject(new HalabError('node1 is offline.')));
  });
  await executeSmokeRun([lab], {
    keep: false,
    installMissing: false,
    signal: new AbortController().signal,
    emit: () => {},
    onResult: ({ lesson, name }) => events.push(`${lesson} ${name}`),
    formatError: String,
  });
  expect(events).toEqual(['a passes', 'a fails', 'report of ci', 'b passes', 'b fails']);
});
