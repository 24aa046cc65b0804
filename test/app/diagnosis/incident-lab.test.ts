import { expect, it } from 'vitest';
import { diagnoseIncidentLab } from '../../../src/app/diagnosis/diagnose.ts';
import { machines } from '../../fixtures/load.ts';

it('reports only the power of the VMs, and says that it skips the cluster', () => {
  const power = { node1: 'running', node2: 'off' } as const;
  const results = diagnoseIncidentLab({ labName: 'incident', machines, power });
  expect(results.map(({ id, fix }) => [id, fix?.commands])).toEqual([
    ['off', ['halab --lab incident up']],
    ['absent', ['halab incident start']],
    ['cluster-skipped', undefined],
  ]);
});
