import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import {
  buildSshCommand,
  createSshShell,
  getInteractiveSshOptions,
  writeSshConfig,
} from '../../../src/lab/ssh/ssh.ts';
import { createLabState, labFiles, writeLab } from '../../../src/lab/state/lab.ts';
import { removeRunDir } from '../../../src/util/private-dir.ts';

const ports = { node1: 2201, node2: 2202 };
const originalHome = process.env.HALAB_HOME;
let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'halab-ssh-'));
});
afterEach(() => {
  rmSync(dir, { recursive: true });
  if (originalHome === undefined) delete process.env.HALAB_HOME;
  else process.env.HALAB_HOME = originalHome;
});

it.each(['plain', 'with blanks', "Дом, d'Ada", '100%d %%', 'a "quoted" one', 'back\\slash'])(
  "the real ssh parses the lab's paths under a home directory named %s",
  (name) => {
    process.env.HALAB_HOME = join(dir, name);
    mkdirSync(process.env.HALAB_HOME);
    const lab = writeLab(createLabState('one', { machineCount: 2, ports }));
    try {
      writeSshConfig(lab);
      const output = execFileSync(
        'ssh',
        ['-G', '-F', labFiles.sshConfig(lab), '-l', 'root', 'node2'],
        {
          encoding: 'utf8',
        },
      );
      const settings = Object.fromEntries(
        output
          .split('\n')
          .map((line) => [line.split(' ', 1)[0], line.slice(line.indexOf(' ') + 1)]),
      );
      expect(settings).toMatchObject({
        port: '2202',
        userknownhostsfile: labFiles.knownHosts(lab),
        controlpath: join(lab.runDir, 'ssh-node2-root'),
      });
      // ssh expands the tokens in IdentityFile only when it opens the file.
      expect(settings.identityfile?.replaceAll('%%', '%')).toBe(labFiles.key(lab));
    } finally {
      removeRunDir(lab.runDir);
    }
  },
);

it.each([
  [255, 'root@127.0.0.1: Permission denied (publickey).', true],
  [255, 'Connection refused', undefined],
  [1, 'cat: /etc/shadow: Permission denied', undefined],
])('sets isKeyRejected for exit code %i and "%s" to %s', async (exitCode, stderr, expected) => {
  process.env.HALAB_HOME = dir;
  const shell = createSshShell(writeLab(createLabState('one')), async (command) => ({
    command,
    exitCode,
    stdout: '',
    stderr,
    timedOut: false,
    durationMs: 1,
  }));
  expect((await shell.runAsRoot('node1', 'true')).isKeyRejected).toBe(expected);
});

it('scales the timeouts of the real ssh by the current HALAB_TIMEOUT_SCALE', () => {
  process.env.HALAB_HOME = dir;
  const lab = writeLab(createLabState('one', { machineCount: 2, ports }));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    removeRunDir(lab.runDir);
  });
  vi.stubEnv('HALAB_TIMEOUT_SCALE', '7');
  writeSshConfig(lab);
  const readTimeouts = (options: readonly string[] = []): string[] =>
    execFileSync('ssh', buildSshCommand(lab, 'node1', ['true'], ['-G', ...options]).slice(1), {
      encoding: 'utf8',
    })
      .split('\n')
      .filter((line) => /^(connecttimeout|serveralivecountmax) /.test(line))
      .sort();
  expect(readTimeouts()).toEqual(['connecttimeout 70', 'serveralivecountmax 21']);
  expect(readTimeouts(getInteractiveSshOptions())).toContain('serveralivecountmax 42');
  vi.unstubAllEnvs();
  expect(readTimeouts()).toEqual(['connecttimeout 10', 'serveralivecountmax 3']);
});

it('sends no script to a control socket in an untrusted directory', async () => {
  process.env.HALAB_HOME = dir;
  const lab = { ...writeLab(createLabState('one')), runDir: join(dir, 'link') };
  writeFileSync(labFiles.sshConfig(lab), '');
  symlinkSync(dir, lab.runDir);
  writeFileSync(join(dir, 'ssh-node1-root'), '');
  const run = vi.fn();
  await expect(createSshShell(lab, run).runAsRoot('node1', 'true')).rejects.toThrow(lab.runDir);
  expect(run).not.toHaveBeenCalled();
});
