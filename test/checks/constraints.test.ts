// biome-ignore-all lint/suspicious/noThenProperty: a CIB attribute name; never awaited

import { describe, expect, it } from 'vitest';
import type { VerdictStatus } from '../../src/checks/verdict.ts';
import type { Cib, CibConstraint } from '../../src/cluster/pacemaker-state.ts';
import type { ClusterState } from '../../src/cluster/state.ts';
import { type Draft, editBothViews, editState, evaluate } from './state-builder.ts';

/**
 * Covers each way to write a colocation or an ordering (pcmk_sched_colocation.c,
 * pcmk_sched_ordering.c).
 */

const data = { agent: 'ocf:heartbeat:Filesystem', with: { directory: '/srv/data' } };
const disk = { agent: 'ocf:linbit:drbd', with: { drbd_resource: 'r0' } };
const vip = { agent: 'ocf:heartbeat:IPaddr2', with: { ip: '192.168.56.100' } };
const web = { agent: 'ocf:heartbeat:apache' };

/**
 * Returns a recorded cluster with the resources disk (promotable), data, vip and web, and no groups
 * or constraints.
 */
function withoutConstraints(edit: (cib: Draft<Cib>) => void): ClusterState {
  return editState('failover-policy-clear-without-1', (draft) =>
    editBothViews(draft, (_, cib) => {
      const name: Record<string, string> = {
        [disk.agent]: 'disk',
        [data.agent]: 'data',
        [vip.agent]: 'vip',
        [web.agent]: 'web',
      };
      for (const resource of cib.resources) {
        const shortId = name[resource.agent];
        if (shortId === undefined) continue;
        const clone = cib.resources.find(
          ({ id, kind }) => id === resource.parent && kind === 'clone',
        );
        if (clone !== undefined) clone.id = 'disk-clone';
        Object.assign(resource, { id: shortId, parent: clone === undefined ? null : 'disk-clone' });
      }
      cib.resources = cib.resources.filter(({ kind }) => kind !== 'group');
      cib.constraints = [];
      edit(cib);
    }),
  );
}

const constraint = (
  kind: CibConstraint['kind'],
  attributes: Record<string, string>,
  ...sets: [attributes: Record<string, string>, ...resources: string[]][]
): Draft<CibConstraint> => ({
  id: 'c',
  kind,
  attributes,
  sets: sets.map(([setAttributes, ...resources]) => ({ attributes: setAttributes, resources })),
  hasRules: false,
});

const withConstraints = (...constraints: Draft<CibConstraint>[]): ClusterState =>
  withoutConstraints((cib) => {
    cib.constraints = constraints;
  });

const mandatory = { score: 'INFINITY' };
const colocation = (attributes: Record<string, string>): ClusterState =>
  withConstraints(constraint('colocation', { ...mandatory, ...attributes }));
const colocationSets = (...sets: [Record<string, string>, ...string[]][]): ClusterState =>
  withConstraints(constraint('colocation', mandatory, ...sets));

/** Returns the cluster with the members in one group, and with one colocation constraint. */
const grouped = (
  members: string[],
  attributes: Record<string, string>,
  meta: Record<string, string> = {},
): ClusterState =>
  withoutConstraints((cib) => {
    const memberResources = members.map((id) =>
      cib.resources.find((resource) => resource.id === id),
    );
    cib.resources = [
      ...cib.resources.filter((resource) => !memberResources.includes(resource)),
      {
        id: 'group',
        kind: 'group',
        agent: '',
        parameters: {},
        meta,
        operations: [],
        parent: null,
      },
      ...memberResources.flatMap((resource) =>
        resource === undefined ? [] : [{ ...resource, parent: 'group' }],
      ),
    ];
    cib.constraints = [constraint('colocation', { ...mandatory, ...attributes })];
  });

type Case = [
  what: string,
  state: ClusterState,
  check: object,
  status: VerdictStatus,
  evidence: string,
];

const testCases = (cases: Case[]): void =>
  it.each(cases)('%s', (_, state, check, status, evidence) => {
    const verdict = evaluate(state, check);
    expect(verdict.evidence).toContain(evidence);
    expect(verdict.status).toBe(status);
  });

const promoted = { 'with-rsc': 'disk-clone', 'with-rsc-role': 'Promoted' };
const dataOnDisk = { colocated: { resource: data, with: disk, role: 'Promoted' } };
const vipAtData = { colocated: { resource: vip, with: data } };

