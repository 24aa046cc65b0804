import { expect, it, vi } from 'vitest';
import {
  type CheckSpec,
  evaluateCheck,
  getCheckKind,
  getFollowUpCommands,
  getRequiredCommands,
  kindNames,
} from '../../src/checks/index.ts';
import { formatVerdict } from '../../src/checks/verdict.ts';
import type { RawObservation, RawResponse } from '../../src/cluster/collect.ts';
import { parseSections } from '../../src/cluster/collector-script.ts';
import { parseObservation } from '../../src/cluster/parse-observation.ts';
import type { ClusterState } from '../../src/cluster/state.ts';
import { createCourseStubLab } from '../../src/course/load/course-topology.ts';
import { listLessonChecks } from '../../src/course/model/units.ts';
import type { Machine } from '../../src/lab/state/machine.ts';
import { loadBuiltInCourse } from '../fixtures/built-in-course.ts';
import {
  CHECK_STATE_COURSES,
  getCheckFixtures,
  readCheckStates,
} from '../fixtures/check-states.ts';
import { courseChecks } from '../fixtures/course.ts';
import { FAILOVER_FIXTURES } from '../fixtures/failover-states.ts';
import {
  machines,
  recordedNames,
  recordedRaw,
  recordedState,
  sampleStates,
} from '../fixtures/load.ts';
import { isFullSweep } from '../support/sample.ts';

// Calling these pure functions again for each variant of a state would take most of the time.
const { memoize } = vi.hoisted(() => ({
  memoize: (name: string) => async (importOriginal: () => Promise<unknown>) => {
    const original = (await importOriginal()) as Record<string, (...args: unknown[]) => unknown>;
    const cache = new Map<unknown, unknown>();
    const call = (...args: unknown[]) => {
      const key = args.length === 1 ? args[0] : JSON.stringify(args);
      return cache.get(key) ?? cache.set(key, original[name]?.(...args)).get(key);
    };
    return { ...original, [name]: call };
  },
}));
vi.mock('../../src/cluster/stacks/pacemaker/parse/cib.ts', memoize('parseCib'));
vi.mock('../../src/cluster/stacks/pacemaker/parse/pacemaker.ts', memoize('parseCrmMon'));
vi.mock('../../src/cluster/stacks/pacemaker/parse/xml.ts', memoize('parseXml'));
vi.mock('../../src/cluster/stacks/pacemaker/parse/corosync-conf.ts', memoize('parseCorosyncConf'));
vi.mock('../../src/checks/pattern.ts', memoize('testPattern'));
vi.mock('../../src/checks/script-command.ts', memoize('loadScriptCommand'));

/** The collector prints these sections with shell builtins, which have no time limit of their own. */
const BUILTIN_SECTIONS =
  /^(clock\..*|hostname|hosts|mounts|exports|units\.enabled|corosync\.conf|ha\.cf|haresources|authkeys|heartbeat\.outdated|drbd\.proc)$/;

/** Yields each way in which a response can time out, as `collect` would report it. */
function* listTimeouts(response: RawResponse, token: string): Generator<[string, RawResponse]> {
  if (!response.reached) return;
  yield ['SSH', { reached: false, reason: 'no response within 15 s' }];
  const sections = [...parseSections(response.output, token)];
  const print = (printed: typeof sections): RawResponse => ({
    ...response,
    output: printed
      .map(([name, { text, exitCode }]) => `${text}\n@@halab-${token} ${name} ${exitCode}\n`)
      .join(''),
  });
  yield ['the script', print(sections.slice(0, 2))];
  for (const [index, [name]] of sections.entries())
    if (!BUILTIN_SECTIONS.test(name))
      yield [name, print(sections.with(index, [name, { text: '', exitCode: 137 }]))];
}

/** Returns the recorded state with another response from one machine. */
function replaceResponse(
  raw: RawObservation,
  state: ClusterState,
  machine: string,
  response: RawResponse,
): ClusterState {
  const changed = parseObservation({ ...raw, responses: { [machine]: response } });
  return { ...state, machines: { ...state.machines, ...changed.machines } };
}

