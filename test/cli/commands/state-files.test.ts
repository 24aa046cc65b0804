import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createLabState, type Lab, labFiles, writeLab } from '../../../src/lab/state/lab.ts';
import { createIsolatedHalab, type IsolatedHalab } from '../isolated-halab.ts';

let halab: IsolatedHalab;
let lab: Lab;
beforeEach(() => {
  halab = createIsolatedHalab();
  lab = writeLab(createLabState('default', { machineCount: 2, complete: true }));
});
afterEach(() => halab.remove());

describe('halab status', () => {
  it('uses the backup of a corrupt lab.json, and says so', async () => {
    writeFileSync(labFiles.state(lab), '{');
    expect(await halab.run('status')).toMatchObject({
      code: 0,
      output: expect.stringContaining('uses the backup'),
    });
  });

  it.each([['progress'], ['checkpoints']] as const)(
    'reports a corrupt %s.json and leaves it unchanged',
    async (name) => {
      writeFileSync(labFiles[name](lab), '{');
      const { code, output } = await halab.run('status');
      expect(code).toBe(0);
      expect(output).toContain('is corrupt, and has no usable backup');
      expect(readFileSync(labFiles[name](lab), 'utf8')).toBe('{');
    },
  );

  it.each([['progress'], ['checkpoints']] as const)(
    'reports a %s.json from a newer halab version and leaves it unchanged',
    async (name) => {
      writeFileSync(labFiles[name](lab), '{"format":2}');
      const { code, output } = await halab.run('status');
      expect(code).toBe(2);
      expect(output).toContain('A newer halab version wrote the file');
      expect(readFileSync(labFiles[name](lab), 'utf8')).toBe('{"format":2}');
    },
  );
});

describe('a lab file that is a named pipe', () => {
  it.each([
    ['progress', 'Cannot read the file that stores your progress.'],
    ['checkpoints', "Cannot read the file that stores the lab's checkpoint list."],
    ['state', 'Cannot read the file that stores the state of lab "default".'],
  ] as const)('is reported without blocking: %s', async (name, message) => {
    rmSync(labFiles[name](lab), { force: true });
    execFileSync('mkfifo', [labFiles[name](lab)]);
    const { code, output } = await halab.run('status');
    expect(code).toBe(3);
    expect(output).toContain(message);
    expect(output).toContain('the path is a pipe; expected a regular file');
  });

  it.each(['log/commands.log', 'log/events.jsonl', 'vagrant.pid'])(
    'does not block if it is a log or pid file: %s',
    async (name) => {
      const file = join(lab.dir, name);
      mkdirSync(dirname(file), { recursive: true });
      execFileSync('mkfifo', [file]);
      writeFileSync(labFiles.sshConfig(lab), '');
      const { code, output } = await halab.run('down');
      expect(output).not.toMatch(/bug in halab/);
      if (name.startsWith('log')) {
        expect(code).toBe(3);
        expect(output).toContain(`halab cannot use ${file}.`);
      }
    },
  );

  it('is handled like a directory or a file with invalid UTF-8', async () => {
    mkdirSync(labFiles.progress(lab));
    expect((await halab.run('lessons')).output).toContain('the path is a directory');
    rmSync(labFiles.progress(lab), { recursive: true });
    writeFileSync(labFiles.progress(lab), Buffer.from('{"format":1,"chosen":"\xfc"}', 'latin1'));
    const { code, output } = await halab.run('lessons');
    expect(code).toBe(0);
    expect(output).toContain('is corrupt, and has no usable backup');
  });
});
