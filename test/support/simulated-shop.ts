import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, vi } from 'vitest';
import { CLIENT_LOG } from '../../src/app/incidents/client.ts';
import { defaultSessionDeps } from '../../src/app/session/session.ts';
import type { ClusterState } from '../../src/cluster/state.ts';
import { getAddedCoursesDir } from '../../src/course/model/courses.ts';
import type { Emit } from '../../src/util/events.ts';
import { createImageLab, type ImageLab } from '../app/images/in-memory-images.ts';
import { shopDir } from '../fixtures/shop.ts';
import { world } from './shop-mocks.ts';

// Gives each test the course "shop" on an in-memory lab. The simulated cluster derives its state
// from the scripts that the VMs have run, so a restore rolls it back. Sleeping only advances the
// clock.

export let imageLab: ImageLab;
export let memory: ImageLab['memory'];
/** Scripts and check commands fail if they contain one of these texts. */
export const failing: string[] = [];
export const emit: Emit = (event) => imageLab.events.push(event);

export const listScripts = (): string[] => Object.values(memory.executedScripts).flat();
export const isBanned = (): boolean =>
  listScripts().some((script) => script.startsWith('ban ')) && !listScripts().includes('pcs-clear');
const countSwitchovers = (): number => listScripts().filter((run) => run === 'leave-node').length;
const getExitCode = (run: string): number =>
  Number(failing.some((text) => run.includes(text)) || (run === 'test-placement' && isBanned()));

function simulateCluster(state: ClusterState, commands: readonly string[]): ClusterState {
  const nodes = countSwitchovers() % 2 === 0 ? ['node1', 'node2'] : ['node2', 'node1'];
  const activeNodes = nodes.filter((node) => memory.power[node] === 'running').slice(0, 1);
  const commandOutputs = Object.fromEntries(
    commands.map((run) => [run, { output: 'lost 0', exitCode: getExitCode(run) }]),
  );
  const machines = Object.values(state.machines).map((machine) => {
    if (!machine.reachable) return [machine.name, machine];
    const pacemaker = machine.pacemaker && {
      ...machine.pacemaker,
      resources: machine.pacemaker.resources.map((running) => ({ ...running, nodes: activeNodes })),
    };
    return [machine.name, { ...machine, commandOutputs, pacemaker }];
  });
  return { ...state, machines: Object.fromEntries(machines) };
}

function getOutput(script: string): string {
  if (script !== `cat ${CLIENT_LOG}`) return script.includes('lost') ? 'lost 0' : '';
  // The client fails only during the switchovers of the grading.
  return countSwitchovers() > 1 ? '2100-01-01T00:00:00Z failed 1 9 new\n' : '';
}

beforeEach(() => {
  imageLab = createImageLab({ machineCount: 3, purpose: 'incidents' });
  ({ memory } = imageLab);
  failing.length = 0;
  cpSync(shopDir, join(getAddedCoursesDir(), 'shop'), { recursive: true });
  Object.assign(world, { sleptMs: 0, context: imageLab.context, simulate: simulateCluster });
  memory.fixture = () => 'vip-started';
  memory.respond = (_, script) => ({
    ...{ reached: true, stderr: '', durationMs: 1 },
    exitCode: getExitCode(script),
    stdout: getOutput(script),
  });
  vi.spyOn(performance, 'now').mockImplementation(() => world.sleptMs);
  const { createShell, createEngine, createConnections } = imageLab.context.sessionDeps;
  vi.spyOn(defaultSessionDeps, 'createShell').mockImplementation(createShell);
  vi.spyOn(defaultSessionDeps, 'createEngine').mockImplementation(createEngine);
  vi.spyOn(defaultSessionDeps, 'createConnections').mockImplementation(createConnections);
});
afterEach(() => {
  vi.restoreAllMocks();
  memory.remove();
});
