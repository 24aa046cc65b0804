import { describe, expect, it, vi } from 'vitest';
import type { Session } from '../../../src/app/session/session.ts';
import { protocolOf, type Typed, typeCommands, typeHint } from '../../../src/app/session/typing.ts';
import type { Task } from '../../../src/course/lesson.ts';
import { commandsIn } from '../../../src/course/printed.ts';
import { recordedState } from '../../fixtures/load.ts';

/** What was run, by machine, and a lab whose machines print these, one after the other. */
function labThatPrints(...outputs: string[]) {
  const run: string[] = [];
  const session = {
    lab: {
      machines: [
        { name: 'node1', role: 'node' },
        { name: 'node2', role: 'node' },
        { name: 'storage', role: 'storage' },
      ],
    },
    shell: {
      runAsRoot: async (machine: string, script: string) => {
        run.push(`${machine}: ${script}`);
        const stdout = outputs.length > 1 ? outputs.shift() : outputs[0];
        return { reached: true, exitCode: 0, stdout, stderr: '', milliseconds: 1 };
      },
    },
    observe: async () => ({ observedAt: 0, machines: {} }),
  } as unknown as Session;
  return { session, run };
}

const block = (sentence: string, ...lines: string[]): string =>
  [sentence, '', '```', ...lines, '```'].join('\n');

describe('typing commands', () => {
  it('goes to the machines that are meant, as the user vagrant, each command with its own input', async () => {
    const { session, run } = labThatPrints('');
    const text = `${block('On every machine:', '$ date')}\n${block('Then:', "node1$ echo 'a'")}`;
    await typeCommands(session, commandsIn(text));
    expect(run.map((one) => one.split(':')[0])).toEqual(['node1', 'node2', 'storage', 'node1']);
    expect(run.at(-1)).toContain(
      `printf %s '' | timeout 280 runuser --login vagrant --command 'echo '\\''a'\\'''`,
    );
  });

  it('looks again until it sees what the text shows', async () => {
    const { session, run } = labThatPrints('activating', 'active');
    const seen: Typed[] = [];
    const text = block('Wait:', 'node1$ systemctl is-active corosync', 'active');
    await typeCommands(session, commandsIn(text), (typed) => void seen.push(typed));
    expect(run).toHaveLength(2);
    expect(seen.map(({ missing }) => missing)).toEqual([null]);
  });

  it('tells what it saw last when that never comes', async () => {
    const { session } = labThatPrints('activating', 'failed');
    const seen: Typed[] = [];
    const text = block('Wait:', 'node1$ systemctl is-active corosync', 'active');
    let now = 0;
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => {
      now += 60_000;
      return now;
    });
    await typeCommands(session, commandsIn(text), (typed) => void seen.push(typed));
    clock.mockRestore();
    expect(seen.map(({ result }) => result.stdout)).toEqual(['failed']);
  });

  it('does not do again what changes something, and tells what did not come', async () => {
    const { session, run } = labThatPrints('no');
    const seen: Typed[] = [];
    const text = block('Do:', 'node1$ sudo lp file', 'request id is office-1');
    await typeCommands(session, commandsIn(text), (typed) => void seen.push(typed));
    expect(run).toHaveLength(1);
    expect(seen[0]?.missing).toBe('request id is office-1');
  });

  it('finds the node with the service, and the one without it', async () => {
    const { session, run } = labThatPrints('');
    const text = ['On the node that has the address:', 'On the node without the service:']
      .map((sentence) => block(sentence, '$ date'))
      .join('\n');
    const observe = async () => recordedState('vip-started');
    await typeCommands({ ...session, observe }, commandsIn(text));
    expect(run.map((one) => one.split(':')[0])).toEqual(['node1', 'node2']);
  });

  it('says so when the service is on no node', async () => {
    const { session } = labThatPrints('');
    const text = block('On the node that has the disk:', '$ date');
    await expect(typeCommands(session, commandsIn(text))).rejects.toThrow('it is on none');
  });
});

it('a hint is typed for one tool, and what came can be read', async () => {
  const { session } = labThatPrints('fine');
  const last = `${block('With pcs:', 'node1$ sudo pcs status')}\n${block('or with crmsh:', 'node2$ sudo crm status')}`;
  const typed = await typeHint(session, { hints: ['A nudge.', last] } as unknown as Task, 'crmsh');
  expect(protocolOf(typed)).toBe('node2$ sudo crm status\nfine');
});
