import * as z from 'zod';
import { addressesOf, addressIn, holdersOf } from '../../cluster/stacks/heartbeat/pair.ts';
import { parseHaresources } from '../../cluster/stacks/heartbeat/parse.ts';
import type { ResourceGroup, ResourceScript } from '../../cluster/stacks/heartbeat/state.ts';
import type { ReachableMachine } from '../../cluster/state.ts';
import { type Names, namesIn, plainSource } from './names.ts';
import { ipSchema } from './places.ts';
import {
  failed,
  listed,
  misconfigured,
  nodeNames,
  passed,
  reach,
  reachable,
  type Scene,
} from './select.ts';
import type { Verdict } from './verdict.ts';

export const haresourcesSchema = z.strictObject({
  ip: ipSchema,
  home: z.enum(['node1', 'node2']),
  /** What starts in the same line before the address, in this order, written as there; it may be given more than this. */
  before: z
    .array(z.string().regex(/^[^\s:]\S*$/))
    .min(1)
    .optional(),
});

/** Heartbeat's haresources: the same on all nodes, and it gives an address to a node as its home, with what must be there first. */
export function judgeHaresources(
  { ip, home, before = [] }: z.infer<typeof haresourcesSchema>,
  scene: Scene,
): Verdict {
  const { state, machines } = scene;
  const nodes = nodeNames(machines);
  const first = before.length === 0 ? '' : `, after ${listed(before)}`;
  const expectation = `haresources is the same on ${listed(nodes)}, and ${ip} has its home on ${home}${first}`;
  const files: { readonly name: string; readonly groups: readonly ResourceGroup[] }[] = [];
  for (const name of nodes) {
    const machine = reach(state, name);
    if (typeof machine === 'string') return failed(expectation, machine);
    const found = machine.heartbeat?.haresources ?? null;
    if (found === null) return misconfigured(expectation, `${name} has no /etc/ha.d/haresources.`);
    files.push({ name, groups: found.groups });
  }
  for (const { name, groups } of files) {
    const [group, ...others] = groups.filter((one) => addressesOf(one).includes(ip));
    if (group === undefined)
      return misconfigured(
        expectation,
        `No line of haresources on ${name} has ${ip} with IPaddr or IPaddr2.`,
      );
    if (others.length > 0)
      return misconfigured(expectation, `haresources on ${name} has ${ip} in more than one line.`);
    if (group.home !== home)
      return misconfigured(
        expectation,
        `In haresources on ${name} the line with ${ip} begins with ${group.home}, so that is its home.`,
      );
    const flaw = disorderIn(group, ip, before, namesIn(scene));
    if (flaw !== null)
      return misconfigured(expectation, `In haresources on ${name} the line with ${ip} ${flaw}`);
  }
  if (new Set(files.map(({ groups }) => JSON.stringify(groups))).size > 1)
    return misconfigured(
      expectation,
      `haresources is not the same on ${listed(nodes)}: after a take-over something else would run than before.`,
    );
  return passed(expectation, `So it is on ${listed(nodes)}.`);
}

/** What a line lacks of the scripts before an address, or has in another order, to go on after "the line with it"; null: nothing. */
function disorderIn(
  { resources }: ResourceGroup,
  ip: string,
  before: readonly string[],
  names: Names,
): string | null {
  const found = before.map((text) => {
    const wanted = parseHaresources(`node1 ${text}`).groups[0]?.resources[0];
    return resources.findIndex((one) => wanted !== undefined && isThat(one, wanted, names));
  });
  const missing = before.find((_, index) => found[index] === -1);
  if (missing !== undefined) return `has no ${missing}.`;
  const address = resources.findIndex((resource) => addressIn(resource) === ip);
  const [late] = [...found, address].flatMap((place, index, places) =>
    place < (places[index - 1] ?? -1) ? [index] : [],
  );
  if (late === undefined) return null;
  return `has ${before[late] ?? ip} left of ${before[late - 1]}, and so starts it first.`;
}

/** Whether a script is the wanted one, and given at least what that is; a server may be written by its name or its address. */
const isThat = ({ script, args }: ResourceScript, wanted: ResourceScript, names: Names): boolean =>
  script === wanted.script &&
  wanted.args.every(
    (arg, index) => plainSource(args[index] ?? '', names) === plainSource(arg, names),
  );

/** Why an address is not Heartbeat's work, to go on after "node1 has it"; null when it is. undefined: it has no part in it. */
export const notByHeartbeat = (
  ip: string,
  holder: string,
  scene: Scene,
): string | null | undefined =>
  notKeptByHeartbeat(
    (group) => addressesOf(group).includes(ip),
    'The address was added by hand',
    holder,
    scene,
  );

/** The same of a directory that is mounted there, by the script Filesystem. */
export const notMountedByHeartbeat = (
  target: string,
  holder: string,
  scene: Scene,
): string | null | undefined =>
  notKeptByHeartbeat(
    ({ resources }) =>
      resources.some(
        ({ script, args }) =>
          script === 'Filesystem' && args[1]?.replace(/(?<=.)\/+$/, '') === target,
      ),
    'It was mounted by hand',
    holder,
    scene,
  );

/**
 * Why what a line of haresources is to keep is not Heartbeat's work on the node that has it; null when it is. undefined: no
 * haresources names it, so Heartbeat has no part in it.
 */
function notKeptByHeartbeat(
  keeps: (group: ResourceGroup) => boolean,
  byHand: string,
  holder: string,
  { state, machines }: Scene,
): string | null | undefined {
  const nodes = reachable(state).filter(({ name }) => nodeNames(machines).includes(name));
  const groupOn = ({ heartbeat }: ReachableMachine): ResourceGroup | undefined =>
    heartbeat?.haresources?.groups.find(keeps);
  const named = nodes.filter((node) => groupOn(node) !== undefined);
  const own = nodes.find(({ name }) => name === holder);
  const group = named.map(groupOn).find((one) => one !== undefined);
  if (group === undefined || own === undefined) return undefined;
  const without = nodes.find((node) => !named.includes(node));
  if (without !== undefined)
    return `, but haresources on ${without.name} does not name it: that node would never take it over.`;
  if ((own.heartbeat?.status ?? null) === null)
    return ', but Heartbeat does not run there, and so does not keep it.';
  if (holdersOf(group, nodes).includes(own)) return null;
  return `, but Heartbeat does not have it there: cl_status rscstatus says ${own.heartbeat?.status?.holds}. ${byHand}, or its line had another home before.`;
}
