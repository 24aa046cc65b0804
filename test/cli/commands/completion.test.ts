import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { type IPty, spawn } from '@lydell/node-pty';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { createLabState, getLabDir, writeLab } from '../../../src/lab/state/lab.ts';
import { formatShellCommand } from '../../../src/util/quote.ts';
import { buildPrograms } from '../../support/build-programs.ts';
import { shareCourseCache } from '../../support/global-setup.ts';
import { until } from '../../support/wait.ts';

/** How to start each shell without user settings, and how to load the completion script. */
const shells = {
  bash: { args: ['--norc', '--noprofile', '-i'], load: 'source <(halab completion bash)' },
  zsh: { args: ['-f', '-i'], load: 'source <(halab completion zsh)' },
  fish: { args: ['--no-config', '-i'], load: 'halab completion fish | source' },
} as const;
type Shell = keyof typeof shells;

const isInstalled = (shell: Shell): boolean => spawnSync(shell, ['-c', 'exit 0']).status === 0;

let buildDir = '';
beforeAll(async () => {
  buildDir = await buildPrograms({ main: 'src/main' });
});
afterAll(() => rmSync(buildDir, { recursive: true }));

let dir = '';
let terminal: IPty | null = null;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'halab-completion-'));
  vi.stubEnv('HALAB_HOME', join(dir, 'home'));
  shareCourseCache(join(dir, 'home'));
  writeLab(createLabState('default', { machineCount: 2 }));
  writeLab(createLabState('three'));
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
  rmSync(dir, { recursive: true, force: true });
});

/**
 * Starts a shell in a pseudo-terminal, with a `halab` that prints its arguments instead of running.
 */
function startShell(shell: Shell): {
  type(line: string): void;
  until(pattern: RegExp): Promise<string>;
} {
  const binDir = join(dir, 'programs');
  mkdirSync(binDir);
  const halab = join(binDir, 'halab');
  writeFileSync(
    halab,
    `#!/bin/bash
case $1 in
  --complete | completion) exec ${formatShellCommand([process.execPath, join(buildDir, 'main.js')])} "$@" ;;
esac
printf 'given'; printf '[%s]' "$@"; echo .
`,
  );
  chmodSync(halab, 0o755);
  const pty = spawn(shell, [...shells[shell].args], {
    cols: 200,
    rows: 40,
    cwd: dir,
    env: {
      PATH: `${binDir}${delimiter}${process.env.PATH}`,
      HOME: dir,
      HALAB_HOME: join(dir, 'home'),
      TERM: 'xterm',
      LANG: 'C.UTF-8',
    },
  });
  terminal = pty;
  let output = '';
  pty.onData((data) => {
    output += data;
    // fish waits for the terminal to answer its Primary Device Attributes query.
    if (data.includes('\u001b[c') || data.includes('\u001b[0c')) pty.write('\u001b[?62c');
  });
  return {
    type: (line) => pty.write(line),
    until: (pattern) =>
      until(() => {
        const text = stripVTControlCharacters(output);
        expect(text).toMatch(pattern);
        output = '';
        return text;
      }),
  };
}

describe.each(Object.keys(shells) as Shell[])('tab completion in %s', (shell) => {
  it('completes commands, arguments, and names with special characters', {
    tags: 'slow',
  }, async (context) => {
    if (!isInstalled(shell)) context.skip(`${shell} is not installed`);
    const specialName = "it's $(touch broken) odd";
    const checkpoints = [{ name: specialName, createdAt: '' }];
    writeFileSync(join(getLabDir('three'), 'checkpoints.json'), JSON.stringify({ checkpoints }));
    writeFileSync(join(dir, 'my-file'), '');
    const { type, until } = startShell(shell);
    type(`${shells[shell].load}; echo re''ady\r`);
    await until(/ready/);
    const cases: readonly [string, string][] = [
      ['halab --lab th\tsh\tst\t', '[--lab][three][shell][storage]'],
      ['halab --lab=th\tshell st\t', '[--lab=three][shell][storage]'],
      ['halab learn first-c\t--verb\t', '[learn][first-cluster][--verbose]'],
      [
        'halab --lab three checkpoint restore it\t',
        `[--lab][three][checkpoint][restore][${specialName}]`,
      ],
      ['halab report my-f\t', '[report][my-file]'],
    ];
    for (const [line, expectedArgs] of cases) {
      type(`${line}\r`);
      expect(await until(/given.*\]\./)).toContain(`given${expectedArgs}.`);
    }
    expect(existsSync(join(dir, 'broken'))).toBe(false);
    writeFileSync(join(getLabDir('default'), 'lab.json'), 'nonsense');
    type('halab shell n\t\r');
    const text = await until(/given.*\]\./);
    expect(text).toContain('given[shell][n].');
    expect(text).not.toMatch(/error|✗|nonsense/i);
  });
});
