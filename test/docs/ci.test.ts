import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { NoOperationTraceWriter, parseWorkflow } from '@actions/workflow-parser';
import { parseAction } from '@actions/workflow-parser/actions/action-parser';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { buildProgram } from '../../src/cli/program.ts';
import { getCurrentBox } from '../../src/lab/box/box.ts';
import { packageRoot } from '../../src/util/paths.ts';
import { writeFakeExecutable } from '../support/fake-executable.ts';

let dir = '';
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'halab-ci-'));
  for (const name of ['node', 'npm'])
    writeFakeExecutable(dir, name, `printf '%s\\n' "$@" > ${join(dir, 'args')}`);
});
afterEach(() => rmSync(dir, { recursive: true }));

/**
 * Runs a step's script as GitHub does, with fakes for node and npm. Returns the fakes' arguments.
 */
function runScript(script: string, env: Record<string, string> = {}): string[] {
  const file = join(dir, 'args');
  execFileSync('bash', ['--noprofile', '--norc', '-eo', 'pipefail', '-c', script], {
    cwd: dir,
    env: {
      PATH: `${dir}${delimiter}${process.env.PATH}`,
      GITHUB_ACTION_PATH: packageRoot,
      GITHUB_OUTPUT: join(dir, 'output'),
      ...env,
    },
  });
  return existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];
}

/** Parses a halab command line, and returns the command's arguments followed by its options. */
async function parseCommand(args: readonly string[]): Promise<readonly unknown[]> {
  let parsed: readonly unknown[] = [];
  const program = buildProgram('0', async (_, __, overrides) => {
    parsed = overrides;
  });
  await program.parseAsync(['node', 'halab', ...args]);
  return parsed;
}

const readText = (file: string) => readFileSync(join(packageRoot, file), 'utf8');
const readYaml = (file: string) => parse(readText(file));
const junitReport = { format: 'junit', file: 'halab.xml' };

/** Returns the errors that GitHub's parser finds in an action or a workflow. */
function findErrors(parser: typeof parseAction | typeof parseWorkflow, content: string): string[] {
  const { context } = parser({ name: 'file.yml', content }, new NoOperationTraceWriter());
  return context.errors.getErrors().map(({ message }) => message);
}

it("GitHub's parser accepts the action and the example, and rejects broken copies", () => {
  const [action, workflow] = [readText('action.yml'), readText('docs/ci/github.yml')];
  expect(findErrors(parseAction, action)).toEqual([]);
  expect(findErrors(parseWorkflow, workflow)).toEqual([]);
  expect(findErrors(parseAction, action.replace('shell: bash', 'shel: bash'))).not.toEqual([]);
  expect(findErrors(parseWorkflow, workflow.replace('matrix:', 'matrixes:'))).not.toEqual([]);
});

it.each(['ci', 'release', 'verify'])("halab's own workflow %s is valid", (name) => {
  expect(findErrors(parseWorkflow, readText(`.github/workflows/${name}.yml`))).toEqual([]);
});

it("halab's own workflow runs the self-test", async () => {
  const file = '.github/workflows/ci.yml';
  const { run } = readYaml(file).jobs.lab.steps.find((step: object) => 'run' in step);
  expect(await parseCommand(runScript(run).slice(2))).toMatchObject([{ selfTest: true }]);
});

it.each([
  ...['ci', 'release', 'verify'].map((name) => `.github/workflows/${name}.yml`),
  ...['docs/ci/github.yml', 'docs/ci/gitlab.yml', '.devcontainer/Dockerfile'],
])('%s uses the oldest Node.js that `engines` allows', (file) => {
  const text = readFileSync(join(packageRoot, file), 'utf8');
  const ranges = text.match(/(?<=node-version: |node:)\d+/g)?.map((major) => `>=${major}`);
  expect(new Set(ranges)).toEqual(new Set([readYaml('package.json').engines.node]));
});

it("halab's own workflow runs the full sweeps", () => {
  const { steps } = readYaml('.github/workflows/ci.yml').jobs.sweeps;
  const [, script = ''] = runScript(steps.at(-1).run);
  expect(readYaml('package.json').scripts[script]).toMatch(/TEST_SWEEPS=full exec vitest run$/);
});

