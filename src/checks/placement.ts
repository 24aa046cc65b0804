import * as z from 'zod';
import type { Cib, CibResource } from '../cluster/pacemaker-state.ts';
import { parseSimulation, type Simulation } from '../cluster/stacks/pacemaker/parse/simulation.ts';
import type { Machine } from '../lab/state/machine.ts';
import { formatList } from '../util/format-list.ts';
import { definePacemakerCheck } from './check.ts';
import { type ClusterView, getActiveNodes, getAncestors } from './cluster-view.ts';
import { createNodeSchema, nodeSelectorSchema } from './machine-selector.ts';
import { type CheckContext, getNodeNames, resolveMachineNames } from './machines.ts';
import { defineMessages, type Strings, withRelated } from './messages.ts';
import { loadScriptCommand } from './script-command.ts';
import { reportScriptError, requireScriptOutput } from './script-output.ts';
import { requireResource, selectorSchema } from './selector.ts';
import { settingSchema } from './settings.ts';
import { type CheckResult, failed, isCheckResult, passed } from './verdict.ts';

// The script puts these words into XML without escaping them.
const word = z.string().regex(/^[\w#.:-]+$/, 'expected letters, digits and # . : - _ only');

const resourceSchema = z.union([selectorSchema, z.strictObject({ id: z.string().min(1) })]);

const schema = z
  .strictObject({
    description: z.string().trim().min(1),
    resource: resourceSchema,
    'if-attributes': z
      .array(
        z.strictObject({
          name: word,
          value: settingSchema.pipe(word).nullable(),
          on: nodeSelectorSchema,
        }),
      )
      .min(1)
      .optional(),
    'if-without': z.enum(['colocation', 'location']).optional(),
    'runs-on': nodeSelectorSchema.optional(),
    'apart-from': resourceSchema.optional(),
    'banned-from': nodeSelectorSchema.optional(),
    'allowed-on': nodeSelectorSchema.optional(),
    prefers: nodeSelectorSchema.optional(),
    'simulate-on': createNodeSchema().optional(),
  })
  .refine(
    (spec) =>
      spec['runs-on'] ??
      spec['apart-from'] ??
      spec['banned-from'] ??
      spec['allowed-on'] ??
      spec.prefers,
    'expected at least one of runs-on, apart-from, banned-from, allowed-on and prefers',
  );

type Spec = z.infer<typeof schema>;
type Change = { name: string; value: string | null; nodes: string[] };

const message = defineMessages({
  'placement.expected': ({ description }: Strings<'description'>) => description,
  'placement.ok': ({ id, nodes }: { id: string; nodes: string[] }) =>
    `${id} runs on ${nodes.length === 0 ? 'no node' : formatList(nodes)}.`,
  'placement.simulated': ({
    changes,
    without,
  }: {
    changes: Change[];
    without?: string | undefined;
  }) =>
    `This is the result of a simulation in which ${[
      ...changes.map(
        ({ name, value, nodes }) => `${name} is ${value ?? 'undefined'} on ${formatList(nodes)}`,
      ),
      ...(without === undefined ? [] : [`no ${without} constraint exists`]),
    ].join(', and ')}.`,
  'placement.no-resource': ({ id }: Strings<'id'>) =>
    `The cluster has no primitive resource named ${id}.`,
  'placement.stopped': ({ id }: Strings<'id'>) => `${id} does not run on any node.`,
  'placement.wrong-node': ({ id, node, wanted }: Strings<'id' | 'node'> & { wanted: string[] }) =>
    `${id} runs on ${node} instead of ${wanted.join(' or ')}.`,
  'placement.together': ({ id, other, node }: Strings<'id' | 'other' | 'node'>) =>
    `${id} and ${other} both run on ${node}.`,
  'placement.not-banned': ({ id, node }: Strings<'id' | 'node'>) =>
    `The scheduler allows ${id} to run on ${node}.`,
  'placement.banned': ({ id, node }: Strings<'id' | 'node'>) =>
    `The scheduler does not allow ${id} to run on ${node}.`,
  'placement.not-preferred': (data: Strings<'id' | 'node' | 'score' | 'other' | 'otherScore'>) =>
    `${data.id} does not prefer ${data.node} to ${data.other}: the scores are ${data.score} and ${data.otherScore}, including stickiness.`,
});

const isHypothetical = (spec: Spec): boolean =>
  (spec['if-attributes'] ?? spec['if-without']) !== undefined;

const needsScores = (spec: Spec): boolean =>
  (spec['banned-from'] ?? spec['allowed-on'] ?? spec.prefers) !== undefined;

const listChanges = (spec: Spec, machines: readonly Machine[]): Change[] =>
  (spec['if-attributes'] ?? []).map(({ on, ...change }) => ({
    ...change,
    nodes: resolveMachineNames(on, machines),
  }));

function getCommands(spec: Spec, machines: readonly Machine[]): { run: string; on: [string] }[] {
  if (!isHypothetical(spec) && !needsScores(spec)) return [];
  const run = loadScriptCommand('simulate-placement.sh', {
    attributes: listChanges(spec, machines)
      .flatMap(({ name, value, nodes }) => nodes.map((node) => `${node} ${name} ${value ?? ''}`))
      .join('\n'),
    without: spec['if-without'] === undefined ? '' : `rsc_${spec['if-without']}`,
  });
  return [{ run, on: [spec['simulate-on'] ?? getNodeNames(machines)[0] ?? ''] }];
}

/** Checks where a resource runs, or asks the scheduler where it would run under other conditions. */
export const placementCheck = definePacemakerCheck(schema, {
  describe: ({ description }) => message('placement.expected', { description }),
  getCommands,
  evaluate(spec, view, context) {
    const { machines } = context;
    const resource = selectResource(view, spec.resource);
    if (isCheckResult(resource)) return resource;
    const other = spec['apart-from'] && selectResource(view, spec['apart-from']);
    if (other !== undefined && isCheckResult(other)) return other;
    const simulation = readSimulation(spec, context);
    if (isCheckResult(simulation)) return simulation;
    const { resources } = isHypothetical(spec) ? simulation : view.status;
    const status = { ...view.status, resources: resources.filter((instance) => !instance.failed) };
    const locate = ({ id }: CibResource) => ({ id, nodes: getActiveNodes(status, id) });
    const checkResult =
      checkScores(spec, getScoredId(view.cib, resource), simulation, machines) ??
      checkNodes(spec, locate(resource), other && locate(other), machines) ??
      passed(message('placement.ok', locate(resource)));
    if (!isHypothetical(spec)) return checkResult;
    const conditions = { changes: listChanges(spec, machines), without: spec['if-without'] };
    return withRelated(checkResult, message('placement.simulated', conditions));
  },
});

function selectResource(view: ClusterView, selector: Spec['resource']): CibResource | CheckResult {
  if ('agent' in selector) return requireResource(view, selector);
  return (
    view.cib.resources.find(({ id, kind }) => id === selector.id && kind === 'primitive') ??
    failed(message('placement.no-resource', selector))
  );
}

function readSimulation(spec: Spec, { state, machines }: CheckContext): Simulation | CheckResult {
  const [command] = getCommands(spec, machines);
  if (command === undefined) return { resources: [], scores: [] };
  const result = requireScriptOutput(state, command.on[0], command.run);
  if (isCheckResult(result)) return result;
  try {
    return parseSimulation(result.output);
  } catch (error) {
    return reportScriptError(command.on[0], (error as Error).message);
  }
}

/**
 * Returns the ID whose scores decide where a primitive may run. The scores of clone instances and
 * of later group members only reflect where the scheduler has put the earlier ones.
 */
function getScoredId(cib: Cib, resource: CibResource): string {
  const top = getAncestors(cib, resource).at(-1) ?? resource;
  if (top.kind !== 'group') return top.id;
  return (cib.resources.find(({ parent }) => parent === top.id) ?? resource).id;
}

function checkScores(
  spec: Spec,
  id: string,
  { scores }: Simulation,
  machines: readonly Machine[],
): CheckResult | null {
  const resolve = (on: Spec['prefers']) => resolveMachineNames(on ?? [], machines);
  // An opt-in cluster has no score for a node that no constraint allows.
  const getScore = (node: string): number =>
    scores.findLast((entry) => entry.id === id && entry.node === node)?.score ?? -Infinity;
  const formatScore = (node: string): string => String(getScore(node)).toUpperCase();
  const preferred = resolve(spec.prefers);
  for (const node of resolve(spec['banned-from']))
    if (getScore(node) >= 0) return failed(message('placement.not-banned', { id, node }));
  for (const node of [...resolve(spec['allowed-on']), ...preferred])
    if (getScore(node) < 0) return failed(message('placement.banned', { id, node }));
  for (const node of preferred) {
    const other = getNodeNames(machines).find(
      (name) => !preferred.includes(name) && getScore(name) >= getScore(node),
    );
    if (other === undefined) continue;
    const data = { id, node, other, score: formatScore(node), otherScore: formatScore(other) };
    return failed(message('placement.not-preferred', data));
  }
  return null;
}

type Location = { id: string; nodes: string[] };

function checkNodes(
  spec: Spec,
  { id, nodes }: Location,
  other: Location | undefined,
  machines: readonly Machine[],
): CheckResult | null {
  if (spec['runs-on'] === undefined && other === undefined) return null;
  if (nodes.length === 0) return failed(message('placement.stopped', { id }));
  if (other?.nodes.length === 0) return failed(message('placement.stopped', { id: other.id }));
  const wanted = resolveMachineNames(spec['runs-on'] ?? 'nodes', machines);
  for (const node of nodes) {
    if (!wanted.includes(node))
      return failed(message('placement.wrong-node', { id, node, wanted }));
    if (other?.nodes.includes(node))
      return failed(message('placement.together', { id, other: other.id, node }));
  }
  return null;
}
