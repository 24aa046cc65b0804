import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { renderReport } from '../../../src/cli/terminal/render/scenario.ts';

/** Recorded from a keepalived pair whose first node preempts. */
const report = JSON.parse(
  readFileSync(new URL('../../fixtures/failback-report.json', import.meta.url), 'utf8'),
);

it('explains a failback that is shorter than the failover before it', () => {
  expect(renderReport(report, { page: 'report.html', labName: 'scenario' })).toMatch(
    /Outage at 0\.3 s, for 4\.6 s.*lb2 +Keepalived.*Outage at 105\.5 s, for 2\.8 s.*lb1 +Keepalived/s,
  );
});

it.each([
  ['scenario', 'Delete the VMs of the failed trials: halab --lab scenario destroy'],
  ['repeat', 'halab has deleted the VMs.'],
])('names the assumed hardware, and says what remains of the lab "%s"', (labName, text) => {
  const output = renderReport(report, { page: 'report.html', labName });
  expect(output).toContain(report.hardware);
  expect(output).toContain(text);
});
