import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import type { FixPlan } from '../../../src/lab/host/fix.ts';
import { type InstallOptions, installSoftware } from '../../../src/lab/host/install.ts';
import type { WorkEvent } from '../../../src/util/events.ts';
import { tryReadText } from '../../../src/util/read-file.ts';
import { writeFakeExecutable } from '../../support/fake-executable.ts';

let dir = '';

/** Replaces a program with a script that logs its arguments before it runs `body`. */
const fake = (name: string, body = ''): void =>
  writeFakeExecutable(dir, name, `echo "${name} $*" >> ${dir}/calls\n${body}`);

/** Whether apt updates its lists depends on the host, so that call is left out. */
const readCalls = (): string[] =>
  (tryReadText(join(dir, 'calls')) ?? '')
    .split('\n')
    .filter((call) => call !== '' && !call.includes('apt-get update'));

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'halab-install-'));
  vi.stubEnv('PATH', `${dir}:${process.env.PATH}`);
  vi.stubEnv('HALAB_HOME', join(dir, 'my data'));
  for (const name of Object.keys(process.env))
    if (/_proxy$/i.test(name)) vi.stubEnv(name, undefined);
  for (const name of ['apt-get', 'dnf', 'pacman', 'zypper', 'brew', 'sudo', 'bsdtar', 'ln'])
    fake(name);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(dir, { recursive: true });
});

const install = (plan: Partial<FixPlan>, options: Partial<InstallOptions> = {}) =>
  installSoftware(
    {
      installer: 'apt',
      packages: ['a', 'b'],
      vagrant: null,
      isOptional: false,
      unresolved: [],
      ...plan,
    },
    {
      labName: 'default',
      isRoot: true,
      hasTerminal: false,
      emit: () => {},
      signal: new AbortController().signal,
      ...options,
    },
  );

test.each([
  [
    'apt',
    'apt-get install --yes --no-install-recommends --no-remove a b --quiet -o DPkg::Lock::Timeout=120',
  ],
  ['dnf', 'dnf install --assumeyes --setopt=install_weak_deps=False a b'],
  ['pacman', 'pacman --sync --needed --noconfirm a b'],
  ['zypper', 'zypper --non-interactive install --no-recommends a b'],
] as const)('installs only the named packages with %s', async (installer, command) => {
  await install({ installer });
  expect(readCalls()).toEqual([command]);
});

test('runs Homebrew without sudo, and reports its failure', async () => {
  await install({ installer: 'brew' }, { isRoot: false });
  expect(readCalls()).toEqual(['brew install a b']);
  fake('brew', 'exit 1');
  await expect(install({ installer: 'brew' })).rejects.toMatchObject({ next: 'brew install a b' });
});

test('quotes the output of a package manager that fails', async () => {
  fake('apt-get', 'echo "E: Unable to locate package a" >&2; exit 100');
  await expect(install({})).rejects.toMatchObject({
    reason: expect.stringMatching(/code 100:\nE: Unable to locate package a$/),
  });
});

test('stops the package manager when the signal aborts', async () => {
  fake('apt-get', '[ "$1" = update ] || { echo "Unpacking a"; exec sleep 600; }');
  const controller = new AbortController();
  const emit = ({ type }: WorkEvent): void => {
    if (type === 'step-progress') controller.abort();
  };
  await expect(install({}, { emit, signal: controller.signal })).rejects.toMatchObject({
    exitCode: 130,
  });
});

describe('an ordinary user', () => {
  test('keeps the proxy under sudo, without its password in any argument', async () => {
    vi.stubEnv('HTTP_PROXY', 'http://ada:secret@proxy.example');
    fake('sudo', `printf %s "$http_proxy" > ${dir}/proxy`);
    await install({ installer: 'dnf' }, { isRoot: false });
    expect(readCalls().at(-1)).toMatch(/^sudo -n --preserve-env=http_proxy env /);
    expect(readCalls().join()).not.toContain('secret');
    expect(tryReadText(join(dir, 'proxy'))).toBe(process.env.HTTP_PROXY);
  });

  test('is asked for the password before the installation', async () => {
    fake('sudo', '[ "$2" != true ]');
    await install({ installer: 'dnf' }, { isRoot: false, hasTerminal: true });
    expect(readCalls()).toEqual([
      'sudo -n true',
      'sudo -v',
      expect.stringMatching(/^sudo -n env .* dnf install/),
    ]);
  });

  test.each([
    ['sudo is not available', 127, true],
    ['without a terminal', 1, false],
    ['sudo denied access', 1, true],
  ])('gets the command to run: %s', async (message, exitCode, hasTerminal) => {
    fake('sudo', `exit ${exitCode}`);
    await expect(install({}, { isRoot: false, hasTerminal })).rejects.toMatchObject({
      message: expect.stringContaining(message),
      next: expect.stringContaining('Run as root: apt-get install'),
    });
    expect(readCalls().join()).not.toContain('apt-get');
  });
});

describe("HashiCorp's Vagrant", () => {
  /** Serves one of `bodies` per request. Only "genuine" has the release's checksum. */
  async function serveRelease(...bodies: string[]) {
    const server = createServer((_, response) => response.end(bodies.shift()));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/vagrant.deb`;
    return { version: '1', url, sha256: createHash('sha256').update('genuine').digest('hex') };
  }

  test('is rejected if it was altered, and installed by the next run', async () => {
    fake('apt-get', `cp ./vagrant.deb ${dir}/installed`);
    const plan = { packages: [], vagrant: await serveRelease('altered', 'genuine') };
    await expect(install(plan)).rejects.toThrow('was altered');
    expect(readCalls()).toEqual([]);
    await install(plan);
    expect(readFileSync(join(dir, 'installed'), 'utf8')).toBe('genuine');
    expect(existsSync(join(dir, 'my data/doctor/vagrant-1'))).toBe(false);
  });

  test('is unpacked on a host without apt', async () => {
    await install({ installer: 'pacman', vagrant: await serveRelease('genuine') });
    expect(readCalls().slice(1)).toEqual([
      'bsdtar -xf ./vagrant.deb data.tar.gz',
      'bsdtar -xf data.tar.gz --no-same-owner -C / opt/vagrant',
      'ln -sf /opt/vagrant/bin/vagrant /usr/local/bin/vagrant',
    ]);
  });
});
