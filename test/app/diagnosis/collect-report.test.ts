import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { collectReport } from '../../../src/app/diagnosis/collect-report.ts';
import { createLabState, labFiles, writeLab } from '../../../src/lab/state/lab.ts';
import type { Shell } from '../../../src/lab/state/machine.ts';

let home = '';
const originalHome = process.env.HALAB_HOME;
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'halab-collect-'));
  process.env.HALAB_HOME = home;
});
afterEach(() => {
  vi.unstubAllEnvs();
  if (originalHome === undefined) delete process.env.HALAB_HOME;
  else process.env.HALAB_HOME = originalHome;
  rmSync(home, { recursive: true });
});

const unreachable: Shell = {
  runAsRoot: async () => ({
    reached: false,
    exitCode: null,
    stdout: '',
    stderr: 'it is off',
    durationMs: 1,
  }),
};

it('writes a report even if a log file vanishes or the log directory is missing', async () => {
  const lab = writeLab(createLabState('one'));
  // A dangling link is listed but cannot be read.
  symlinkSync('/nowhere', join(labFiles.logs(lab), 'gone.log'));
  writeFileSync(join(labFiles.logs(lab), 'there.log'), 'said\n');
  const archive = join(home, 'a.tar.gz');
  const deps = { shell: unreachable, facts: {} };
  expect(await collectReport(lab, archive, deps)).toEqual(lab.machines.map(({ name }) => name));
  const text = (name: string): string =>
    execFileSync('tar', ['-xzOf', archive, `a/${name}`], { encoding: 'utf8' });
  expect(text('gone.log')).toBe('This file could not be read.\n');
  expect(text('there.log')).toBe('said\n');
  rmSync(labFiles.logs(lab), { recursive: true });
  expect(await collectReport(lab, archive, deps)).toHaveLength(3);
  expect(text('lab.json')).toContain('"name": "one"');
});

const collectTo = (archive: string) =>
  collectReport(writeLab(createLabState('one')), archive, {
    shell: unreachable,
    facts: {},
  });

it.each([
  ['.tar.gz', 'halab-report'],
  ['...tar.gz', 'halab-report'],
  ['-x.tar.gz', '-x'],
])('accepts the archive name %s and leaves no temporary files', async (file, dir) => {
  const scratch = mkdtempSync(join(home, 'tmp-'));
  vi.stubEnv('TMPDIR', scratch);
  await collectTo(join(home, file));
  expect(execFileSync('tar', ['-tzf', join(home, file)], { encoding: 'utf8' })).toContain(
    `${dir}/lab.json`,
  );
  expect(readdirSync(scratch)).toEqual([]);
});

it('explains how to fix a TMPDIR that does not exist', async () => {
  vi.stubEnv('TMPDIR', join(home, 'nope'));
  await expect(collectTo(join(home, 'a.tar.gz'))).rejects.toMatchObject({
    exitCode: 3,
    next: expect.stringContaining('Set TMPDIR to a directory'),
  });
});

it('suggests another directory if the archive cannot be written', async () => {
  await expect(collectTo(join(home, 'nope', 'a.tar.gz'))).rejects.toMatchObject({
    message: 'The report could not be written.',
    reason: expect.stringContaining('ENOENT'),
  });
});
