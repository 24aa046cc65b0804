import { expect, it, onTestFinished, vi } from 'vitest';
import { makeComputerInMemory } from '../../libvirt-in-memory.ts';

vi.mock('node:timers/promises', () => ({ setTimeout: async () => {} }));

/** A provider whose libvirt refuses to switch node1, and lists it in these states, one after the other. */
async function refusing(...states: string[]) {
  const computer = await makeComputerInMemory();
  onTestFinished(() => computer.remove());
  computer.domains.set('halab_node1', 'running');
  const refused: string[] = [];
  const provider = computer.reach.providerOf(computer.lab, async (command) => {
    const answer = await computer.run(command);
    if (command.includes('list')) return { ...answer, stdout: ` 1 halab_node1 ${states.shift()}` };
    if (command.includes('dumpxml')) return answer;
    refused.push(command.at(-2) ?? '');
    return { ...answer, exitCode: 1 };
  });
  return { provider, refused };
}

it('a machine that somebody else starts in the same moment is started', async () => {
  const { provider, refused } = await refusing('shut off', 'paused', 'running');
  await provider.start('node1');
  expect(refused).toEqual(['start', 'resume']);
});

it('a machine that is fenced in the same moment is off', async () => {
  const { provider, refused } = await refusing('running', 'shut off');
  await provider.powerOff('node1');
  expect(refused).toEqual(['destroy']);
});

it('a machine that is fenced while it is being started is started', async () => {
  const { provider, refused } = await refusing('shut off', 'shut off', 'running');
  await provider.start('node1');
  expect(refused).toEqual(['start', 'start']);
});

it('a machine that stays as it was could not be started', async () => {
  const { provider } = await refusing('shut off', 'shut off', 'shut off');
  await expect(provider.start('node1')).rejects.toThrow('node1 could not be started.');
});
