import { assert, describe, expect, it } from 'vitest';
import type { Attempt } from '../../../src/app/attempts/attempt-file.ts';
import { loadCatalog } from '../../../src/app/attempts/catalog.ts';
import { summarizeAttempt } from '../../../src/app/incidents/summary.ts';
import { buildAttemptView, listTickets } from '../../../src/app/incidents/views.ts';
import type { Incident } from '../../../src/course/model/incident.ts';
import { createStubLab } from '../../../src/lab/state/lab.ts';
import { loadShopIncidents, newAttempt } from '../../fixtures/shop.ts';

const lab = createStubLab('incident');
const builtIn = await loadCatalog(lab, { seed: 1 });
const at = (minute: number): string => `2026-01-01T10:0${minute}:00.000Z`;
/** Returns a text as it would appear inside JSON. */
const encode = (text: string): string => JSON.stringify(text).slice(1, -1);

const listDebriefTexts = ({ title, debrief: { evidence, ...texts } }: Incident): string[] => [
  title,
  ...evidence.map(({ run, output }) => `${run}\n${output}`),
  ...Object.values(texts),
];

describe('a built-in incident', () => {
  it.each(builtIn)('$id reveals only the hints that were read while it is open', (incident) => {
    const { id, hints } = incident;
    for (const count of [0, 1, 2]) {
      const attempt = { ...newAttempt, incident: id, hintsShownAt: Array(count).fill(at(1)) };
      const view = buildAttemptView({ lab, incident, attempt });
      expect(view.hints).toEqual(hints.slice(0, count));
      for (const secret of [id, ...hints.slice(count), ...listDebriefTexts(incident)])
        expect(JSON.stringify(view)).not.toContain(encode(secret));
    }
  });

  it('is counted but not named in the list of tickets', async () => {
    const tickets = await listTickets('incident', () => {});
    expect(tickets.reduce((sum, { incidents }) => sum + incidents, 0)).toBe(builtIn.length);
    for (const secret of builtIn.flatMap(({ id, title }) => [id, title]))
      expect(JSON.stringify(tickets)).not.toContain(encode(secret));
  });
});

const givenUp: Attempt = {
  ...newAttempt,
  end: { outcome: 'given-up', at: at(5), outages: null, lostRecords: null },
};

it('shows the cause and both repairs once the attempt is over', () => {
  const [incident] = loadShopIncidents(1);
  assert(incident !== undefined);
  const { result } = buildAttemptView({ lab, incident, attempt: givenUp });
  for (const text of [...listDebriefTexts(incident), 'pcs-clear', 'crm-clear'])
    expect(result?.debrief).toContain(text);
});

describe('the summary', () => {
  it('leaves out the time of the grading, adds up the outages and sorts the timeline', () => {
    const outages = [0, 3].map((minute) => ({ from: at(minute), until: at(4), seconds: 20 }));
    const summary = summarizeAttempt({
      ...newAttempt,
      hintsShownAt: [at(2)],
      refusals: [{ at: at(1), message: 'Fencing is off.' }],
      gradingPeriods: [{ from: at(1), until: new Date(Date.parse(at(1)) + 45_000).toISOString() }],
      end: { outcome: 'solved', at: at(5), outages, lostRecords: 0 },
    });
    expect(summary).toMatchObject({ repairSeconds: 255, downtimeSeconds: 40, hintsUsed: 1 });
    expect(summary?.timeline.map((event) => event.at)).toEqual([0, 0, 1, 2, 3, 5].map(at));
  });

  it('does not report an unmeasured figure as zero', () => {
    expect(summarizeAttempt(givenUp)).toMatchObject({ downtimeSeconds: null, lostRecords: null });
  });
});