describe('the GitHub action', () => {
  const { inputs, runs } = readYaml('action.yml');
  const [, install, box, , scenario, smoke] = runs.steps;
  /** Returns the step's environment for the given inputs, with defaults for the others. */
  const buildEnv = (overrides: Record<string, string> = {}, step = smoke): Record<string, string> =>
    Object.fromEntries(
      Object.entries<string>(step.env).map(([name, expression]) => {
        const input = /^\$\{\{ inputs\.(\w+) \}\}$/.exec(expression)?.[1] ?? '';
        return [name, overrides[input] ?? inputs[input].default];
      }),
    );

  // The step runs build.sh, which needs GNU tools.
  it.runIf(process.platform === 'linux')(
    "installs the requirements and caches halab's box separately for each course",
    async () => {
      const [script = '', ...args] = runScript(install.run);
      expect(existsSync(script)).toBe(true);
      expect(await parseCommand(args)).toMatchObject([{ fix: true }]);
      for (const COURSE of ['pacemaker', 'production']) runScript(box.run, { COURSE });
      const keys = new Set(readFileSync(join(dir, 'output'), 'utf8').trim().split('\n'));
      const key = expect.stringMatching(`^hash=${getCurrentBox().hash}-[0-9a-f]{12}$`);
      expect([...keys]).toEqual([key, key]);
    },
  );

  it.each([
    ['', { trial: ['*'] }],
    ['quick', { quick: true }],
    ['control,pause-*', { trial: ['control', 'pause-*'] }],
  ])('runs a scenario with the trials "%s"', async (trials, options) => {
    const env = buildEnv({ scenario: 'my web.yaml', trials }, scenario);
    expect(await parseCommand(runScript(scenario.run, env).slice(1))).toMatchObject([
      'my web.yaml',
      { ...options, keep: false },
    ]);
  });

  it('runs all lessons unless some are named', async () => {
    const defaults = await parseCommand(runScript(smoke.run, buildEnv()).slice(1));
    expect(defaults).toMatchObject([
      [],
      { flavour: 'pcs', shard: { index: 1, count: 1 }, reporter: [{ format: 'tap' }, junitReport] },
    ]);
    const overrides = {
      lessons: 'virtual-ip\n*',
      flavour: 'crmsh',
      shard: '2/4',
      reporter: 'json',
    };
    expect(await parseCommand(runScript(smoke.run, buildEnv(overrides)).slice(1))).toMatchObject([
      ['virtual-ip', '*'],
      { flavour: 'crmsh', shard: { index: 2, count: 4 }, reporter: [{ format: 'json' }] },
    ]);
  });

  it('runs the default course unless another is named', async () => {
    const parseOptions = async (overrides = {}) =>
      (await parseCommand(runScript(smoke.run, buildEnv(overrides)).slice(1)))[1];
    expect(await parseOptions()).toMatchObject({ course: 'pacemaker' });
    expect(await parseOptions({ course: './my course' })).toMatchObject({ course: './my course' });
  });

  it('declares every input that the example workflow passes', () => {
    const { steps } = readYaml('docs/ci/github.yml').jobs.smoke;
    const { with: passedInputs } = steps.find(({ uses }: { uses: string }) => uses === './');
    expect(Object.keys(inputs)).toEqual(expect.arrayContaining(Object.keys(passedInputs)));
  });
});

it('the GitLab example runs valid halab commands', async () => {
  const [install, smoke] = readYaml('docs/ci/gitlab.yml').smoke.script;
  expect(await parseCommand(runScript(install).slice(2))).toMatchObject([{ fix: true }]);
  const [, , , ...args] = runScript(smoke, { CI_NODE_INDEX: '3', CI_NODE_TOTAL: '4' });
  expect(await parseCommand(['smoke', ...args])).toMatchObject([
    [],
    { shard: { index: 3, count: 4 }, reporter: [{ format: 'tap' }, junitReport] },
  ]);
});
