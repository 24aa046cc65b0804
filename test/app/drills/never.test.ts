import { expect, it } from 'vitest';
import { keepVigil } from '../../../src/app/drills/never.ts';
import type { Session } from '../../../src/app/session/session.ts';
import { checkSchema } from '../../../src/course/checks/index.ts';
import { machines, recordedState } from '../../fixtures/load.ts';

const onNode2 = checkSchema.parse({ address: { ip: '192.168.56.100', on: 'node2' } });

/** A vigil over these states, one a look. */
async function verdictAfter(...states: string[]) {
  const asked: unknown[] = [];
  const observe: Session['observe'] = async (options) => {
    asked.push(options?.checks);
    return recordedState(states[asked.length - 1] ?? '');
  };
  const vigil = keepVigil({ observe, lab: { machines } } as Session, [onNode2]);
  for (const _ of states) await vigil.look();
  expect(asked).toEqual(states.map(() => [onNode2]));
  return vigil.verdicts();
}

it('passes what was so at no look', async () => {
  expect(await verdictAfter('vip-started', 'bare')).toEqual([
    {
      passed: true,
      expectation: expect.stringMatching(/^Never: node2 has 192\.168\.56\.100/),
      evidence: 'It was so at no two of 2 looks in a row.',
    },
  ]);
});

it('passes what was so at one look alone: the nodes do not answer at the same moment', async () => {
  const [verdict] = await verdictAfter('vip-started', 'vip-on-node2', 'vip-started');
  expect(verdict?.passed).toBe(true);
});

it('refuses what was so at two looks in a row, and shows it', async () => {
  const [verdict] = await verdictAfter('vip-on-node2', 'vip-on-node2', 'vip-started');
  expect(verdict).toMatchObject({ passed: false, evidence: expect.stringContaining('node2 has') });
});
