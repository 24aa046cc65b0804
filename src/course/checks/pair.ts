import * as z from 'zod';
import { activeFor } from '../../cluster/stacks/heartbeat/pair.ts';
import { nodesOrAllSchema } from './places.ts';
import { failed, listed, nodesOrAll, passed, reach, type Scene, sameNames } from './select.ts';
import type { Verdict } from './verdict.ts';

export const pairSchema = z.strictObject({ nodes: nodesOrAllSchema });

/** Who is there for Heartbeat: each of those nodes takes exactly those for alive, and is in no other cluster. */
export function judgePair(
  expected: z.infer<typeof pairSchema>,
  { state, machines }: Scene,
): Verdict {
  const nodes = nodesOrAll(expected.nodes, machines);
  const expectation = `Heartbeat on ${listed(nodes)} has ${nodes.length === 1 ? 'that node alone' : 'both'} as active`;
  for (const name of nodes) {
    const machine = reach(state, name);
    if (typeof machine === 'string') return failed(expectation, machine);
    if (machine.units['heartbeat.service']?.active !== 'active')
      return failed(
        expectation,
        `Heartbeat does not run on ${name}. Why: sudo journalctl -u heartbeat -n 20`,
      );
    if (machine.units['corosync.service']?.active === 'active')
      return failed(
        expectation,
        `Heartbeat is not the only cluster on ${name}: Corosync runs too.`,
      );
    if ((machine.heartbeat?.status ?? null) === null)
      return failed(
        expectation,
        `Heartbeat on ${name} has heard of nobody yet. It listens for as long as its initdead.`,
      );
    const active = activeFor(machine.heartbeat);
    if (!sameNames(active, nodes))
      return failed(expectation, `Heartbeat on ${name} has ${listed(active)} as active.`);
  }
  return passed(expectation, `${listed(nodes)}: so says cl_status on each.`);
}
