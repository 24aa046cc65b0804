import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { NoOperationTraceWriter, parseWorkflow } from '@actions/workflow-parser';
import { parseAction } from '@actions/workflow-parser/actions/action-parser';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { definitionsFor } from '../../src/cli/commands/define/index.ts';
import { commandTree } from '../../src/cli/commands/program.ts';
import { wantedBox } from '../../src/lab/box.ts';
import { packageRoot } from '../../src/util/paths.ts';
import { putProgram } from '../support/fake-executable.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'halab-ci-'));
  for (const name of ['node', 'npm'])
    putProgram(folder, name, `printf '%s\\n' "$@" > ${join(folder, 'words')}`);
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Runs a step's script as it stands, as GitHub does, but for node and npm. @returns the words that these were called with. */
function run(script: string, env: Record<string, string> = {}): string[] {
  const file = join(folder, 'words');
  execFileSync('bash', ['--noprofile', '--norc', '-eo', 'pipefail', '-c', script], {
    cwd: folder,
    env: {
      PATH: `${folder}${delimiter}${process.env.PATH}`,
      GITHUB_ACTION_PATH: packageRoot,
      GITHUB_OUTPUT: join(folder, 'output'),
      ...env,
    },
  });
  return existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];
}

/** What halab makes of such words: the command's arguments, then its options. */
async function understood(words: readonly string[]): Promise<readonly unknown[]> {
  let seen: readonly unknown[] = [];
  const program = commandTree('0', await definitionsFor(words), async (_, __, own) => {
    seen = own;
  });
  await program.parseAsync(['node', 'halab', ...words]);
  return seen;
}

const textOf = (file: string) => readFileSync(join(packageRoot, file), 'utf8');
const read = (file: string) => parse(textOf(file));
const toFile = { format: 'junit', file: 'halab.xml' };

/** What GitHub's own parser finds wrong in an action or a workflow. */
function mistakes(parser: typeof parseAction | typeof parseWorkflow, content: string): string[] {
  const { context } = parser({ name: 'file.yml', content }, new NoOperationTraceWriter());
  return context.errors.getErrors().map(({ message }) => message);
}

it("GitHub's own parser finds no mistake in the action and in the example, but those that are put there", () => {
  const [action, workflow] = [textOf('action.yml'), textOf('docs/ci/github.yml')];
  expect(mistakes(parseAction, action)).toEqual([]);
  expect(mistakes(parseWorkflow, workflow)).toEqual([]);
  expect(mistakes(parseAction, action.replace('shell: bash', 'shel: bash'))).not.toEqual([]);
  expect(mistakes(parseWorkflow, workflow.replace('matrix:', 'matrixes:'))).not.toEqual([]);
});

describe("GitHub's action", () => {
  const { inputs, runs } = read('action.yml');
  const [install, box, , play] = runs.steps;
  /** What a step's environment is when a workflow gives these inputs, and leaves the others as they are. */
  const given = (own: Record<string, string> = {}): Record<string, string> =>
    Object.fromEntries(
      Object.entries<string>(play.env).map(([name, expression]) => {
        const input = /^\$\{\{ inputs\.(\w+) \}\}$/.exec(expression)?.[1] ?? '';
        return [name, own[input] ?? inputs[input].default];
      }),
    );

  it('installs what is missing, and knows the box by the same hash as halab', async () => {
    const [script = '', ...words] = run(install.run);
    expect(existsSync(script)).toBe(true);
    expect(await understood(words)).toMatchObject([{ fix: true }]);
    run(box.run);
    expect(readFileSync(join(folder, 'output'), 'utf8')).toBe(`hash=${wantedBox().hash}\n`);
  });

  it('plays all that there is, unless it is told which lessons', async () => {
    const usual = await understood(run(play.run, given()).slice(1));
    expect(usual).toMatchObject([
      [],
      { flavour: 'pcs', shard: { index: 1, count: 1 }, reporter: [{ format: 'tap' }, toFile] },
    ]);
    const own = { lessons: 'virtual-ip\n*', flavour: 'crmsh', shard: '2/4', reporter: 'json' };
    expect(await understood(run(play.run, given(own)).slice(1))).toMatchObject([
      ['virtual-ip', '*'],
      { flavour: 'crmsh', shard: { index: 2, count: 4 }, reporter: [{ format: 'json' }] },
    ]);
  });

  it('plays the usual course, unless it is told another', async () => {
    const optionsFor = async (own = {}) =>
      (await understood(run(play.run, given(own)).slice(1)))[1];
    expect(await optionsFor()).toMatchObject({ course: 'pacemaker' });
    expect(await optionsFor({ course: './my course' })).toMatchObject({ course: './my course' });
  });

  it('is given by the example what it takes', () => {
    const { steps } = read('docs/ci/github.yml').jobs.smoke;
    const { with: named } = steps.find(({ uses }: { uses: string }) => uses === './');
    expect(Object.keys(inputs)).toEqual(expect.arrayContaining(Object.keys(named)));
  });
});

it("GitLab's example types what halab takes", async () => {
  const [install, play] = read('docs/ci/gitlab.yml').smoke.script;
  expect(await understood(run(install).slice(2))).toMatchObject([{ fix: true }]);
  const [, , , ...words] = run(play, { CI_NODE_INDEX: '3', CI_NODE_TOTAL: '4' });
  expect(await understood(['smoke', ...words])).toMatchObject([
    [],
    { shard: { index: 3, count: 4 }, reporter: [{ format: 'tap' }, toFile] },
  ]);
});