describe('the colocation of clones', () => {
  const viaDisk = (attributes: Record<string, string>) =>
    withConstraints(
      constraint('colocation', { ...mandatory, rsc: 'vip', 'with-rsc': 'disk-clone' }),
      constraint('colocation', {
        ...mandatory,
        rsc: 'disk-clone',
        'with-rsc': 'data',
        ...attributes,
      }),
    );
  const clonedGroup = withoutConstraints((cib) => {
    const empty = { agent: '', parameters: {}, meta: {}, operations: [] };
    for (const resource of cib.resources)
      if (['data', 'web'].includes(resource.id)) resource.parent = 'group';
    cib.resources.push(
      { ...empty, id: 'group-clone', kind: 'clone', parent: null },
      { ...empty, id: 'group', kind: 'group', parent: 'group-clone' },
    );
  });
  testCases([
    [
      'accepts two members of a cloned group',
      clonedGroup,
      { colocated: { resource: web, with: data } },
      'passed',
      'keeps web on the node where data',
    ],
    [
      'rejects a cloned group in the wrong order',
      clonedGroup,
      { colocated: { resource: data, with: web } },
      'failed',
      'reversed',
    ],
    ['accepts a chain through a clone', viaDisk({}), vipAtData, 'passed', 'keeps vip'],
    [
      'rejects a chain that only the promoted instance continues',
      viaDisk({ 'rsc-role': 'Promoted' }),
      vipAtData,
      'failed',
      'nothing in the configuration',
    ],
  ]);
});

describe('the direction of a colocation', () => {
  testCases([
    [
      'accepts a file system that follows the promoted disk',
      colocation({ rsc: 'data', ...promoted }),
      dataOnDisk,
      'passed',
      'The configuration keeps data on the node where disk is promoted.',
    ],
    [
      'rejects a promoted disk that follows the file system',
      colocation({ rsc: 'disk-clone', 'rsc-role': 'Promoted', 'with-rsc': 'data' }),
      dataOnDisk,
      'failed',
      'The colocation is reversed: the configuration makes the promoted instance of disk follow data, but data should follow disk.',
    ],
    [
      'rejects a reversed colocation of two primitives',
      colocation({ rsc: 'data', 'with-rsc': 'vip' }),
      vipAtData,
      'failed',
      'The colocation is reversed: the configuration makes data follow vip, but vip should follow data.',
    ],
    [
      'accepts a colocation of two primitives',
      colocation({ rsc: 'vip', 'with-rsc': 'data' }),
      vipAtData,
      'passed',
      'The configuration keeps vip on the node where data is running.',
    ],
    [
      'rejects two resources that both follow a third',
      withConstraints(
        constraint('colocation', { ...mandatory, rsc: 'vip', ...promoted }),
        constraint('colocation', { ...mandatory, rsc: 'data', ...promoted }),
      ),
      vipAtData,
      'failed',
      'vip and data are both colocated with disk, but vip is not colocated with data',
    ],
    [
      'accepts a chain through a third resource',
      withConstraints(
        constraint('colocation', { ...mandatory, rsc: 'vip', 'with-rsc': 'data' }),
        constraint('colocation', { ...mandatory, rsc: 'data', ...promoted }),
      ),
      { colocated: { resource: vip, with: disk, role: 'Promoted' } },
      'passed',
      'The configuration keeps vip on the node where disk is promoted.',
    ],
    [
      'accepts a colocation with the promoted instance when no role is required',
      colocation({ rsc: 'data', ...promoted }),
      { colocated: { resource: data, with: disk } },
      'passed',
      'The configuration keeps data on the node where disk is running.',
    ],
    [
      'accepts a role in lowercase',
      colocation({ rsc: 'data', 'with-rsc': 'disk-clone', 'with-rsc-role': 'promoted' }),
      dataOnDisk,
      'passed',
      'The configuration keeps data on the node where disk is promoted.',
    ],
    [
      'rejects the Promoted role on a primitive that is never promoted',
      colocation({ rsc: 'data', 'rsc-role': 'Promoted', ...promoted }),
      dataOnDisk,
      'failed',
      'No group or colocation constraint keeps data with disk.',
    ],
    [
      'rejects a colocation without a score',
      withConstraints(constraint('colocation', { rsc: 'vip', 'with-rsc': 'data' })),
      vipAtData,
      'failed',
      'The colocation c of vip and data does not keep them together. The constraint has no score or a score of 0, so Pacemaker ignores it.',
    ],
    [
      'accepts a score of 1000000 as INFINITY',
      colocation({ rsc: 'vip', 'with-rsc': 'data', score: '1000000' }),
      vipAtData,
      'passed',
      'The configuration keeps vip on the node where data is running.',
    ],
    [
      'rejects a colocation by another node attribute',
      colocation({ rsc: 'vip', 'with-rsc': 'data', 'node-attribute': 'site' }),
      vipAtData,
      'failed',
      'The constraint sets node-attribute=site, so the resources may run on different nodes that have the same value for that attribute.',
    ],
  ]);
});

