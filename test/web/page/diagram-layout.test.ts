import { describe, expect, it } from 'vitest';
import type { LabView } from '../../../src/app/live/lab-view.ts';
import { layOutDiagram, limitChips } from '../../../src/web/page/diagram-layout.ts';
import type { Box } from '../../../src/web/page/network-layout.ts';
import { topologyViews } from '../../app/live/topology-views.ts';
import { scenes } from '../scenes.ts';

const scene = (name: string, index = 0): LabView => scenes[name]?.[index] as LabView;
const chip = (lab: LabView, key: string) =>
  layOutDiagram(lab, 1256).chips.find((candidate) => candidate.key === key);
const isInside = (inner: Box, outer: Box): boolean =>
  inner.x >= outer.x &&
  inner.y >= outer.y &&
  inner.x + inner.width <= outer.x + outer.width + 0.01 &&
  inner.y + inner.height <= outer.y + outer.height + 0.01;
const overlaps = (a: Box, b: Box): boolean =>
  a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;

describe.each(Object.keys(scenes))('the layout of the scene %s', (name) => {
  it.each([400, 640, 820, 1256, 1900])('has no overflow or overlap at width %i', (width) => {
    for (const lab of scenes[name] ?? []) {
      const { cards, chips, height } = layOutDiagram(lab, width);
      for (const box of [...cards, ...chips])
        expect(isInside(box, { x: 0, y: 0, width, height }), JSON.stringify(box)).toBe(true);
      expect(cards).toHaveLength(lab.machines.length);
      for (const card of cards)
        expect(cards.filter((other) => overlaps(card, other))).toEqual([card]);
      for (const [index, box] of chips.entries())
        for (const other of chips.slice(index + 1))
          expect(overlaps(box, other), `${box.key}, ${other.key}`).toBe(false);
    }
  });
});

it("keeps a moving chip's key, and marks a resource on a lost node as unconfirmed", () => {
  const [before, during, after] = [0, 1, 2].map((index) => chip(scene('failover', index), 'vip'));
  expect(during).toEqual({
    ...before,
    isTextOptional: false,
    cell: { sign: 'warning', text: 'Started?' },
  });
  expect(after?.x).toBeLessThan(before?.x ?? 0);
  expect(after?.cell).toEqual({ sign: 'bullet', text: 'Started' });
});

it('shows the request path only while the client gets responses, and never over an unplugged link', () => {
  const ends = (lab: LabView) =>
    layOutDiagram(lab, 1256).requestPaths.map(({ machine }) => machine);
  expect(ends(scene('failover'))).toEqual(['node2']);
  expect(ends(scene('failover', 1))).toEqual([]);
  expect(ends(scene('apart'))).toEqual(['node1']);
});

it.each([400, 820, 1256])('ends each cable on its own network at width %i', (width) => {
  for (const lab of Object.values(topologyViews)) {
    const { cables, networks } = layOutDiagram(lab, width);
    expect(cables).toHaveLength(lab.machines.flatMap(({ links }) => links).length);
    for (const { network, to } of cables)
      expect(networks.find(({ ys }) => ys.includes(to))?.name).toBe(network);
  }
});

it('shows a stopped resource in a cluster of three nodes', () => {
  expect(chip(topologyViews['three-nodes'], 'archive')?.cell.sign).toBe('bad');
});

it('breaks the membership link when the cluster is partitioned', () => {
  const findMembershipLink = (lab: LabView) =>
    layOutDiagram(lab, 1256).links.find(({ key }) => key === 'membership');
  expect(findMembershipLink(scene('healthy'))).toMatchObject({ isUp: true });
  expect(findMembershipLink(scene('apart'))).toMatchObject({ isUp: false });
  expect(findMembershipLink(scene('bare'))).toBeUndefined();
});

it('shows the progress and direction of a DRBD resync', () => {
  const link = layOutDiagram(scene('copying'), 1256).links.find(({ key }) => key === 'disk r0');
  expect(link).toMatchObject({ label: '9%', isUp: true, resync: { isForward: true } });
});

it.each([
  ['UpToDate', 'in sync', 'Secondary'],
  ['Inconsistent', 'connected', 'Inconsistent, Secondary'],
  ['Diskless', 'connected', 'Diskless, Secondary'],
])('labels the link to a connected peer whose disk is %s as "%s"', (disk, label, text) => {
  const lab = scene('copying');
  const drbd = lab.drbd.map((resource) => ({
    ...resource,
    nodes: resource.nodes.map((node) => ({
      ...node,
      connection: 'Connected',
      syncPercent: null,
      disk: node.node === 'node2' ? disk : 'UpToDate',
    })),
  }));
  const { links, chips } = layOutDiagram({ ...lab, drbd }, 1256);
  expect(links.find(({ key }) => key === 'disk r0')?.label).toBe(label);
  expect(chips.find(({ key }) => key === 'disk r0 node2')?.cell.text).toBe(text);
});

it('summarises resources that do not fit, but shows every unhealthy one', () => {
  const lab = scene('two hundred');
  const { chips } = layOutDiagram(lab, 1256);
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

it('counts the unhealthy resources in a summary chip', () => {
  const chips = ['bad', 'bullet', 'bad', 'bad'].map((sign, index) => ({
    ...{ key: `${index}`, kind: 'resource' as const, label: `r${index}` },
    cell: { sign: sign as 'bad' | 'bullet', text: '' },
  }));
  expect(limitChips(chips, 2, 'node1').map(({ label, cell }) => [label, cell.text])).toEqual([
    ['r0', ''],
    ['+3', '2 unhealthy'],
  ]);
});
