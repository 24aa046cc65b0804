import { describe, expect, it } from 'vitest';
import { findCommonMistakes } from '../../src/checks/common-mistakes.ts';
import { evaluateCheck } from '../../src/checks/index.ts';
import { collect, type RawObservation } from '../../src/cluster/collect.ts';
import { parseSections } from '../../src/cluster/collector-script.ts';
import { findAgreedDc, getBusyReason, isSettled } from '../../src/cluster/idle.ts';
import { parseObservation } from '../../src/cluster/parse-observation.ts';
import type { ClusterState } from '../../src/cluster/state.ts';
import type { Shell } from '../../src/lab/state/machine.ts';
import { courseChecks } from '../fixtures/course.ts';
import {
  machines,
  recordedNames,
  recordedRaw,
  recordedState,
  sampleStates,
} from '../fixtures/load.ts';

/** Returns crmadmin's XML output for a controller in the given state. */
const controller = (name: string, state: string): string =>
  `<pacemaker-result api-version="2.38" request="crmadmin --output-as=xml --status ${name} --timeout=2s"><crmd node_name="${name}" state="${state}" result="ok"/><status code="0" message="OK"/></pacemaker-result>`;

/** The sections that a follower node omits. */
const DC_SECTIONS = ['crm_mon', 'dc', 'cib'];

/** Rewrites a node's recorded response into what the collector prints on a follower. */
function asFollower(raw: RawObservation, name: string, state = 'S_NOT_DC'): RawObservation {
  const response = raw.responses[name];
  if (!response?.reached) throw new Error(`${name} was not reached`);
  const sections = [...parseSections(response.output, raw.token)].flatMap(([section, content]) => {
    if (section === 'crm_mon')
      return [['controller', { text: controller(name, state), exitCode: 0 }] as const];
    return DC_SECTIONS.includes(section) ? [] : [[section, content] as const];
  });
  const output = sections
    .map(
      ([section, { text, exitCode }]) => `${text}\n@@halab-${raw.token} ${section} ${exitCode}\n`,
    )
    .join('');
  return { ...raw, responses: { ...raw.responses, [name]: { ...response, output } } };
}

/** The recorded states of an idle cluster with two online nodes. */
const healthyStates = recordedNames().filter((name) => {
  const state = recordedState(name);
  const dc = findAgreedDc(state);
  const machineState = dc === null ? undefined : state.machines[dc];
  return (
    isSettled(state) &&
    machineState?.reachable === true &&
    machineState.pacemaker?.nodes.filter(({ online }) => online).length === 2
  );
});

/** Returns the DC and the other node of a recorded state. */
function getRoles(name: string): { dc: string; follower: string } {
  const dc = findAgreedDc(recordedState(name));
  if (dc === null) throw new Error(`${name} has no DC`);
  return { dc, follower: dc === 'node1' ? 'node2' : 'node1' };
}

describe('a follower node that skips its Pacemaker queries', () => {
  it.each(sampleStates(healthyStates))(
    "inherits the DC's status and gets the same verdicts in %s",
    (name) => {
      const original = recordedState(name);
      const roles = getRoles(name);
      const { follower } = roles;
      const inherited = parseObservation(asFollower(recordedRaw(name), follower));
      const [machineState, dc] = [inherited.machines[follower], inherited.machines[roles.dc]];
      if (!machineState?.reachable || !dc?.reachable)
        throw new Error('expected both nodes to be reachable');
      expect(machineState.pacemaker).toEqual(dc.pacemaker);
      expect(machineState.cib).toEqual(dc.cib);
      expect(machineState.problems).toEqual([]);
      expect(getBusyReason(inherited)).toBe(getBusyReason(original));
      expect(findAgreedDc(inherited)).toBe(findAgreedDc(original));
      expect(findCommonMistakes({ state: inherited, machines })).toEqual(
        findCommonMistakes({ state: original, machines }),
      );
      const evaluateAll = (state: ClusterState) =>
        courseChecks.map((check) => evaluateCheck(check, state, machines));
      expect(evaluateAll(inherited)).toEqual(evaluateAll(original));
    },
  );

  it('is tested with more than 20 states', () => expect(healthyStates.length).toBeGreaterThan(20));

  it.each<[string, (raw: RawObservation, dc: string) => RawObservation]>([
    [
      'is unreachable',
      (raw, dc) => ({
        ...raw,
        responses: { ...raw.responses, [dc]: { reached: false, reason: 'no response' } },
      }),
    ],
    ['is no longer the DC', (raw, dc) => asFollower(raw, dc)],
    [
      'lists the follower as offline',
      (raw, dc) => {
        const response = raw.responses[dc];
        if (!response?.reached) throw new Error('expected the DC to be reachable');
        const output = response.output.replaceAll(
          /(<node name="[^>]*) online="true"/g,
          '$1 online="false"',
        );
        expect(output).not.toBe(response.output);
        return { ...raw, responses: { ...raw.responses, [dc]: { ...response, output } } };
      },
    ],
  ])('has no status, and the cluster counts as busy, if the former DC %s', (_, change) => {
    const { dc, follower } = getRoles('vip-started');
    const state = parseObservation(asFollower(change(recordedRaw('vip-started'), dc), follower));
    expect(state.machines[follower]).toMatchObject({ pacemaker: null, cib: null });
    expect(getBusyReason(state)).toContain('is not responding yet');
    // The next poll queries every node.
    expect(findAgreedDc(state)).toBeNull();
  });

  it("does not inherit the DC's status if its controller is in another state", () => {
    const { dc, follower } = getRoles('vip-started');
    const state = parseObservation(asFollower(recordedRaw('vip-started'), follower, 'S_PENDING'));
    expect(state.machines[follower]).toMatchObject({ pacemaker: null });
    expect(state.machines[dc]).toMatchObject({ pacemaker: { dc } });
  });
});

describe('the follower flag', () => {
  const captureScripts = async (dc: string | null): Promise<Record<string, string>> => {
    const original: Record<string, string> = {};
    const shell: Shell = {
      async runAsRoot(machine, script) {
        original[machine] = script;
        return { reached: false, exitCode: null, stdout: '', stderr: '', durationMs: 1 };
      },
    };
    await collect(shell, machines, { dc });
    return original;
  };
  const hasFollowerFlag = (script = ''): boolean => /^collect_state .* 'follower' /m.test(script);

  it('is set for every machine except the DC', async () => {
    const original = await captureScripts('node2');
    expect([hasFollowerFlag(original.node1), hasFollowerFlag(original.node2)]).toEqual([
      true,
      false,
    ]);
  });

  it('is not set while the DC is unknown', async () => {
    expect(Object.values(await captureScripts(null)).some(hasFollowerFlag)).toBe(false);
  });
});
