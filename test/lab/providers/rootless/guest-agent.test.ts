import { describe, expect, it } from 'vitest';
import { createAgentShell } from '../../../../src/lab/providers/rootless/guest-agent.ts';
import { createStubLab } from '../../../../src/lab/state/lab.ts';
import type { Runner } from '../../../../src/util/run.ts';

/** Creates a runner on which virsh succeeds with the given output. */
const createRunner =
  (stdout: string): Runner =>
  async (command) => ({
    command,
    exitCode: 0,
    stdout,
    stderr: '',
    timedOut: false,
    durationMs: 1,
  });

describe('the guest agent shell', () => {
  it('calls virsh with the options of virsh(1)', async () => {
    const commands: (readonly string[])[] = [];
    const run: Runner = (command) => {
      commands.push(command);
      return createRunner('')(command);
    };
    await createAgentShell(createStubLab('one'), run).runAsRoot('node1', 'true');
    expect(commands[0]?.slice(-5, -1)).toEqual([
      'qemu-agent-command',
      '--timeout',
      '5',
      'halab_node1',
    ]);
  });

  it.each(['', '{"return":', '{"return":{}}', '{"error":{"class":"GenericError"}}', 'null'])(
    'treats the response "%s" as unreachable',
    async (response) => {
      const shell = createAgentShell(createStubLab('one'), createRunner(response));
      expect(await shell.runAsRoot('node1', 'true')).toMatchObject({
        reached: false,
        stderr: 'The guest agent of node1 sent an invalid response.',
      });
    },
  );
});
