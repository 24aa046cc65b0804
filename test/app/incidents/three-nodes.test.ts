import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createSession, type Session } from '../../../src/app/course/session.ts';
import { createImageContext } from '../../../src/app/images/context.ts';
import { ensureServiceOn, runFailoverTests } from '../../../src/app/incidents/failover-tests.ts';
import { switchCourse } from '../../../src/app/incidents/prepare.ts';
import { getRequiredCommands } from '../../../src/checks/index.ts';
import { readCourseTopology } from '../../../src/course/load/course-topology.ts';
import { getCourseDir } from '../../../src/course/model/courses.ts';
import type { Incident } from '../../../src/course/model/incident.ts';
import { removeMachines } from '../../../src/lab/lifecycle/tear-down.ts';
import { defaultTopology } from '../../../src/lab/state/topology.ts';
import { editState, getMachine } from '../../checks/state-builder.ts';
import { loadShopIncidents } from '../../fixtures/shop.ts';
import { createInMemoryLab, type InMemoryLab } from '../../support/in-memory-lab.ts';

let memory: InMemoryLab;
let session: Session;
/** The nodes that can run the service, in the order in which the simulated cluster prefers them. */
let preferred: string[];
let holder: string | null;
let timeMs = 0;
const standby = new Set<string>();

/** The service stays on its node until that node is off or in standby. */
function placeService(): string | null {
  const eligible = preferred.filter(
    (name) => memory.power[name] === 'running' && !standby.has(name),
  );
  holder = eligible.find((name) => name === holder) ?? eligible[0] ?? null;
  return holder;
}

vi.mock('../../../src/lab/lifecycle/tear-down.ts');
vi.mock('../../../src/trial/active-node.ts', () => ({
  findServiceNode: () => placeService(),
}));
vi.mock('node:timers/promises', () => ({
  async setTimeout(milliseconds: number) {
    timeMs += 10 * milliseconds;
  },
}));

const emit = (): void => {};
const ban = loadShopIncidents(1)[0] as Incident;
const cluster = { ...ban.cluster, switchover: { leave: 'LEAVE', rejoin: 'REJOIN' } };
const incident = { ...ban, cluster, crash: ['node1'] };

beforeEach(async () => {
  const course = 'production';
  memory = createInMemoryLab({
    course,
    topology: readCourseTopology(getCourseDir(course)),
    machineCount: 4,
  });
  const { respond } = memory;
  memory.respond = (machine, script) => {
    if (script.includes('LEAVE')) standby.add(machine);
    if (script.includes('REJOIN')) standby.delete(machine);
    return respond(machine, script);
  };
  vi.spyOn(performance, 'now').mockImplementation(() => timeMs);
  session = {
    ...(await createSession(memory.lab, emit, memory.deps)),
    // `placeService` replaces the cluster, and every command of a check succeeds.
    observe: async ({ checks = [] } = {}) =>
      editState('bare', (draft) => {
        for (const { run, on } of getRequiredCommands(checks, memory.lab.machines))
          for (const name of on)
            getMachine(draft, name).commandOutputs[run] = { output: 'lost 0', exitCode: 0 };
      }),
  };
  preferred = ['node1', 'node3', 'node2'];
  holder = 'node1';
  standby.clear();
});
afterEach(() => {
  vi.restoreAllMocks();
  memory.remove();
});

it('moves the service to the node that the cluster would choose last', async () => {
  await ensureServiceOn(session, cluster, 'node2', undefined);
  expect(placeService()).toBe('node2');
  expect(standby.size).toBe(0);
});

it('accepts a takeover by any other node', async () => {
  expect(await runFailoverTests(session, incident, { emit })).toEqual({ status: 'passed' });
});

it('fails if no other node takes over', async () => {
  preferred = ['node1'];
  expect(await runFailoverTests(session, incident, { emit })).toMatchObject({
    stage: 'crash',
    message: 'After node1 lost power, node2 and node3 did not serve the client.',
  });
});

it('removes the old VMs only for a course with another topology', async () => {
  const context = createImageContext({ emit });
  const lab = await switchCourse(memory.lab, 'heartbeat', context);
  expect(lab.state).toMatchObject({ topology: defaultTopology, machineCount: 3, complete: false });
  await switchCourse(lab, 'pacemaker', context);
  expect(vi.mocked(removeMachines).mock.calls.map(([{ machines }]) => machines)).toEqual([
    memory.lab.machines,
  ]);
});
