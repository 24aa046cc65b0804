import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { type IPty, spawn } from '@lydell/node-pty';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { getLabDir, newRecord, writeLab } from '../../../src/lab/lab.ts';
import { formatShellCommand } from '../../../src/util/quote.ts';
import { buildPrograms } from '../../support/build-programs.ts';
import { shareCourses } from '../../support/global-setup.ts';
import { until } from '../../support/wait.ts';

/** How each shell starts without anybody's settings, and takes the script. */
const shells = {
  bash: { args: ['--norc', '--noprofile', '-i'], load: 'source <(halab completion bash)' },
  zsh: { args: ['-f', '-i'], load: 'source <(halab completion zsh)' },
  fish: { args: ['--no-config', '-i'], load: 'halab completion fish | source' },
} as const;
type Shell = keyof typeof shells;

const isThere = (shell: Shell): boolean => spawnSync(shell, ['-c', 'exit 0']).status === 0;

let built = '';
beforeAll(async () => {
  built = await buildPrograms({ main: 'src/main' });
});
afterAll(() => rmSync(built, { recursive: true }));

let folder = '';
let terminal: IPty | null = null;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'halab-completion-'));
  vi.stubEnv('HALAB_HOME', join(folder, 'home'));
  shareCourses(join(folder, 'home'));
  writeLab(newRecord('default', { machineCount: 2 }));
  writeLab(newRecord('three'));
});
afterEach(async () => {
  const ended = new Promise<void>((resolve) => {
    if (terminal === null) resolve();
    else terminal.onExit(() => resolve());
  });
  terminal?.kill('SIGKILL');
  await ended;
  terminal = null;
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true, force: true });
});

/** A shell in a real terminal, in which `halab` tells what it was given in place of doing it. */
function open(shell: Shell): { type(line: string): void; until(seen: RegExp): Promise<string> } {
  const programs = join(folder, 'programs');
  mkdirSync(programs);
  const halab = join(programs, 'halab');
  writeFileSync(
    halab,
    `#!/bin/bash
case $1 in
  --complete | completion) exec ${formatShellCommand([process.execPath, join(built, 'main.js')])} "$@" ;;
esac
printf 'given'; printf '[%s]' "$@"; echo .
`,
  );
  chmodSync(halab, 0o755);
  const pty = spawn(shell, [...shells[shell].args], {
    cols: 200,
    rows: 40,
    cwd: folder,
    env: {
      PATH: `${programs}${delimiter}${process.env.PATH}`,
      HOME: folder,
      HALAB_HOME: join(folder, 'home'),
      TERM: 'xterm',
      LANG: 'C.UTF-8',
    },
  });
  terminal = pty;
  let said = '';
  pty.onData((data) => {
    said += data;
    // fish waits until the terminal has told what it is (Primary Device Attributes).
    if (data.includes('\u001b[c') || data.includes('\u001b[0c')) pty.write('\u001b[?62c');
  });
  return {
    type: (line) => pty.write(line),
    until: (seen) =>
      until(() => {
        const text = stripVTControlCharacters(said);
        expect(text).toMatch(seen);
        said = '';
        return text;
      }),
  };
}

describe.each(Object.keys(shells) as Shell[])('Tab in %s', (shell) => {
  it('completes commands, what they take, and names with odd characters', async (context) => {
    if (!isThere(shell)) context.skip(`${shell} is not installed`);
    const odd = "it's $(touch broken) odd";
    const checkpoints = [{ name: odd, madeAt: '' }];
    writeFileSync(join(getLabDir('three'), 'checkpoints.json'), JSON.stringify({ checkpoints }));
    writeFileSync(join(folder, 'my-file'), '');
    const { type, until } = open(shell);
    type(`${shells[shell].load}; echo re''ady\r`);
    await until(/ready/);
    const typed: readonly [string, string][] = [
      ['halab --lab th\tsh\tst\t', '[--lab][three][shell][storage]'],
      ['halab --lab=th\tshell st\t', '[--lab=three][shell][storage]'],
      ['halab learn first-c\t--verb\t', '[learn][first-cluster][--verbose]'],
      ['halab --lab three checkpoint restore it\t', `[--lab][three][checkpoint][restore][${odd}]`],
      ['halab report my-f\t', '[report][my-file]'],
    ];
    for (const [line, given] of typed) {
      type(`${line}\r`);
      expect(await until(/given.*\]\./)).toContain(`given${given}.`);
    }
    expect(existsSync(join(folder, 'broken'))).toBe(false);
    writeFileSync(join(getLabDir('default'), 'lab.json'), 'nonsense');
    type('halab shell n\t\r');
    const text = await until(/given.*\]\./);
    expect(text).toContain('given[shell][n].');
    expect(text).not.toMatch(/error|✗|nonsense/i);
  });
});
