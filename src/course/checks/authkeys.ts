import * as z from 'zod';
import { nodesOrAllSchema } from './places.ts';
import { failed, listed, misconfigured, nodesOrAll, passed, reach, type Scene } from './select.ts';
import type { Verdict } from './verdict.ts';

export const authkeysSchema = z.strictObject({ nodes: nodesOrAllSchema });

/** Heartbeat's authkeys: the same key on each of the nodes, a real one, and read by root alone. */
export function judgeAuthkeys(
  expected: z.infer<typeof authkeysSchema>,
  { state, machines }: Scene,
): Verdict {
  const nodes = nodesOrAll(expected.nodes, machines);
  const expectation = `${listed(nodes)} have the same key in authkeys, which root alone may read`;
  const sums = new Set<string>();
  for (const name of nodes) {
    const machine = reach(state, name);
    if (typeof machine === 'string') return failed(expectation, machine);
    const wrong = (evidence: string): Verdict => misconfigured(expectation, evidence);
    const authkeys = machine.heartbeat?.authkeys ?? null;
    if (authkeys === null) return wrong(`${name} has no /etc/ha.d/authkeys.`);
    const { mode, method, sum } = authkeys;
    if (mode !== '600')
      return wrong(
        `authkeys on ${name} has the mode ${mode}. Heartbeat starts only when nobody but root may read the key: expected 600.`,
      );
    if (method === null)
      return wrong(
        `authkeys on ${name} has no key with the number that its line "auth" names: Heartbeat refuses to start.`,
      );
    if (method === 'crc')
      return wrong(
        `authkeys on ${name} signs with crc, which is a sum and no key: whoever can send a packet could speak for a node. Expected sha1.`,
      );
    sums.add(sum);
  }
  if (sums.size > 1)
    return misconfigured(
      expectation,
      `The keys on ${listed(nodes)} differ: neither believes the other, each takes it for dead, and both take the resources.`,
    );
  return passed(expectation, `So it is on ${listed(nodes)}.`);
}
