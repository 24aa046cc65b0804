import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import {
  buildFailoverTimesPage,
  drawComparisonChart,
  drawOutageChart,
} from '../../scripts/docs/failover-times.ts';
import { formatOutageTable } from '../../src/app/smoke/outage-table.ts';
import type { SmokeResult } from '../../src/app/smoke/results.ts';

const drill = (lesson: string, id: string, outageSeconds: number): SmokeResult => ({
  lesson,
  name: `drill ${id}`,
  passed: true,
  seconds: 60,
  detail: '',
  drill: id,
  outageSeconds,
  breakdown: {
    detection: 10.04,
    fencing: null,
    stop: null,
    promotion: 2.5,
    start: 4,
    client: null,
  },
});

const environmentOn = (day: string) => ({
  at: new Date(`2026-11-${day}T12:00:00Z`),
  halab: '1.2.3',
  flavour: 'pcs' as const,
  processor: 'a processor',
  cores: 2,
  accelerator: 'KVM',
  software: ['corosync: 3.1.9-2', 'pacemaker: 3.0.0-2'],
});

const getTableLines = (page: string): string[] =>
  page.split('\n').filter((line) => line.startsWith('| '));

describe('the failover times page', () => {
  const lesson = (id: string, compare?: string) => ({ id, drills: [{ id: 'power-cut', compare }] });
  const courses = [
    {
      name: 'new',
      lessons: [lesson('virtual-ip', 'an address'), lesson('nfs-mount'), lesson('drbd', 'a disk')],
    },
    { name: 'classic', lessons: [lesson('haresources', 'an address')] },
  ];
  const first = buildFailoverTimesPage(
    [drill('virtual-ip', 'power-cut', 17.12), drill('drbd', 'power-cut', 40)],
    environmentOn('22'),
    { previousPage: null, courses, name: 'times' },
  );

  it('has a row for each drill that measured an outage', () => {
    expect(getTableLines(first)).toEqual([
      '| lesson | drill | outage | detection | fencing | stop | promotion | start | client | measured | note |',
      '| --- | --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: | --- | --- |',
      '| virtual-ip | power-cut | 17.1 | 10.0 | - | - | 2.5 | 4.0 | - | 2026-11-22, pcs, 2 cores, KVM | - |',
      '| drbd | power-cut | 40.0 | 10.0 | - | - | 2.5 | 4.0 | - | 2026-11-22, pcs, 2 cores, KVM | - |',
    ]);
  });

  it('lists the software versions', () => {
    expect(first).toContain('\n- corosync: 3.1.9-2\n- pacemaker: 3.0.0-2\n');
  });

  it('has a chart of its rows', () => {
    expect(first).toContain('](times.svg)\n');
    expect(drawOutageChart(first).match(/<title>.*<\/title>/g)).toEqual([
      '<title>Outage in seconds, by drill</title>',
      '<title>detection 10.0 s</title>',
      '<title>promotion 2.5 s</title>',
      '<title>start 4.0 s</title>',
      '<title>detection 10.0 s</title>',
      '<title>promotion 2.5 s</title>',
      '<title>start 4.0 s</title>',
    ]);
  });

  it('compares drills with the same label once two are measured', () => {
    expect(first).not.toContain('## Comparison');
    expect(drawComparisonChart(first, courses)).toBeNull();
    const both = buildFailoverTimesPage(
      [drill('haresources', 'power-cut', 30)],
      { ...environmentOn('24'), flavour: null },
      { previousPage: first, courses, name: 'times' },
    );
    expect(both).toContain('](times-compared.svg)\n');
    expect(getTableLines(both).slice(-4)).toEqual([
      expect.stringMatching(/^\| haresources .* 2026-11-24, 2 cores, KVM \| - \|$/),
      '| failure | new | classic |',
      '| --- | --- | --- |',
      expect.stringMatching(/^\| an address \| [\d.]+ \(virtual-ip\) \| 30\.0 \(haresources\) \|$/),
    ]);
    // The comparison table is derived from the main table and must not be parsed as part of it.
    expect(
      buildFailoverTimesPage([], environmentOn('24'), {
        previousPage: both,
        courses,
        name: 'times',
      }),
    ).toBe(both);
    const labels = [...(drawComparisonChart(both, courses) ?? '').matchAll(/<text [^>]*>([^<]*)/g)];
    expect(
      labels.map(([, label]) => label).filter((label) => /^(an|new|classic)\b/.test(label ?? '')),
    ).toEqual(['an address', 'new: virtual-ip', 'classic: haresources']);
  });

  describe('with a drill whose outage persists', () => {
    const drills = [{ id: 'power-cut', compare: 'an address', outage: { maxSeconds: null } }];
    const withManual = [...courses, { name: 'manual', lessons: [{ id: 'by-hand', drills }] }];
    const page = buildFailoverTimesPage([drill('by-hand', 'power-cut', 94)], environmentOn('23'), {
      previousPage: first,
      courses: withManual,
      name: 'times',
    });
    const getMarkedLessons = (text: string) => text.match(/(?<=^\| )\S+(?= .*\| persists \|$)/gm);

    it('marks the row and its bar in the chart', () => {
      expect(getMarkedLessons(page)).toEqual(['by-hand']);
      expect(drawOutageChart(page).match(/still down[^<]*/g)).toEqual(['still down at 94.0 s']);
    });

    it('does not compare that outage with failover times', () => {
      expect(page).not.toContain('## Comparison');
      expect(drawComparisonChart(page, withManual)).toBeNull();
    });

    it('keeps the mark in a later run of another course', () => {
      const context = { previousPage: page, courses, name: 'times' };
      const later = buildFailoverTimesPage([], environmentOn('24'), context);
      expect(getMarkedLessons(later)).toEqual(['by-hand']);
    });
  });

  it('keeps the rows of drills that a later run did not include', () => {
    const second = buildFailoverTimesPage(
      [drill('virtual-ip', 'power-cut', 20), drill('nfs-mount', 'power-cut', 50)],
      environmentOn('23'),
      { previousPage: first, courses, name: 'times' },
    );
    expect(getTableLines(second).slice(2)).toEqual([
      '| virtual-ip | power-cut | 20.0 | 10.0 | - | - | 2.5 | 4.0 | - | 2026-11-23, pcs, 2 cores, KVM | - |',
      '| nfs-mount | power-cut | 50.0 | 10.0 | - | - | 2.5 | 4.0 | - | 2026-11-23, pcs, 2 cores, KVM | - |',
      '| drbd | power-cut | 40.0 | 10.0 | - | - | 2.5 | 4.0 | - | 2026-11-22, pcs, 2 cores, KVM | - |',
    ]);
  });
});

it('the committed chart matches the committed page', () => {
  const read = (name: string): string =>
    readFileSync(new URL(`../../docs/learners/${name}`, import.meta.url), 'utf8');
  expect(read('failover-times.svg')).toBe(drawOutageChart(read('failover-times.md')));
});

describe('formatOutageTable', () => {
  it('formats a table, or nothing if no outage was measured', () => {
    expect(formatOutageTable([drill('drbd', 'power-cut', 40)])).toBe(
      'lesson  drill      outage  detection  fencing  stop  promotion  start  client\n' +
        'drbd    power-cut    40.0       10.0        -     -        2.5    4.0       -\n',
    );
    expect(formatOutageTable([])).toBe('');
  });
});
