import { describe, expect, it } from 'vitest';
import { evaluateCheck, getRelevantMachines } from '../../src/checks/index.ts';
import { courseChecks } from '../fixtures/course.ts';
import { machines, recordedNames, recordedState, sampleStates } from '../fixtures/load.ts';

const getMachineNames = (checks: Parameters<typeof getRelevantMachines>[0]): string[] =>
  getRelevantMachines(checks, machines).map(({ name }) => name);

describe('getRelevantMachines', () => {
  it('returns the nodes and any other machine that a check names', () => {
    expect(getMachineNames([])).toEqual(['node1', 'node2']);
    expect(getMachineNames([{ online: { nodes: 'all' } }])).toEqual(['node1', 'node2']);
    expect(getMachineNames([{ unit: { name: 'cups', active: true, on: 'node1' } }])).toEqual([
      'node1',
      'node2',
    ]);
    expect(getMachineNames([{ unit: { name: 'tgt', active: true, on: 'storage' } }])).toContain(
      'storage',
    );
    expect(
      getMachineNames([{ hosts: { name: 'node1', ip: '192.168.56.11', on: 'all' } }]),
    ).toContain('storage');
  });

  it('returns every machine for a check that must rule out other locations', () => {
    expect(getMachineNames([{ mount: { target: '/mnt', on: 'nowhere' } }])).toContain('storage');
    expect(getMachineNames([{ mount: { target: '/mnt', on: 'one-node' } }])).not.toContain(
      'storage',
    );
    expect(getMachineNames([{ address: { ip: '192.168.56.100', on: 'one-node' } }])).toContain(
      'storage',
    );
    expect(getMachineNames([{ exported: { path: '/srv', on: 'nowhere' } }])).toContain('storage');
  });

  const [nodeChecks, storageChecks] = [
    courseChecks.filter((check) => !getMachineNames([check]).includes('storage')),
    courseChecks.filter((check) => getMachineNames([check]).includes('storage')),
  ];

  it.each(sampleStates(recordedNames()))(
    'omits no machine that affects a verdict in %s',
    (name) => {
      expect(nodeChecks.length).toBeGreaterThan(100);
      const state = recordedState(name);
      const { storage: _, ...nodes } = state.machines;
      const withoutStorage = { ...state, machines: nodes };
      const changed = nodeChecks.filter(
        (check) =>
          evaluateCheck(check, withoutStorage, machines).status !==
          evaluateCheck(check, state, machines).status,
      );
      expect(changed).toEqual([]);
    },
  );

  it('includes the storage machine for some checks of the course', () =>
    expect(storageChecks.length).toBeGreaterThan(10));
});
