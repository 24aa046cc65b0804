import { expect, it } from 'vitest';
import type { Shell } from '../../src/lab/state/machine.ts';
import { createExplainer } from '../../src/trial/explainer.ts';

it.each([
  ['uses', 'after', 30, 1],
  ['ignores', 'within', 10, undefined],
])("%s a log with a line %s the node's pause", async (_, __, resumedSecondsAgo, lineCount) => {
  const stdout = `980.0 node1 pacemaker-controld[7008]:  notice: Result of stop operation for vip on node1: OK
now 1000.0`;
  const shell = { runAsRoot: async () => ({ stdout }) } as unknown as Shell;
  const now = Date.now() / 1000;
  const outage = { from: now - 60, until: now };
  const explainer = createExplainer(shell, undefined);
  explainer.addPause('node1', { from: outage.from, until: now - resumedSecondsAgo });
  explainer.startReading(['node1'], [outage]);
  await explainer.waitForReads();
  expect(explainer.explain(outage, [])?.lines.length).toBe(lineCount);
});