/** Returns one check for each distinct result that the checks have in a state, with its commands. */
function pickChecks(checks: readonly CheckSpec[], state: ClusterState, lab: readonly Machine[]) {
  const entries = checks.map((check) => {
    const { status, code, expected } = evaluateCheck(check, state, lab);
    const on = check.command?.on ?? expected.data.on;
    return [`${expected.code} ${on} ${code}`, { check, status }] as const;
  });
  return [...new Map(entries)]
    .filter(([, { status }]) => status !== 'unknown')
    .map(([result, { check, status }]) => {
      const commands = [
        ...getRequiredCommands([check], lab),
        ...getFollowUpCommands([check], state, lab),
      ];
      return { check, status, result, runs: commands.map(({ run }) => run) };
    });
}

const checksByFixtureSet: Record<string, readonly CheckSpec[]> = {
  'pacemaker-3.0.0': courseChecks,
  'heartbeat-3.0.6': loadBuiltInCourse('heartbeat').lessons.flatMap(listLessonChecks),
  [FAILOVER_FIXTURES]: [{ failover: {} }],
  ...Object.fromEntries(
    CHECK_STATE_COURSES.map((course) => [
      getCheckFixtures(course),
      readCheckStates(course).states.flatMap((state) => state.expect.map(([, check]) => check)),
    ]),
  ),
};

/** All recorded states, with the sampled ones first. */
const states = Object.keys(checksByFixtureSet)
  .flatMap((versions) => {
    const names = recordedNames(versions);
    const sampled = sampleStates(names, versions);
    return names.map((name) => ({ versions, name, isSampled: sampled.includes(name) }));
  })
  .toSorted((a, b) => Number(b.isSampled) - Number(a.isSampled));

// The full sweep takes nearly four minutes on a slow host, and twice as long beside a lab. The
// sample tries each distinct result of a check with each timeout once, in the sampled states. It
// uses the other states only for the kinds of check that the sampled states do not cover.
it('gives the same status or "unknown" whichever machine or section times out', {
  tags: 'slow',
  timeout: 900_000,
}, () => {
  const mistakes = new Map<string, string>();
  const covered = new Set<string>();
  const tried = new Set<string>();
  const isUncovered = (check: CheckSpec, status: string): boolean =>
    !covered.has(`${getCheckKind(check)} ${status}`);
  for (const { versions, name, isSampled } of states) {
    const checks = (checksByFixtureSet[versions] ?? []).filter(
      (check) => isSampled || isUncovered(check, 'passed') || isUncovered(check, 'failed'),
    );
    if (checks.length === 0) continue;
    const raw = recordedRaw(name, versions);
    const complete = recordedState(name, versions);
    const course = CHECK_STATE_COURSES.find((other) => getCheckFixtures(other) === versions);
    const lab = course
      ? createCourseStubLab('test', course).machines
      : machines.filter((machine) => machine.name in raw.responses);
    const recorded = checks.filter(
      ({ command }) => !command || raw.commands?.includes(command.run),
    );
    const picked = pickChecks(recorded, complete, lab).filter(
      ({ check, status, result }) =>
        isFullSweep || isUncovered(check, status) || !tried.has(result),
    );
    for (const { result } of picked) tried.add(result);
    for (const [machine, response] of Object.entries(raw.responses))
      for (const [part, timedOut] of listTimeouts(response, raw.token)) {
        const run = raw.commands?.[Number(/^command\.(\d+)$/.exec(part)?.[1])];
        const affected = picked.filter(({ runs }) => run === undefined || runs.includes(run));
        if (affected.length === 0) continue;
        const state = replaceResponse(raw, complete, machine, timedOut);
        for (const { check, status } of affected) {
          const verdict = evaluateCheck(check, state, lab);
          if (verdict.status === status) continue;
          const kind = getCheckKind(check);
          const { evidence } = formatVerdict(verdict, 'default');
          // A recording may lack the output of another task's command on another machine.
          const isNamed = evidence.includes(machine) || verdict.code === 'command.not-run';
          const isExplained = isNamed && evidence.includes('try again');
          if (verdict.status === 'unknown' && isExplained) covered.add(`${kind} ${status}`);
          else
            mistakes.set(
              `${kind} ${verdict.code}`,
              `${name}, ${part} on ${machine}: ${status} became ${verdict.status}: ${evidence}`,
            );
        }
      }
  }
  expect(Object.fromEntries(mistakes)).toEqual({});
  const required = kindNames.flatMap((kind) => [`${kind} passed`, `${kind} failed`]);
  expect(required.filter((entry) => !covered.has(entry))).toEqual([]);
});
