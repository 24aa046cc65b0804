// Building blocks of the host scenarios: counted steps, and commands with timeouts.

import { appendFileSync } from 'node:fs';
import type { SelfTestReport } from '../../../src/app/diagnosis/self-test.ts';
import { log } from '../log.ts';
import { describeProcess, type Namespace, runInside, TestFailure } from './namespace.ts';

export const cloneDir = '/root/halab';
export const MINUTE_SECONDS = 60;

/** The root file system that a scenario runs in. */
export interface Sandbox extends Namespace {
  readonly environment: NodeJS.ProcessEnv;
  /** Receives the output of every command. */
  readonly logFile: string;
  /** Saves the base box for the next run, unless it came from the cache. */
  cacheBox(): void;
}

/** The part of a sandbox that is needed to run commands in it. */
export type ShellTarget = Pick<Sandbox, 'pid' | 'environment' | 'logFile'>;

export interface RunOptions {
  /** The expected exit code. The default is 0. */
  readonly code?: number;
  readonly timeoutSeconds?: number;
  /** A pattern that the output must match. */
  readonly matches?: RegExp;
}

export type Shell = ReturnType<typeof createShell>;

/** The titles of the steps that have run so far. */
export const results = { passed: [] as string[], failed: [] as string[] };

/**
 * Runs, times and logs a step. Text that the step returns is added to the log line.
 * @returns Whether the step passed.
 */
export async function runStep(title: string, work: () => unknown) {
  const stepStarted = performance.now();
  const formatElapsed = () => `${((performance.now() - stepStarted) / 1000).toFixed(1)} s`;
  try {
    const detail = await work();
    results.passed.push(title);
    log(`ok   ${title} (${formatElapsed()})${detail ? `: ${detail}` : ''}`);
    return true;
  } catch (error) {
    if (!(error instanceof TestFailure)) throw error;
    results.failed.push(title);
    log(`FAIL ${title} (${formatElapsed()})\n${error.message.replaceAll(/^/gm, '       ')}`);
    return false;
  }
}

export class ScenarioAborted extends Error {}

/** Runs a step that later steps depend on. If it fails, the scenario stops. */
export async function runRequiredStep(title: string, work: () => unknown) {
  if (!(await runStep(title, work))) throw new ScenarioAborted();
}

export const findMatch = (text: string, pattern: RegExp) => pattern.exec(text)?.[0] ?? '';

/**
 * Returns functions that run commands inside the root file system.
 * @param options `wrapper` is a command prefix that switches the user or the network namespace.
 * `command` is how that user starts halab. `timeoutScale` multiplies the timeout of every command.
 */
export function createShell(
  sandbox: ShellTarget,
  { wrapper = [] as string[], command = 'npm start --silent --', timeoutScale = 1 } = {},
) {
  /**
   * Runs a shell command line and returns its output. Every command has a timeout, because these
   * scenarios exist to find hangs.
   * @throws TestFailure, with the end of the output, if the exit code or the output is unexpected.
   */
  async function run(
    line: string,
    { code: expectedCode = 0, timeoutSeconds = 2 * MINUTE_SECONDS, matches }: RunOptions = {},
  ) {
    const stepStarted = performance.now();
    const { code, output } = await runInside(sandbox.pid, [...wrapper, 'bash', '-c', line], {
      ...sandbox,
      timeoutSeconds: timeoutSeconds * timeoutScale,
      dir: cloneDir,
    });
    const seconds = ((performance.now() - stepStarted) / 1000).toFixed(1);
    appendFileSync(sandbox.logFile, `$ ${line}\n${output}\n(exit code ${code}, ${seconds} s)\n\n`);
    const problem =
      code === 124 || code === 137
        ? `did not finish within ${timeoutSeconds * timeoutScale} s`
        : code !== expectedCode
          ? `exited with code ${code} instead of ${expectedCode}`
          : matches !== undefined && !matches.test(output)
            ? `did not print ${matches}`
            : null;
    if (problem === null) return output;
    const end = output.trimEnd().split('\n').slice(-40).join('\n');
    throw new TestFailure(`\`${line}\` ${problem}:\n${end}`);
  }

  const halab = (args: string, options?: RunOptions) => run(`${command} ${args}`, options);
  return {
    run,
    halab,
    /** Runs a halab command with --json and parses its stdout. npm may print warnings on stderr. */
    async readJson(args: string, options?: RunOptions) {
      const line = `{ errors=$(${command} ${args} --json 2>&1 >&3 3>&-); } 3>&1`;
      return JSON.parse(await run(`${line} || { echo "$errors"; false; }`, options));
    },
    /** Returns a step that runs one halab command and does not log its output. */
    halabStep: (args: string, options?: RunOptions) => async () => {
      await halab(args, options);
    },
  };
}

