import { expect, it } from 'vitest';
import { readImageHealth } from '../../../src/app/lab/image-health.ts';
import { createSmallImage } from '../../lab/image/small-image.ts';

const baseline = { reachable: ['node1'], online: [], quorate: true, connected: ['node1 r0 node2'] };
const valid = {
  ...{ baseline, liveness: null, pacemakerNodes: ['node1'], failures: [] },
  units: { node1: ['pacemaker.service'] },
};
const readHealth = (health: unknown) =>
  readImageHealth({
    id: 'id',
    dir: '',
    usedAtMs: 0,
    isImported: false,
    ...createSmallImage('one', { health }),
  });

it('returns a valid record', () => {
  expect(readHealth(valid)).toEqual(valid);
});

it.each([
  ['no baseline', { baseline: null }],
  ['a command as a unit', { units: { node1: ['pacemaker.service; reboot'] } }],
  ['an option as a node', { pacemakerNodes: ['-Fconfig'] }],
  ['a node that the image does not have', { pacemakerNodes: ['storage'] }],
  ['terminal escapes in a name', { baseline: { ...baseline, online: ['\x1b[2J'] } }],
])('rejects a record with %s', (_, change) => {
  expect(() => readHealth({ ...valid, ...change })).toThrow('The lab image id is damaged.');
});
