import { describe, expect, it } from 'vitest';
import {
  drawComparisonChart,
  drawOutageChart,
  formatComparisons,
  formatOutages,
  type MeasuredDrill,
} from '../../scripts/docs/failover-times.ts';
import { formatOutageTable } from '../../src/app/smoke/outage-table.ts';

const breakdown = {
  detection: 10.04,
  fencing: null,
  stop: null,
  promotion: 2.5,
  start: 4,
  client: null,
};

function createDrill(course: string, lesson: string, laptop?: number, emulated?: number) {
  const measure = (outageSeconds?: number) =>
    outageSeconds === undefined ? undefined : { outageSeconds, breakdown };
  const measured = { laptop: measure(laptop), emulated: measure(emulated) };
  return { course, lesson, id: 'power-cut', compare: 'an address', measured };
}

const getRows = (text: string): string[] => (text.match(/^\|.*/gm) ?? []).slice(2);

describe('the failover times', () => {
  const virtualIp = createDrill('new', 'virtual-ip', 17.12, 25);
  const haresources = createDrill('classic', 'haresources', 30);
  const byHand: MeasuredDrill = {
    ...createDrill('new', 'by-hand', 94),
    outage: { maxSeconds: null },
  };

  it('have a row for each drill that has run at either speed', () => {
    const others = [createDrill('new', 'drbd', undefined, 40), createDrill('new', 'nfs-mount')];
    expect(getRows(formatOutages([virtualIp, ...others]))).toEqual([
      '| virtual-ip | power-cut | 25.0 | 17.1 | 10.0 | - | - | 2.5 | 4.0 | - | - |',
      '| drbd | power-cut | 40.0 | - | - | - | - | - | - | - | - |',
    ]);
  });

  it('have a chart of the phases at laptop speed', () => {
    const drills = [virtualIp, createDrill('new', 'drbd', undefined, 40)];
    expect(drawOutageChart(drills).match(/(?<=<title>)\w+ [\d.]+ s/g)).toEqual([
      'detection 10.0 s',
      'promotion 2.5 s',
      'start 4.0 s',
    ]);
  });

  it('compare the drills with the same label once two have run', () => {
    expect(getRows(formatComparisons([virtualIp]))).toEqual([]);
    expect(getRows(formatComparisons([virtualIp, haresources]))).toEqual([
      '| an address | 17.1 (virtual-ip) | 30.0 (haresources) |',
    ]);
    expect(drawComparisonChart([virtualIp, haresources]).match(/(new|classic): [\w-]+/g)).toEqual([
      'new: virtual-ip',
      'classic: haresources',
    ]);
  });

  it('name the drills if a lesson has several with the same label', () => {
    expect(getRows(formatComparisons([virtualIp, { ...virtualIp, id: 'hung' }]))).toEqual([
      '| an address | 17.1 (power-cut), 17.1 (hung) |',
    ]);
  });

  it('mark an outage that persists, and do not compare it', () => {
    expect(formatOutages([byHand])).toMatch(/\| persists \|$/);
    expect(drawOutageChart([byHand])).toContain('still down at 94.0 s');
    expect(getRows(formatComparisons([virtualIp, byHand]))).toEqual([]);
  });
});

describe('formatOutageTable', () => {
  it('formats a table, or nothing if no outage was measured', () => {
    const result = { lesson: 'drbd', name: 'drill', passed: true, seconds: 60, detail: '' };
    expect(
      formatOutageTable([{ ...result, drill: 'power-cut', outageSeconds: 40, breakdown }]),
    ).toBe(
      'lesson  drill      outage  detection  fencing  stop  promotion  start  client\n' +
        'drbd    power-cut    40.0       10.0        -     -        2.5    4.0       -\n',
    );
    expect(formatOutageTable([])).toBe('');
  });
});
