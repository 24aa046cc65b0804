import { describe, expect, it } from 'vitest';
import type { LabNow } from '../../../src/app/live/now.ts';
import { type Box, drawLab, fitting } from '../../../src/web/page/drawing.ts';
import { scenes } from '../scenes.ts';

const scene = (name: string, at = 0): LabNow => scenes[name]?.[at] as LabNow;
const chip = (now: LabNow, key: string) => drawLab(now, 1256).chips.find((one) => one.key === key);
const isIn = (inner: Box, outer: Box): boolean =>
  inner.x >= outer.x &&
  inner.y >= outer.y &&
  inner.x + inner.width <= outer.x + outer.width + 0.01 &&
  inner.y + inner.height <= outer.y + outer.height + 0.01;
const meet = (a: Box, b: Box): boolean =>
  a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;

describe.each(Object.keys(scenes))('the drawing of %s', (name) => {
  it.each([400, 640, 820, 1256, 1900])('has room for everything at %i', (width) => {
    for (const now of scenes[name] ?? []) {
      const { cards, chips, height } = drawLab(now, width);
      for (const box of [...cards, ...chips])
        expect(isIn(box, { x: 0, y: 0, width, height }), JSON.stringify(box)).toBe(true);
      for (const [at, box] of chips.entries())
        for (const other of chips.slice(at + 1))
          expect(meet(box, other), `${box.key}, ${other.key}`).toBe(false);
    }
  });
});

it('lets what moves keep its key, and leaves a lost node what nobody knows to be gone', () => {
  const [before, during, after] = [0, 1, 2].map((at) => chip(scene('failover', at), 'vip'));
  expect(during).toEqual({ ...before, cell: { sign: 'warning', text: 'Started?' } });
  expect(after?.x).toBeLessThan(before?.x ?? 0);
  expect(after?.cell).toEqual({ sign: 'bullet', text: 'Started' });
});

it('shows a client its way to the address as long as it gets answers, and none over a pulled cable', () => {
  const ends = (now: LabNow) => drawLab(now, 1256).way?.to.map(({ machine }) => machine);
  expect(ends(scene('failover'))).toEqual(['node2']);
  expect(ends(scene('failover', 1))).toBeUndefined();
  expect(ends(scene('apart'))).toEqual(['node1']);
});

it('breaks the ring when the nodes do not hear each other', () => {
  const ring = (now: LabNow) => drawLab(now, 1256).links.find(({ key }) => key === 'ring');
  expect(ring(scene('healthy'))).toMatchObject({ isWhole: true });
  expect(ring(scene('apart'))).toMatchObject({ isWhole: false });
  expect(ring(scene('bare'))).toBeUndefined();
});

it('shows how much DRBD has copied, and whither', () => {
  const link = drawLab(scene('copying'), 1256).links.find(({ key }) => key === 'disk r0');
  expect(link).toMatchObject({ label: '9 %', isWhole: true, copying: { isForward: true } });
});

it('counts what it has no room for, and leaves out nothing with trouble', () => {
  const now = scene('two hundred');
  const { chips } = drawLab(now, 1256);
  const shown = chips.filter(({ kind }) => kind === 'resource');
  const more = chips.filter(({ kind }) => kind === 'more').map(({ label }) => Number(label));
  expect(shown.length + more.reduce((sum, count) => sum + count, 0)).toBe(200);
  expect(
    shown
      .filter(({ cell }) => cell.sign === 'bad')
      .map(({ label }) => label)
      .sort(),
  ).toEqual(['web-12', 'web-7']);
});

it('says of what is only counted how much of it has trouble', () => {
  const chips = ['bad', 'bullet', 'bad', 'bad'].map((sign, at) => ({
    ...{ key: `${at}`, kind: 'resource' as const, label: `r${at}` },
    cell: { sign: sign as 'bad' | 'bullet', text: '' },
  }));
  expect(fitting(chips, 2, 'node1').map(({ label, cell }) => [label, cell.text])).toEqual([
    ['r0', ''],
    ['+3', '2 in trouble'],
  ]);
});
