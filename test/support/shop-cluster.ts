import { CLIENT_LOG } from '../../src/app/incidents/client.ts';
import type { ClusterState } from '../../src/cluster/state.ts';
import type { InMemoryLab } from './in-memory-lab.ts';

/** Put this before a script in the list of failing texts, and the script never finishes. */
export const HANGS = 'hangs:';

/**
 * Makes an in-memory lab behave like the cluster of the course "shop". The state follows from the
 * scripts that the VMs have run, so a restore rolls it back.
 * @param listFailing Scripts and check commands fail if they contain one of these texts.
 */
export function simulateShop(memory: InMemoryLab, listFailing: () => readonly string[]) {
  const listScripts = (): string[] => Object.values(memory.executedScripts).flat();
  const isBanned = (): boolean =>
    listScripts().some((script) => script.startsWith('ban ')) &&
    !listScripts().includes('pcs-clear');
  const countSwitchovers = (): number => listScripts().filter((run) => run === 'leave-node').length;
  const getExitCode = (run: string): number =>
    Number(
      listFailing().some((text) => run.includes(text)) || (run === 'test-placement' && isBanned()),
    );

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
        nodes: machine.pacemaker.nodes.map((node) => ({
          ...node,
          online: memory.power[node.name] === 'running',
        })),
        resources: machine.pacemaker.resources.map((running) => ({
          ...running,
          nodes: activeNodes,
        })),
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

  memory.fixture = () => 'vip-started';
  memory.respond = (_, script) => ({
    reached: !listFailing().some((text) => text === `${HANGS}${script.split('\n').at(-1)}`),
    ...{ stderr: '', durationMs: 1 },
    exitCode: getExitCode(script),
    stdout: getOutput(script),
  });
  return { listScripts, isBanned, simulateCluster };
}