describe('a colocation of a group or of its members', () => {
  testCases([
    [
      'fails for the first member when only the last is colocated with the disk',
      grouped(['data', 'vip', 'web'], { rsc: 'web', ...promoted }),
      dataOnDisk,
      'failed',
      'The configuration makes web follow both data and disk, but nothing makes data follow disk.',
    ],
    [
      'passes for the last member when it is colocated with the disk',
      grouped(['data', 'vip', 'web'], { rsc: 'web', ...promoted }),
      { colocated: { resource: web, with: disk, role: 'Promoted' } },
      'passed',
      'The configuration keeps web on the node where disk is promoted.',
    ],
    [
      'passes for the first member when the group is colocated with the disk',
      grouped(['data', 'vip', 'web'], { rsc: 'group', ...promoted }),
      dataOnDisk,
      'passed',
      'The configuration keeps data on the node where disk is promoted.',
    ],
    [
      'passes for later members when the group is colocated with the disk',
      grouped(['data', 'vip', 'web'], { rsc: 'group', ...promoted }),
      { colocated: { resource: web, with: disk, role: 'Promoted' } },
      'passed',
      'The configuration keeps web on the node where disk is promoted.',
    ],
    [
      'treats a colocation with a group as one with its last member',
      grouped(['data', 'vip'], { rsc: 'web', 'with-rsc': 'group' }),
      { colocated: { resource: web, with: vip } },
      'passed',
      'The configuration keeps web on the node where vip is running.',
    ],
    [
      'does not treat a member as following a later member',
      grouped(['data', 'vip'], { rsc: 'web', 'with-rsc': 'group' }),
      { colocated: { resource: data, with: vip } },
      'failed',
      'The colocation is reversed: the configuration makes vip follow data, but data should follow vip.',
    ],
    [
      'rejects a group with collocated=no',
      grouped(['data', 'vip'], { rsc: 'group', ...promoted }, { collocated: 'no' }),
      dataOnDisk,
      'failed',
      'No group or colocation constraint keeps data with disk.',
    ],
  ]);
});

describe('a colocation with resource sets', () => {
  testCases([
    [
      'treats each member as following the previous one',
      colocationSets([{}, 'data', 'vip']),
      vipAtData,
      'passed',
      'The configuration keeps vip on the node where data is running.',
    ],
    [
      'does not treat a member as following the next one',
      colocationSets([{}, 'vip', 'data']),
      vipAtData,
      'failed',
      'The colocation is reversed: the configuration makes data follow vip, but vip should follow data.',
    ],
    [
      'rejects a set that is not sequential',
      colocationSets([{ sequential: 'off' }, 'data', 'vip']),
      vipAtData,
      'failed',
      'nothing in the configuration keeps them together',
    ],
    [
      'treats the first set as following the second',
      colocationSets([{}, 'data'], [{ role: 'Promoted' }, 'disk-clone']),
      dataOnDisk,
      'passed',
      'The configuration keeps data on the node where disk is promoted.',
    ],
    [
      'rejects sets in the reverse order',
      colocationSets([{ role: 'Promoted' }, 'disk-clone'], [{}, 'data']),
      dataOnDisk,
      'failed',
      'The colocation is reversed: the configuration makes the promoted instance of disk follow data, but data should follow disk.',
    ],
    [
      'treats the first member of a set as following the last member of the next',
      colocationSets([{}, 'web'], [{}, 'data', 'vip']),
      { colocated: { resource: web, with: vip } },
      'passed',
      'The configuration keeps web on the node where vip is running.',
    ],
    [
      'uses the score of a set instead of that of the constraint',
      colocationSets([{ score: '10' }, 'data', 'vip']),
      vipAtData,
      'failed',
      "The constraint's score is 10, not INFINITY, so it is only a preference",
    ],
  ]);
});

