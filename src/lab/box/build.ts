import { spawnSync } from 'node:child_process';
import { readdirSync, rmdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { measureRemovableBytes } from '../../util/disk-usage.ts';
import { ExitCode, HalabError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { formatBytes } from '../../util/format-size.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { withLock } from '../../util/lock.ts';
import {
  getBoxesDir,
  getHalabHome,
  getVagrantHome,
  makeDir,
  vagrantDir,
} from '../../util/paths.ts';
import { isOwnedDir } from '../../util/private-dir.ts';
import { tryReadText } from '../../util/read-file.ts';
import { runStep } from '../../util/step.ts';
import { ruleOutAccelerator } from '../host/accelerator.ts';
import { readHostFacts } from '../host/facts.ts';
import type { Accelerator } from '../state/accelerator.ts';
import { type Arch, getHostArch } from '../state/arch.ts';
import { findPublishedFile } from '../transfer/published.ts';
import { type Box, formatBuildCommand, isBoxBuilt } from './box.ts';
import { listBuildLocations } from './build-location.ts';
import { type BuildPlan, estimateVmSeconds, parseProgress } from './plan.ts';
import {
  type BuildContext,
  cleanUpKilledBuilds,
  createWorkDir,
  listBuildDirs,
  removeBuild,
  runBuildCommand,
} from './work-dir.ts';

const buildScript = join(vagrantDir, 'box', 'build.sh');

const findNativeBuildDir = (): string | undefined =>
  listBuildLocations().find(({ problem, isTaken }) => problem === null && !isTaken)?.dir;

/**
 * Returns why this host needs the builder VM, as a clause such as "mmdebstrap is not installed".
 * Returns null if build.sh can run directly on the host.
 */
export function findNativeBuildProblem(arch: Arch): string | null {
  if (process.env.HALAB_BUILDER_VM === '1') return 'HALAB_BUILDER_VM is set';
  if (process.platform !== 'linux') return 'this host does not run Linux';
  const check = spawnSync('bash', [buildScript, '--check', '--arch', arch], {
    encoding: 'utf8',
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  if (check.status !== 0)
    return /^build\.sh: (.*)/m.exec(check.stderr)?.[1] ?? 'build.sh does not run';
  if (findNativeBuildDir() !== undefined) return null;
  const problems = listBuildLocations().map(
    ({ dir, problem }) => `${dir}: ${problem ?? 'another user owns the build directory'}`,
  );
  return `no directory is suitable (${problems.join('; ')})`;
}

const estimateNativeSeconds = (arch: Arch): number => (arch === getHostArch() ? 180 : 900);

/** Returns how long the build of a box typically takes on an idle reference host. */
export const estimateBuildSeconds = ({ arch }: Box): number =>
  findNativeBuildProblem(arch) === null
    ? estimateNativeSeconds(arch)
    : estimateVmSeconds(ruleOutAccelerator(readHostFacts(getHalabHome()), arch) === null);

interface BuildOptions {
  /** Builds the box even if it exists or could be downloaded. */
  readonly force?: boolean;
  /** The accelerator of the builder VM. By default, halab tests which one works. */
  readonly accelerator?: Accelerator | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Downloads a missing box if HALAB_DOWNLOAD_URL offers it. Otherwise builds it, directly on the
 * host if possible and else in the builder VM. If another process is building a box, this waits.
 * @throws HalabError if the build fails or is interrupted. Partial output is removed.
 */
export async function buildBox(box: Box, emit: Emit, options: BuildOptions = {}): Promise<void> {
  if (isBoxBuilt(box) && !options.force) return;
  const title = 'Waiting for another halab process to build the base box';
  await withLock('box.build', 'building the base box', () => buildUnderLock(box, emit, options), {
    reportWait: (wait) => runStep(emit, { step: 'box-elsewhere', title }, wait),
    signal: options.signal,
  });
}

async function buildUnderLock(box: Box, emit: Emit, options: BuildOptions): Promise<void> {
  const { force = false, accelerator, signal } = options;
  // The previous holder of the lock may have built this box.
  if (isBoxBuilt(box) && !force) return;
  if (!force && (await downloadBox(box, emit, signal))) return;
  makeDir(dirname(box.file), 0o755);
  // Clean up first, because leftovers may be what fills the disk.
  for (const dir of listBuildDirs()) await cleanUpKilledBuilds(dir);
  const problem = findNativeBuildProblem(box.arch);
  const workDir = createWorkDir((problem === null && findNativeBuildDir()) || getHalabHome());
  const context = { workDir, log: join(dirname(box.file), 'build.log'), signal };
  const args = ['--arch', box.arch, ...box.addons.flatMap((name) => ['--addon', name])];
  try {
    writeFileSync(context.log, '', { mode: 0o600 });
    if (problem === null)
      return await runPlan(box, planNativeBuild(box, args, context), context, emit);
    emit({
      type: 'note',
      code: 'builder-vm',
      text: `halab builds the box in a VM, because ${problem}.`,
    });
    const { prepareBuilderVm } = await import('./builder/vm.ts');
    await runPlan(
      box,
      await prepareBuilderVm(box, args, { ...context, accelerator }, emit),
      context,
      emit,
    );
  } catch (error) {
    throwIfAborted(signal, () => createInterruptedError(box));
    throw error;
  } finally {
    await removeBuild(workDir);
  }
}

/** Returns whether HALAB_DOWNLOAD_URL has supplied the box. */
async function downloadBox(box: Box, emit: Emit, signal?: AbortSignal): Promise<boolean> {
  const published = await findPublishedFile('box', box.hash, { emit, signal });
  if (published === null) return false;
  const { importBox } = await import('./transfer.ts');
  await importBox(published.url, emit, { sha256: published.sha256, signal });
  return isBoxBuilt(box);
}

function planNativeBuild({ arch }: Box, args: readonly string[], context: BuildContext): BuildPlan {
  const mirror = process.env.HALAB_DEBIAN_MIRROR;
  const command = ['bash', buildScript, ...args, '--work', context.workDir];
  return {
    estimateSeconds: estimateNativeSeconds(arch),
    run: () => runBuildCommand(mirror ? [...command, '--mirror', mirror] : command, context),
    // build.sh leaves the list of the suites that it has used in its temporary directory.
    lacksSecurityUpdates: () =>
      !readdirSync(context.workDir)
        .filter((name) => name.startsWith('halab-box.'))
        .map((name) => tryReadText(join(context.workDir, name, 'sources.list')) ?? '')
        .some((sources) => /-security main$/m.test(sources)),
  };
}

function runPlan(box: Box, plan: BuildPlan, context: BuildContext, emit: Emit): Promise<void> {
  const addons = box.addons.length === 0 ? '' : ` with ${box.addons.join(' and ')}`;
  const arch = box.arch === getHostArch() ? '' : ` for ${box.arch}`;
  const step = {
    step: 'box',
    title: `Building the base box${addons}${arch} from Debian packages (first time only)`,
    estimateSeconds: plan.estimateSeconds,
    outcome: () => formatBytes(statSync(box.file).size),
  };
  const readLog = (): string => (tryReadText(context.log) ?? '').replaceAll('\r', '');
  return runStep(emit, step, async (reportProgress) => {
    const { packBox } = await import('./pack.ts');
    let lastText = '';
    const timer = setInterval(() => {
      const { text, fraction } = parseProgress(readLog());
      if (text !== lastText) reportProgress(text, fraction);
      lastText = text;
    }, 1000);
    if (await plan.run().finally(() => clearInterval(timer))) {
      reportProgress('compressing the image', 0.9);
      const lacksSecurityUpdates = plan.lacksSecurityUpdates();
      if (await packBox(box, context, { lacksSecurityUpdates })) return;
    }
    throwIfAborted(context.signal, () => createInterruptedError(box));
    const command = formatBuildCommand(box);
    throw new HalabError('Cannot build the box.', {
      reason: [...readLog().trim().split('\n').slice(-12), `Full build log: ${context.log}`].join(
        '\n',
      ),
      next:
        findNativeBuildProblem(box.arch) === null
          ? `Try again, or build the box without this host's tools: HALAB_BUILDER_VM=1 ${command}`
          : `Build the box again: ${command}`,
    });
  });
}

const createInterruptedError = (box: Box): HalabError =>
  new HalabError('Interrupted. The partial build was removed.', {
    next: `Start the build again: ${formatBuildCommand(box)}`,
    exitCode: ExitCode.interrupted,
  });

/**
 * Deletes halab's Vagrant box files, halab's private Vagrant home directory, and any leftovers of
 * box builds. Returns the number of bytes freed. That number does not include the leftovers.
 */
export async function removeBoxes(): Promise<number> {
  const dirs = [getBoxesDir(), getVagrantHome()];
  const freedBytes = measureRemovableBytes(dirs);
  for (const dir of dirs) rmSync(dir, { recursive: true, force: true });
  for (const dir of listBuildDirs()) {
    await cleanUpKilledBuilds(dir);
    if (isOwnedDir(dir) && readdirSync(dir).length === 0) rmdirSync(dir);
  }
  return freedBytes;
}
