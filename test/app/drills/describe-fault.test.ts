import { describe, expect, it } from 'vitest';
import { describeFault, substituteActiveNode } from '../../../src/app/drills/describe-fault.ts';
import type { Fault } from '../../../src/course/model/lesson.ts';

const scriptFault: Fault = {
  kind: 'script',
  machine: 'storage',
  parameters: {
    description: 'The storage no longer lets {{active}} in.',
    run: 'deny {{active}}',
    undo: 'allow {{active}}',
  },
};

describe("a drill's fault", () => {
  it('gets the active node substituted in its machine and all parameters', () => {
    const fault = substituteActiveNode(scriptFault, 'node2');
    expect(fault.machine).toBe('storage');
    expect(fault.parameters).toMatchObject({ run: 'deny node2', undo: 'allow node2' });
    const powerOff: Fault = { kind: 'power-off', machine: '{{active}}', parameters: {} };
    expect(substituteActiveNode(powerOff, 'node2').machine).toBe('node2');
  });

  it.each([
    [substituteActiveNode(scriptFault, 'node2'), 'The storage no longer lets node2 in'],
    [
      { kind: 'power-off', machine: 'node1', parameters: {} } as const,
      'Cutting the power to node1',
    ],
    [
      { kind: 'stop-resource', machine: 'node1', parameters: { agent: 'systemd:cups' } } as const,
      'Stopping systemd:cups on node1 without telling the cluster',
    ],
    [
      { kind: 'stop-service', machine: 'node1', parameters: { unit: 'cups' } } as const,
      'Stopping cups on node1',
    ],
    [{ kind: 'block', machine: 'node1', parameters: {} } as const, 'node1: block'],
  ])('has an in-progress and a completed description (%#)', (fault, inProgress) => {
    expect(describeFault(fault).inProgress).toBe(inProgress);
    expect(describeFault(fault).completed).toMatch(/\.$/);
  });
});
