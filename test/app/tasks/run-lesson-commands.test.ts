import { describe, expect, it, vi } from 'vitest';
import type { Session } from '../../../src/app/course/session.ts';
import {
  type CommandRun,
  formatTranscript,
  runLastHint,
  runLessonCommands,
} from '../../../src/app/tasks/run-lesson-commands.ts';
import type { Task } from '../../../src/course/model/lesson.ts';
import { extractCommands } from '../../../src/course/text/extract-commands.ts';
import { recordedState } from '../../fixtures/load.ts';

/**
 * Creates a session that records scripts. Its commands print `outputs` in turn, repeating the last.
 */
function createSession(...outputs: string[]) {
  const scripts: string[] = [];
  const session = {
    lab: {
      state: { name: 'default' },
      machines: [
        { name: 'node1', role: 'node' },
        { name: 'node2', role: 'node' },
        { name: 'storage', role: 'storage' },
      ],
    },
    shell: {
      runAsRoot: async (machine: string, script: string) => {
        scripts.push(`${machine}: ${script}`);
        const stdout = outputs.length > 1 ? outputs.shift() : outputs[0];
        return { reached: true, exitCode: 0, stdout, stderr: '', durationMs: 1 };
      },
    },
    observe: async () => ({ observedAt: 0, machines: {} }),
  } as unknown as Session;
  return { session, scripts };
}

const block = (markers: string, ...lines: string[]): string =>
  [`\`\`\`text ${markers}`, ...lines, '```'].join('\n');

describe('runLessonCommands', () => {
  it('runs each command on its targets as the user vagrant, with its own input', async () => {
    const { session, scripts } = createSession('');
    const text = `${block('on=all', '$ date')}\n${block('', "node1$ echo 'a'")}`;
    await runLessonCommands(session, extractCommands(text));
    expect(scripts.map((script) => script.split(':')[0])).toEqual([
      'node1',
      'node2',
      'storage',
      'node1',
    ]);
    expect(scripts.at(-1)).toContain(
      `printf %s '' | timeout 280 runuser --login vagrant --command 'echo '\\''a'\\'''`,
    );
  });

  it('retries a status command until its output matches', async () => {
    const { session, scripts } = createSession('activating', 'active');
    const runs: CommandRun[] = [];
    const text = block('', 'node1$ systemctl is-active corosync', 'active');
    await runLessonCommands(session, extractCommands(text), (run) => void runs.push(run));
    expect(scripts).toHaveLength(2);
    expect(runs.map(({ missingOutput }) => missingOutput)).toEqual([null]);
  });

  it('reports the last output if it never matches', async () => {
    const { session } = createSession('activating', 'failed');
    const runs: CommandRun[] = [];
    const text = block('', 'node1$ systemctl is-active corosync', 'active');
    let now = 0;
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => {
      now += 60_000;
      return now;
    });
    await runLessonCommands(session, extractCommands(text), (run) => void runs.push(run));
    clock.mockRestore();
    expect(runs.map(({ result }) => result.stdout)).toEqual(['failed']);
  });

  it('does not retry other commands, and reports the missing output', async () => {
    const { session, scripts } = createSession('no');
    const runs: CommandRun[] = [];
    const text = block('', 'node1$ sudo lp file', 'request id is office-1');
    await runLessonCommands(session, extractCommands(text), (run) => void runs.push(run));
    expect(scripts).toHaveLength(1);
    expect(runs[0]?.missingOutput).toBe('request id is office-1');
  });

  it('resolves the active and the idle node', async () => {
    const { session, scripts } = createSession('');
    const text = ['on=active', 'on=idle'].map((markers) => block(markers, '$ date')).join('\n');
    const observe = async () => recordedState('vip-started');
    await runLessonCommands({ ...session, observe }, extractCommands(text));
    expect(scripts.map((script) => script.split(':')[0])).toEqual(['node1', 'node2']);
  });

  it('fails if the service is not running on any node', async () => {
    const { session } = createSession('');
    const text = block('on=active', '$ date');
    await expect(runLessonCommands(session, extractCommands(text))).rejects.toThrow(
      'no node is running that service',
    );
  });
});

it('runs the last hint for one tool and formats a transcript', async () => {
  const { session } = createSession('fine');
  const last = `<!-- pcs -->\n${block('', 'node1$ sudo pcs status')}\n<!-- crmsh -->\n${block('', 'node2$ sudo crm status')}\n<!-- end -->`;
  const run = await runLastHint(session, { hints: ['A nudge.', last] } as unknown as Task, 'crmsh');
  expect(formatTranscript(run)).toBe('node2$ sudo crm status\nfine');
});
