import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  canWrite,
  chooseInstallPaths,
  findHalabOnPath,
  formatAlias,
  installLauncher,
  isLauncherInstalled,
  removeLauncher,
  type ShellEnvironment,
} from '../../../src/lab/host/install-cli.ts';
import { formatShellCommand } from '../../../src/util/quote.ts';
import { writeFakeExecutable } from '../../support/fake-executable.ts';

let home: string;
let program: string;
const systemPath = '/usr/bin:/bin';
const createEnvironment = (overrides: Partial<ShellEnvironment> = {}): ShellEnvironment => ({
  path: systemPath,
  home,
  shell: '/bin/bash',
  platform: 'linux',
  canWrite: (dir) => dir.startsWith(home),
  ...overrides,
});
const getCompletionFile = (): string =>
  join(home, '.local', 'share', 'bash-completion', 'completions', 'halab');
/** Runs a command in a new interactive Bash for the test user and returns its output. */
const runInShell = (command: string, { path = systemPath, login = false } = {}): string =>
  execFileSync('/bin/bash', [login ? '-il' : '-i', '-c', command], {
    env: { HOME: home, PATH: path },
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'ignore'],
  });

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), "halab's home "));
  program = join(home, 'main.js');
  writeFileSync(program, 'console.log("halab:", ...process.argv.slice(2));');
});
afterEach(() => rmSync(home, { recursive: true }));

describe('chooseInstallPaths', () => {
  it('prefers a user directory that is on the PATH', () => {
    const bin = join(home, '.local', 'bin');
    expect(chooseInstallPaths(createEnvironment({ path: `${bin}:${systemPath}` }))).toEqual({
      file: join(bin, 'halab'),
      startupFile: null,
      completion: getCompletionFile(),
    });
  });

  it('uses /usr/local/bin only if it is writable', () => {
    expect(
      chooseInstallPaths(createEnvironment({ path: `/usr/local/bin:${systemPath}` }))?.startupFile,
    ).not.toBeNull();
    expect(
      chooseInstallPaths(
        createEnvironment({ path: `/usr/local/bin:${systemPath}`, canWrite: () => true }),
      ),
    ).toEqual({ file: '/usr/local/bin/halab', startupFile: null, completion: getCompletionFile() });
  });

  it("falls back to ~/.local/bin and the shell's startup file", () => {
    const file = join(home, '.local', 'bin', 'halab');
    expect(chooseInstallPaths(createEnvironment())).toEqual({
      file,
      startupFile: join(home, '.bashrc'),
      completion: getCompletionFile(),
    });
    const zsh = chooseInstallPaths(createEnvironment({ shell: '/usr/bin/zsh' }));
    expect(zsh).toMatchObject({ startupFile: join(home, '.zshrc'), completion: null });
    expect(chooseInstallPaths(createEnvironment({ shell: '/usr/bin/fish' }))).toBeNull();
  });

  it("uses the login shell's startup file on macOS", () => {
    const startupFile = () =>
      chooseInstallPaths(createEnvironment({ platform: 'darwin' }))?.startupFile;
    expect(startupFile()).toBe(join(home, '.bash_profile'));
    // Creating .bash_profile would stop Bash from reading this file.
    writeFileSync(join(home, '.profile'), '');
    expect(startupFile()).toBe(join(home, '.profile'));
  });

  it('treats a directory that can be created as writable', () => {
    expect(canWrite(join(home, 'new', 'one'))).toBe(true);
    expect(canWrite(join(program, 'new'))).toBe(false);
  });
});

// These tests need /bin/bash as Linux ships it.
describe.skipIf(process.platform !== 'linux')('the launcher in a new terminal', () => {
  it('is found, passes on its arguments, and can be removed completely', () => {
    const before = 'alias ll="ls -l"';
    writeFileSync(join(home, '.bashrc'), before);
    const paths = chooseInstallPaths(createEnvironment());
    if (paths === null) throw new Error('no install paths');
    expect(isLauncherInstalled(paths, process.execPath, program)).toBe(false);
    installLauncher(paths, process.execPath, program);
    installLauncher(paths, process.execPath, program);
    expect(isLauncherInstalled(paths, process.execPath, program)).toBe(true);
    expect(isLauncherInstalled(paths, process.execPath, `${program}.old`)).toBe(false);
    expect(runInShell("halab shell 'node 1'")).toBe('halab: shell node 1\n');
    expect(readFileSync(join(home, '.bashrc'), 'utf8').match(/PATH=/g)).toHaveLength(1);
    // This is what bash-completion does on the first Tab.
    const completed = `. ${formatShellCommand([getCompletionFile()])}; complete -p halab`;
    expect(runInShell(completed)).toContain('-F _halab halab');
    expect(removeLauncher({ home })).toEqual([
      paths.file,
      getCompletionFile(),
      join(home, '.bashrc'),
    ]);
    expect(existsSync(paths.file)).toBe(false);
    expect(readFileSync(join(home, '.bashrc'), 'utf8').trim()).toBe(before);
    expect(removeLauncher({ home })).toEqual([]);
  });

  it('is found in a login shell, as on macOS', () => {
    const paths = chooseInstallPaths(createEnvironment({ platform: 'darwin' }));
    if (paths === null) throw new Error('no install paths');
    installLauncher(paths, process.execPath, program);
    expect(runInShell('halab status', { login: true })).toBe('halab: status\n');
    expect(removeLauncher({ home })).toContain(join(home, '.bash_profile'));
  });

  it('needs no startup file if its directory is on the PATH', () => {
    const bin = join(home, 'bin');
    const path = `${bin}:${systemPath}`;
    expect(findHalabOnPath(path)).toBeNull();
    const paths = chooseInstallPaths(createEnvironment({ path }));
    if (paths === null) throw new Error('no install paths');
    installLauncher(paths, process.execPath, program);
    expect(findHalabOnPath(path)).toBe(join(bin, 'halab'));
    expect(runInShell('halab status', { path })).toBe('halab: status\n');
    expect(existsSync(join(home, '.bashrc'))).toBe(false);
  });

  it('can be replaced by an alias, even if the path needs quoting', () => {
    expect(runInShell(`${formatAlias(process.execPath, program)}\nhalab status`)).toBe(
      'halab: status\n',
    );
  });

  it('never overwrites or removes an unrelated halab executable', () => {
    const bin = join(home, 'bin');
    mkdirSync(bin);
    writeFakeExecutable(bin, 'halab', 'echo another');
    const paths = { file: join(bin, 'halab'), startupFile: null, completion: null };
    expect(() => installLauncher(paths, process.execPath, program)).toThrow(
      'was not created by halab',
    );
    expect(removeLauncher({ home })).toEqual([]);
    expect(runInShell('halab', { path: `${bin}:${systemPath}` })).toBe('another\n');
  });
});

it('keeps the bytes of a startup file that is not in UTF-8', () => {
  const startupFile = join(home, '.bashrc');
  const content = Buffer.from('alias café=true\n', 'latin1');
  writeFileSync(startupFile, content);
  installLauncher(
    { file: join(home, 'bin', 'halab'), startupFile, completion: null },
    'node',
    program,
  );
  expect(removeLauncher({ home })).toContain(startupFile);
  expect(readFileSync(startupFile)).toEqual(content);
});
