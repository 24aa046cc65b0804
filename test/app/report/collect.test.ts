import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { collectReport } from '../../../src/app/report/collect.ts';
import { getLabFiles, newRecord, writeLab } from '../../../src/lab/lab.ts';
import type { Shell } from '../../../src/lab/machine.ts';
import { runLocally } from '../../../src/util/local-runner.ts';

let home = '';
const given = process.env.HALAB_HOME;
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'halab-collect-'));
  process.env.HALAB_HOME = home;
});
afterEach(() => {
  vi.unstubAllEnvs();
  if (given === undefined) delete process.env.HALAB_HOME;
  else process.env.HALAB_HOME = given;
  rmSync(home, { recursive: true });
});

const silent: Shell = {
  runAsRoot: async () => ({
    reached: false,
    exitCode: null,
    stdout: '',
    stderr: 'it is off',
    milliseconds: 1,
  }),
};

it('a report is made also when a file of the lab vanishes, or its logs were never there', async () => {
  const lab = writeLab(newRecord('one'));
  // Listed, and gone when it is read.
  symlinkSync('/nowhere', join(getLabFiles.logs(lab), 'gone.log'));
  writeFileSync(join(getLabFiles.logs(lab), 'there.log'), 'said\n');
  const archive = join(home, 'a.tar.gz');
  const tools = { shell: silent, run: runLocally, facts: {} };
  expect(await collectReport(lab, archive, tools)).toEqual(lab.machines.map(({ name }) => name));
  const text = (name: string): string =>
    execFileSync('tar', ['-xzOf', archive, `a/${name}`], { encoding: 'utf8' });
  expect(text('gone.log')).toBe('It could not be read.\n');
  expect(text('there.log')).toBe('said\n');
  rmSync(getLabFiles.logs(lab), { recursive: true });
  expect(await collectReport(lab, archive, tools)).toHaveLength(3);
  expect(text('lab.json')).toContain('"name": "one"');
});

const collectTo = (archive: string) =>
  collectReport(writeLab(newRecord('one')), archive, { shell: silent, run: runLocally, facts: {} });

it.each([
  ['.tar.gz', 'halab-report'],
  ['...tar.gz', 'halab-report'],
  ['-x.tar.gz', '-x'],
])('a report may be called %s, and leaves nothing behind', async (file, folder) => {
  const scratch = mkdtempSync(join(home, 'tmp-'));
  vi.stubEnv('TMPDIR', scratch);
  await collectTo(join(home, file));
  expect(execFileSync('tar', ['-tzf', join(home, file)], { encoding: 'utf8' })).toContain(
    `${folder}/lab.json`,
  );
  expect(readdirSync(scratch)).toEqual([]);
});

it('a TMPDIR that is not there is told, with the way out', async () => {
  vi.stubEnv('TMPDIR', join(home, 'nope'));
  await expect(collectTo(join(home, 'a.tar.gz'))).rejects.toMatchObject({
    exitCode: 3,
    next: expect.stringContaining('TMPDIR='),
  });
});