/** Throws TestFailure unless `count` VMs are running and reachable. */
export async function assertRunning({ readJson }: Pick<Shell, 'readJson'>, count = 3) {
  const { machines }: { machines: { power: string; reachable: boolean | null }[] } =
    await readJson('status');
  const running = machines.filter(({ power, reachable }) => power === 'running' && reachable);
  if (running.length !== count)
    throw new TestFailure(`Unexpected status: ${JSON.stringify(machines)}`);
}

/**
 * Works through a lesson as a learner would: a failing check, the solution and a passing check for
 * each task, then the drills.
 */
export async function runLesson({ halab, readJson, halabStep }: Shell, id: string) {
  const lesson = (await readJson('lessons')).find((entry: { id: string }) => entry.id === id);
  await runRequiredStep(
    `learn ${id}`,
    halabStep(`learn ${id}`, { timeoutSeconds: 5 * MINUTE_SECONDS }),
  );
  for (const task of lesson.tasks) {
    await runRequiredStep(`${id}: ${task}: fails, is solved, passes`, async () => {
      await halab(`check ${task} --lesson ${id}`, { code: 1, timeoutSeconds: 5 * MINUTE_SECONDS });
      await halab(`solution ${task} --run --flavour crmsh`, { timeoutSeconds: 5 * MINUTE_SECONDS });
      await halab(`check ${task} --lesson ${id}`, { timeoutSeconds: 8 * MINUTE_SECONDS });
    });
  }
  for (const drill of lesson.drills) {
    await runStep(`${id}: drill ${drill}`, async () =>
      findMatch(
        await halab(`drill ${drill} --lesson ${id}`, { timeoutSeconds: 8 * MINUTE_SECONDS }),
        drill === 'cold-start' ? /Drill passed/ : /Outage: [\d.]+ s/,
      ),
    );
  }
}

/**
 * Runs the first three lessons with their drills, then resets the lab to the start of the third.
 */
export async function runFirstLessons(shell: Shell) {
  await runLesson(shell, 'node-setup');
  await runLesson(shell, 'first-cluster');
  await runLesson(shell, 'virtual-ip');
  await runStep('reset virtual-ip', async () => {
    await shell.halab('reset virtual-ip --yes', { timeoutSeconds: 8 * MINUTE_SECONDS });
    const cluster = await shell.halab('shell node1 -- sudo crm_mon -1');
    if (!/Online: \[ node1 node2 \]/.test(cluster) || !/0 resource instances/.test(cluster))
      throw new TestFailure(`The cluster is not at the start of the lesson:\n${cluster}`);
  });
}

/** Builds halab on the freshly installed system, and checks that doctor reports what is missing. */
export async function buildHalab({ run, halab }: Shell) {
  await runRequiredStep("trust the host's certificates", async () => {
    await run('update-ca-certificates');
  });
  await runRequiredStep('identify the system', async () => {
    const output = await run(
      '. /etc/os-release; echo "$PRETTY_NAME $(cat /etc/debian_version), Node $(node --version), npm $(npm --version), PID 1 is $(cat /proc/1/comm)"',
    );
    return output.trim();
  });
  await runRequiredStep(
    'npm start -- doctor installs, builds and reports what is missing',
    async () => {
      const options = { code: 3, timeoutSeconds: 15 * MINUTE_SECONDS, matches: /apt-get install/ };
      const output = await halab('doctor', options);
      return [...output.matchAll(/^✗ ([^:]+):/gm)].map(([, title]) => title).join(', ');
    },
  );
}

