import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parseSchedulerInputs } from '../../../src/app/diagnosis/collect-report.ts';
import { parseXml } from '../../../src/cluster/stacks/pacemaker/parse/xml.ts';

/** The output of scheduler-inputs.sh, recorded on a cluster node. */
const recorded = readFileSync(
  new URL('../../fixtures/report/scheduler-inputs.txt', import.meta.url),
  'utf8',
);

describe('parseSchedulerInputs', () => {
  it("returns one XML file per input, named after Pacemaker's file and its time", () => {
    const inputs = parseSchedulerInputs(recorded);
    expect(inputs.map(({ file }) => file)).toEqual([
      'pe-warn-0-at-2026-11-30T080134+0000.xml',
      expect.stringMatching(/^pe-(input|warn)-\d+-at-2026-11-30T\d{6}\+0000\.xml$/),
    ]);
    for (const { xml } of inputs) {
      expect(xml).toMatch(/^<cib /);
      expect(() => parseXml(xml)).not.toThrow();
    }
  });

  it('returns nothing for a machine without a cluster', () => {
    expect(parseSchedulerInputs('')).toEqual([]);
  });
});