describe('a constraint on a template or a tag', () => {
  const tagged = (attributes: Record<string, string>): ClusterState =>
    withoutConstraints((cib) => {
      cib.tags = { service: ['vip', 'web'] };
      cib.constraints = [constraint('colocation', { ...mandatory, ...attributes })];
    });
  const templated = withoutConstraints((cib) => {
    for (const resource of cib.resources) if (resource.id === 'vip') resource.template = 'address';
    cib.constraints = [
      constraint('colocation', { ...mandatory, rsc: 'address', 'with-rsc': 'data' }),
      constraint('order', { first: 'data', then: 'address' }),
    ];
  });
  testCases([
    [
      'accepts a colocation through a tag',
      tagged({ rsc: 'service', 'with-rsc': 'data' }),
      vipAtData,
      'passed',
      'keeps vip on the node where data is running',
    ],
    [
      'does not colocate the members of a tag with each other',
      tagged({ rsc: 'service', 'with-rsc': 'data' }),
      { colocated: { resource: web, with: vip } },
      'failed',
      'web and vip are both colocated with data',
    ],
    [
      'accepts a colocation through a template',
      templated,
      vipAtData,
      'passed',
      'The configuration keeps vip on the node where data is running.',
    ],
    [
      'accepts an ordering through a template',
      templated,
      { ordered: { first: data, then: vip } },
      'passed',
      'and stopped after vip stops',
    ],
  ]);
});

describe('an order constraint', () => {
  const order = (attributes: Record<string, string>): ClusterState =>
    withConstraints(constraint('order', attributes));
  const sets = (
    attributes: Record<string, string>,
    ...all: [Record<string, string>, ...string[]][]
  ): ClusterState => withConstraints(constraint('order', attributes, ...all));
  const dataAfterDisk = { ordered: { first: disk, then: data, action: 'promote' } };
  const vipAfterData = { ordered: { first: data, then: vip } };
  testCases([
    [
      'rejects first-action=promote without then-action',
      order({ first: 'disk-clone', 'first-action': 'promote', then: 'data' }),
      dataAfterDisk,
      'failed',
      'The order constraint c does not delay the start of data. If "then-action" is not set, it takes the value of "first-action", which is "promote" here. The constraint therefore only delays the promotion of data, which never happens. Set "then-action=start".',
    ],
    [
      'accepts promote, then start',
      order({
        first: 'disk-clone',
        'first-action': 'promote',
        then: 'data',
        'then-action': 'start',
      }),
      dataAfterDisk,
      'passed',
      'disk is promoted before data',
    ],
    [
      'rejects symmetrical=No',
      order({ first: 'data', then: 'vip', symmetrical: 'No' }),
      vipAfterData,
      'failed',
      'The order constraint c does not enforce the order. The constraint has symmetrical=false, so it orders the start of the resources but not their stop.',
    ],
    [
      'accepts symmetrical=on',
      order({ first: 'data', then: 'vip', symmetrical: 'on' }),
      vipAfterData,
      'passed',
      'and stopped after vip stops',
    ],
    [
      'rejects kind=Serialize',
      order({ first: 'data', then: 'vip', kind: 'Serialize' }),
      vipAfterData,
      'failed',
      'prevents simultaneous starts but allows either order',
    ],
    [
      'rejects a score of 0',
      order({ first: 'data', then: 'vip', score: '0' }),
      vipAfterData,
      'failed',
      'is optional',
    ],
    [
      'accepts a negative score, which is also mandatory',
      order({ first: 'data', then: 'vip', score: '-10' }),
      vipAfterData,
      'passed',
      'and stopped after vip stops',
    ],
    [
      'uses the kind of a set instead of that of the constraint',
      sets({ kind: 'Mandatory' }, [{ kind: 'Optional' }, 'data', 'vip']),
      vipAfterData,
      'failed',
      'is optional',
    ],
    [
      'rejects a first set with require-all=false',
      sets({}, [{ 'require-all': 'false', sequential: 'false' }, 'data', 'web'], [{}, 'vip']),
      vipAfterData,
      'failed',
      'The constraint has require-all=false, so the later resources wait for only one resource of the first resource set',
    ],
    [
      'accepts a first set that requires all members',
      sets({}, [{ sequential: 'false' }, 'data', 'web'], [{}, 'vip']),
      vipAfterData,
      'passed',
      'and stopped after vip stops',
    ],
    [
      'accepts a promoted set followed by a started set',
      sets({}, [{ action: 'promote' }, 'disk-clone'], [{}, 'data']),
      dataAfterDisk,
      'passed',
      'disk is promoted before data',
    ],
  ]);
});

it.each([
  ['Mandatory', false, 'ordered.start-ok'],
  ['Mandatory', true, 'ordered.not-mandatory'],
  ['Optional', false, 'ordered.not-mandatory'],
])('judges an asymmetrical %s order with "symmetrical: %s" as %s', (kind, symmetrical, code) => {
  const state = withConstraints(
    constraint('order', { first: 'data', then: 'web', kind, symmetrical: 'false' }),
  );
  expect(evaluate(state, { ordered: { first: data, then: web, symmetrical } }).code).toBe(code);
});
