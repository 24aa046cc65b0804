import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import {
  drawCompared,
  drawTimes,
  renderOutages,
  timesDocument,
} from '../../../src/app/smoke/outages.ts';
import type { SmokeResult } from '../../../src/app/smoke/results.ts';

const drill = (lesson: string, id: string, outageSeconds: number): SmokeResult => ({
  lesson,
  name: `drill ${id}`,
  passed: true,
  seconds: 60,
  detail: '',
  outageSeconds,
  parts: { detection: 10.04, fencing: null, promotion: 2.5, start: 4 },
});

/** What the script for it printed on a node of the lab. */
const software = readFileSync(
  new URL('../../fixtures/smoke/software.txt', import.meta.url),
  'utf8',
);

const on = (day: string) => ({
  at: new Date(`2026-11-${day}T12:00:00Z`),
  halab: '1.2.3',
  flavour: 'pcs' as const,
  processor: 'a processor',
  cores: 2,
  accelerator: 'KVM',
  provider: 'libvirt',
  software,
});

const tableOf = (document: string): string[] =>
  document.split('\n').filter((line) => line.startsWith('| '));

describe('the document on failover times', () => {
  const lesson = (id: string, compare?: string) => ({ id, drills: [{ id: 'power-cut', compare }] });
  const courses = [
    {
      track: 'new',
      lessons: [lesson('virtual-ip', 'an address'), lesson('nfs-mount'), lesson('drbd', 'a disk')],
    },
    { track: 'classic', lessons: [lesson('one-address', 'an address')] },
  ];
  const first = timesDocument(
    [drill('virtual-ip', 'power-cut', 17.12), drill('drbd', 'power-cut', 40)],
    on('22'),
    { before: null, courses, name: 'times' },
  );

  it('has a row for each drill that measured an outage', () => {
    expect(tableOf(first)).toEqual([
      '| lesson | drill | outage | detection | fencing | promotion | start | measured |',
      '| --- | --- | ---: | ---: | ---: | ---: | ---: | --- |',
      '| virtual-ip | power-cut | 17.1 | 10.0 | - | 2.5 | 4.0 | 2026-11-22, pcs, 2 cores, KVM |',
      '| drbd | power-cut | 40.0 | 10.0 | - | 2.5 | 4.0 | 2026-11-22, pcs, 2 cores, KVM |',
    ]);
  });

  it('says what ran on a node, also what a later run does not see', () => {
    const factsOf = (document: string) => document.match(/(?<=^ {2}- ).*/gm);
    const facts = software.trim().split('\n');
    expect(factsOf(first)).toEqual(facts);
    const context = { before: first, courses, name: 'times' };
    const newer = 'kernel: 6.12.122\nDRBD in the kernel: 8.4.11\n';
    const second = timesDocument([], { ...on('23'), software: newer }, context);
    expect(factsOf(second)).toEqual([
      ...facts.map((fact) => (fact.startsWith('kernel: ') ? 'kernel: 6.12.122' : fact)),
      'DRBD in the kernel: 8.4.11',
    ]);
    // A node that does not answer.
    const third = timesDocument([], { ...on('24'), software: '' }, { ...context, before: second });
    expect(factsOf(third)).toEqual(factsOf(second));
  });

  it('has a picture of what its rows say', () => {
    expect(first).toContain('](times.svg)\n');
    expect(drawTimes(first).match(/<title>.*<\/title>/g)).toEqual([
      '<title>Seconds without an answer, drill by drill</title>',
      '<title>detection 10.0 s</title>',
      '<title>promotion 2.5 s</title>',
      '<title>start 4.0 s</title>',
      '<title>detection 10.0 s</title>',
      '<title>promotion 2.5 s</title>',
      '<title>start 4.0 s</title>',
    ]);
  });

  it('draws outages side by side that lessons compare, once there are two', () => {
    expect(first).not.toContain('Side by side');
    expect(drawCompared(first, courses)).toBeNull();
    const both = timesDocument(
      [drill('one-address', 'power-cut', 30)],
      { ...on('24'), flavour: null },
      { before: first, courses, name: 'times' },
    );
    expect(both).toContain('](times-compared.svg)\n');
    expect(tableOf(both).slice(-4)).toEqual([
      expect.stringMatching(/^\| one-address .* 2026-11-24, 2 cores, KVM \|$/),
      '| failure | new | classic |',
      '| --- | --- | --- |',
      expect.stringMatching(/^\| an address \| [\d.]+ \(virtual-ip\) \| 30\.0 \(one-address\) \|$/),
    ]);
    // The second table is made of the first, and not read as a part of it.
    expect(timesDocument([], on('24'), { before: both, courses, name: 'times' })).toBe(both);
    const words = [...(drawCompared(both, courses) ?? '').matchAll(/<text [^>]*>([^<]*)/g)];
    expect(
      words.map(([, word]) => word).filter((word) => /^(an|new|classic)\b/.test(word ?? '')),
    ).toEqual(['an address', 'new: virtual-ip', 'classic: one-address']);
  });

  it('keeps the rows of drills that a later run did not play', () => {
    const second = timesDocument(
      [drill('virtual-ip', 'power-cut', 20), drill('nfs-mount', 'power-cut', 50)],
      on('23'),
      { before: first, courses, name: 'times' },
    );
    expect(tableOf(second).slice(2)).toEqual([
      '| virtual-ip | power-cut | 20.0 | 10.0 | - | 2.5 | 4.0 | 2026-11-23, pcs, 2 cores, KVM |',
      '| nfs-mount | power-cut | 50.0 | 10.0 | - | 2.5 | 4.0 | 2026-11-23, pcs, 2 cores, KVM |',
      '| drbd | power-cut | 40.0 | 10.0 | - | 2.5 | 4.0 | 2026-11-22, pcs, 2 cores, KVM |',
    ]);
  });
});

it('is drawn in docs as it is written there', () => {
  const read = (name: string): string =>
    readFileSync(new URL(`../../../docs/${name}`, import.meta.url), 'utf8');
  expect(read('failover-times.svg')).toBe(drawTimes(read('failover-times.md')));
});

describe('the outages after a smoke', () => {
  it('are a table, and nothing when none was measured', () => {
    expect(renderOutages([drill('drbd', 'power-cut', 40)])).toBe(
      'lesson  drill      outage  detection  fencing  promotion  start\n' +
        'drbd    power-cut    40.0       10.0        -        2.5    4.0\n',
    );
    expect(renderOutages([])).toBe('');
  });
});