/** Lets halab install the missing packages. */
export async function installRequirements({ run, halabStep }: Shell) {
  await runRequiredStep(
    'doctor --fix --yes',
    halabStep('doctor --fix --yes', {
      matches: /This host can run a lab/,
      timeoutSeconds: 20 * MINUTE_SECONDS,
    }),
  );
  await runStep('apt has not installed libvirt', async () => {
    await run('dpkg --get-selections | grep libvirt', { code: 1 });
  });
  await runStep('versions', async () => {
    const output = await run(
      'echo "$(qemu-system-x86_64 --version | head -n 1), $(vagrant --version)"',
    );
    return output.trim();
  });
}

/** Builds a box unless it exists, and caches the base box for the next run. */
export const buildBox = (sandbox: Sandbox, { halab }: Shell) =>
  runRequiredStep('box build', async () => {
    await halab('box build', { timeoutSeconds: 20 * MINUTE_SECONDS });
    sandbox.cacheBox();
  });

/** Runs the self-test and logs its report. The restores must use the saved memory. */
export const runSelfTest = ({ readJson }: Shell) =>
  runStep('doctor --self-test passes and leaves no image', async () => {
    const images = await readJson('image list');
    const report = await readJson('doctor --self-test', { timeoutSeconds: 30 * MINUTE_SECONDS });
    const { results: tests, accelerator }: SelfTestReport = report.selfTest;
    if (tests.some(({ detail }) => detail !== null)) throw new TestFailure(JSON.stringify(tests));
    if ((await readJson('image list')).length !== images.length)
      throw new TestFailure('The self-test has changed the images.');
    return [accelerator, ...tests.map(({ name, seconds }) => `${name} ${seconds} s`)].join(', ');
  });

/** Creates a network namespace with only a loopback device. Returns the prefix that enters it. */
export async function createIsolatedNetwork({ run }: Shell) {
  await runRequiredStep('create an isolated network namespace', async () => {
    await run('ip netns add isolated && ip -netns isolated link set lo up');
    await run('ip -netns isolated -brief link && ip -netns isolated route', {
      matches: /^lo .*\n$/,
    });
  });
  return ['ip', 'netns', 'exec', 'isolated'];
}

/** Destroys the lab and checks for leftovers. */
export async function destroyLab(sandbox: Sandbox, shell: Shell) {
  await runStep(
    'destroy --all --yes',
    shell.halabStep('destroy --all --yes', { timeoutSeconds: 5 * MINUTE_SECONDS }),
  );
  await assertNothingLeft(sandbox, shell);
}

/** Checks for leftovers of a lab. Zombies do not count, because only PID 1 can remove them. */
export async function assertNothingLeft(sandbox: Sandbox, { run }: Shell) {
  await runStep('no process, runtime directory or lab is left', async () => {
    const dirs = await run('ls -d /tmp/halab-* ~/.local/share/halab/labs/* 2>/dev/null; true');
    const processes = sandbox.listOthers().map(describeProcess);
    const left = [
      ...processes.filter((description) => !description.includes('zombie')),
      dirs.trim(),
    ];
    if (left.join('') !== '') throw new TestFailure(left.join('\n'));
  });
}

/**
 * Installs halab as a package and creates an ordinary user with an empty home directory.
 * @returns That user's shell, in the given network namespace.
 */
export async function createUser(
  sandbox: Sandbox,
  { run }: Shell,
  { network }: { network: string[] },
) {
  await runRequiredStep('install the package and create a user', async () => {
    await run('npm install --global --offline "./$(npm pack --ignore-scripts --silent)"');
    await run('useradd --create-home student');
  });
  return createStudentShell(sandbox, network);
}

/** Returns the shell of the ordinary user. `network` is the prefix that enters a namespace. */
export function createStudentShell(sandbox: ShellTarget, network: string[] = []) {
  const user = ['setpriv', '--reuid=student', '--regid=student', '--init-groups', '--reset-env'];
  return createShell(sandbox, {
    wrapper: [...network, ...user, 'env', '--chdir=/home/student', 'LANG=C.UTF-8'],
    command: 'halab',
  });
}
