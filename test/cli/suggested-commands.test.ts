import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { offerCliInstall } from '../../src/app/actions/cli-installation.ts';
import { createLabState, writeLab } from '../../src/lab/state/lab.ts';
import { setStartedByNpm } from '../../src/util/halab-command.ts';
import { writeFakeExecutable } from '../support/fake-executable.ts';
import { createIsolatedHalab, type IsolatedHalab } from './isolated-halab.ts';

// Every command that halab suggests must work when it is pasted into the user's shell.

let halab: IsolatedHalab;
beforeEach(() => {
  halab = createIsolatedHalab();
});
afterEach(() => {
  setStartedByNpm(false);
  halab.remove();
});

const run = async (commandLine: string): Promise<string> =>
  (await halab.run(...commandLine.split(' '))).output;

const createLab = (name: string): void => {
  writeLab(createLabState(name, { machineCount: 2, complete: true }));
};

describe('with --lab classic', () => {
  it('halab doctor suggests --fix if it can install a missing program', async () => {
    for (const name of ['apt', 'apt-get', 'dnf', 'pacman', 'zypper', 'brew', 'sudo'])
      writeFakeExecutable(halab.binDir, name, 'exit 0');
    vi.stubEnv('PATH', halab.binDir);
    expect(await run('--lab classic doctor')).toContain('halab --lab classic doctor --fix');
  });

  it.each([
    ['up', 'halab --lab classic doctor --fix'],
    ['status', 'halab --lab classic up'],
    ['down', 'halab --lab classic up'],
    ['learn', 'halab --lab classic shell node1'],
    ['lessons', 'halab --lab classic learn NUMBER'],
    ['glossary zebra', 'halab --lab classic glossary'],
    ['fault', 'halab --lab classic fault KIND'],
    ['up --sha256 ab', 'halab --lab classic up --box FILE'],
  ])('halab %s suggests "%s" if the lab does not exist', async (commandLine, suggestion) => {
    expect(await run(`--lab classic ${commandLine}`)).toContain(suggestion);
  });

  it.each([
    ['destroy', 'halab --lab classic destroy --yes'],
    ['reset', 'halab --lab classic --yes reset'],
    ['checkpoint restore mine', 'halab --lab classic --yes checkpoint restore mine'],
    ['shell node1', 'halab --lab classic shell node1 -- hostname'],
    ['shell node1 -- true', 'halab --lab classic status'],
    ['report notes', 'halab --lab classic report notes.tar.gz'],
    ['watch', 'halab --lab classic watch --once'],
    ['up --machines 3', 'halab --lab classic destroy'],
  ])('halab %s suggests "%s" if the lab exists', async (commandLine, suggestion) => {
    createLab('classic');
    writeFakeExecutable(halab.binDir, 'ssh', 'exit 255');
    expect(await run(`--lab classic ${commandLine}`)).toContain(suggestion);
  });

  it('leaves the lab out of commands that concern no lab', async () => {
    createLab('classic');
    expect(await run('--lab classic box remove')).toContain('first: halab destroy --all');
  });
});

it('leaves --lab out for the default lab', async () => {
  expect(await run('status')).toContain('To create it: halab up');
});

describe('when started by npm start', () => {
  beforeEach(() => {
    vi.stubEnv('npm_lifecycle_event', 'start');
    vi.stubEnv('npm_package_name', 'halab');
    vi.stubEnv('PATH', halab.binDir);
  });

  it.each([
    ['status', 'To create it: npm start -- up'],
    ['--lab classic status', 'To create it: npm start -- --lab classic up'],
    ['destory', 'npm start -- help all lists the commands'],
    ['box build --froce', 'Next: npm start -- box build --help'],
  ])('halab %s prints "%s"', async (commandLine, suggestion) => {
    expect(await run(commandLine)).toContain(suggestion);
  });

  it('keeps printing npm start after the learner declines to install the command', async () => {
    vi.stubEnv('SHELL', '/bin/bash');
    const offer = offerCliInstall();
    expect(offer).not.toBeNull();
    offer?.decline();
    expect(offerCliInstall()).toBeNull();
    expect(await run('status')).toContain('To create it: npm start -- up');
  });

  it('prints plain halab if that command is on the PATH', async () => {
    writeFakeExecutable(halab.binDir, 'halab', 'exit 0');
    expect(await run('status')).toContain('To create it: halab up');
  });
});
