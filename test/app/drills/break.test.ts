import { describe, expect, it } from 'vitest';
import { faultInWords, withActive } from '../../../src/app/drills/break.ts';
import type { Fault } from '../../../src/course/lesson.ts';

const mistake: Fault = {
  kind: 'script',
  machine: 'storage',
  parameters: {
    what: 'The storage no longer lets {{active}} in.',
    run: 'deny {{active}}',
    undo: 'allow {{active}}',
  },
};

describe("a drill's fault", () => {
  it('knows the active node: in its machine, and in every script', () => {
    const fault = withActive(mistake, 'node2');
    expect(fault.machine).toBe('storage');
    expect(fault.parameters).toMatchObject({ run: 'deny node2', undo: 'allow node2' });
    const cut: Fault = { kind: 'power-off', machine: '{{active}}', parameters: {} };
    expect(withActive(cut, 'node2').machine).toBe('node2');
  });

  it.each([
    [withActive(mistake, 'node2'), 'The storage no longer lets node2 in'],
    [
      { kind: 'power-off', machine: 'node1', parameters: {} } as const,
      'Cutting the power of node1',
    ],
    [
      { kind: 'stop-resource', machine: 'node1', parameters: { agent: 'systemd:cups' } } as const,
      "Taking systemd:cups away on node1, behind the cluster's back",
    ],
    [{ kind: 'block', machine: 'node1', parameters: {} } as const, 'node1: block'],
  ])('is told in words', (fault, doing) => {
    expect(faultInWords(fault).doing).toBe(doing);
    expect(faultInWords(fault).done).toMatch(/\.$/);
  });
});
