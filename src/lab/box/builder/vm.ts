import {
  appendFileSync,
  constants,
  mkdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join, posix } from 'node:path';
import { create, type EntryData } from 'tar';
import type { Emit } from '../../../util/events.ts';
import { assertFreeSpace } from '../../../util/free-space.ts';
import { runLocally } from '../../../util/local-runner.ts';
import { getBoxesDir, getHalabHome, packageRoot, vagrantDir } from '../../../util/paths.ts';
import { tryReadText } from '../../../util/read-file.ts';
import { runStep } from '../../../util/step.ts';
import { testAccelerator } from '../../host/accelerator.ts';
import { readHostFacts } from '../../host/facts.ts';
import { buildQemuCommand } from '../../qemu/command.ts';
import { detectQemuFeatures, type QemuFeatures } from '../../qemu/features.ts';
import type { Accelerator } from '../../state/accelerator.ts';
import { type EntrySink, readTarFile } from '../../transfer/read-tar.ts';
import { getAddonDir } from '../addons.ts';
import { type Box, listBoxInputs } from '../box.ts';
import { REQUIRED_MIB } from '../build-location.ts';
import { type BuildPlan, DISK_GIB, estimateVmSeconds } from '../plan.ts';
import { type BuildContext, runBuildCommand } from '../work-dir.ts';
import { encodeCpio, type GuestFile, readPackageFiles } from './initramfs.ts';
import { downloadPackages, getCacheName, loadIndex, SUITE } from './mirror.ts';
import { type DebianPackage, findKernelPackage, selectPackages } from './packages.ts';

// The builder VM runs build.sh for a host that cannot. It has no network interface: the host
// downloads and verifies every package. See docs/design/boxes.md.

const builderDir = join(vagrantDir, 'builder');
const toolNames = ['mmdebstrap', 'e2fsprogs', 'mount', 'kmod', 'mawk', 'busybox-static'];
/** The disks, in the order that vagrant/builder/init expects. */
const disks = ['repository.tar', 'scratch', 'output/root.ext4', 'results.tar'] as const;
const modulePattern = /\/(virtio\w*|ext4|jbd2|mbcache|crc16|crc32c_generic)\.ko|\/modules\.\w+$/;
const getCacheDir = (): string => join(getBoxesDir(), '.debian');

/**
 * Downloads the packages, assembles the builder VM in the work directory and finds its accelerator.
 * @param args The arguments of build.sh that select the box.
 * @throws HalabError if QEMU or disk space is missing, or a download fails or cannot be verified.
 */
export async function prepareBuilderVm(
  box: Box,
  args: readonly string[],
  context: BuildContext & { readonly accelerator: Accelerator | undefined },
  emit: Emit,
): Promise<BuildPlan> {
  const { workDir, signal } = context;
  // The downloads and their copies come on top of what build.sh needs.
  assertFreeSpace(getHalabHome(), (REQUIRED_MIB + 1024) * 2 ** 20, 'run the builder VM');
  const qemu = await detectQemuFeatures(box.arch, runLocally);
  const packages = await fetchPackages(box, signal, emit);
  const step = { step: 'box-builder', title: 'Assembling the builder VM', estimateSeconds: 30 };
  const accelerator = await runStep(emit, step, async () => {
    await writeBootFiles(packages, context);
    appendFileSync(join(workDir, 'initrd'), encodeCpio(listOwnFiles(box, args, packages.content)));
    await writeDisks(packages.content, workDir);
    if (context.accelerator !== undefined) return context.accelerator;
    const dataDir = getHalabHome();
    const test = { arch: box.arch, kernel: join(workDir, 'kernel'), dataDir, signal };
    const result = await testAccelerator({ ...test, facts: readHostFacts(dataDir) });
    return result.status === 'usable' ? result.accelerator : 'tcg';
  });
  return {
    estimateSeconds: estimateVmSeconds(accelerator !== 'tcg'),
    async run() {
      if (!(await runVm(box, accelerator, qemu, context))) return false;
      await extractResults(context);
      return true;
    },
    lacksSecurityUpdates: () => packages.lacksSecurityUpdates,
  };
}

/** Reads the package names from the packages.list or packages.lock files of a box. */
const readPackageNames = ({ arch, addons }: Box, fileName: string): string[] =>
  [join(vagrantDir, 'box'), ...addons.map(getAddonDir)]
    .flatMap((dir) => (tryReadText(join(dir, fileName)) ?? '').split('\n'))
    .map((line) =>
      line
        .replace(/[#=].*/, '')
        .replace(`[${arch}]`, '')
        .trim(),
    )
    .filter((name) => name !== '' && !name.includes('['));

function fetchPackages(box: Box, signal: AbortSignal | undefined, emit: Emit) {
  const step = { step: 'box-packages', title: 'Downloading and verifying Debian packages' };
  return runStep(emit, step, async (reportProgress) => {
    const options = { cacheDir: getCacheDir(), signal };
    const { index, lacksSecurityUpdates } = await loadIndex(
      box.arch,
      readFileSync(join(builderDir, 'debian-keys.gpg')),
      options,
      emit,
    );
    // The lock file records which alternatives apt chooses in a native build.
    const preferred = new Set(readPackageNames(box, 'packages.lock'));
    const content = selectPackages(
      index,
      ['apt', ...readPackageNames(box, 'packages.list')],
      preferred,
    );
    const tools = selectPackages(index, toolNames, preferred);
    await downloadPackages([...content, ...tools], options, reportProgress);
    return { content, tools, kernel: findKernelPackage(index, box.arch), lacksSecurityUpdates };
  });
}

async function writeBootFiles(
  { tools, kernel }: { tools: readonly DebianPackage[]; kernel: DebianPackage },
  { workDir, signal }: BuildContext,
): Promise<void> {
  for (const entry of [...tools, kernel]) {
    signal?.throwIfAborted();
    const files = await readPackageFiles(readFileSync(join(getCacheDir(), getCacheName(entry))));
    const image = files.find(({ path }) => path.startsWith('boot/vmlinuz-'));
    if (image !== undefined) writeFileSync(join(workDir, 'kernel'), image.content);
    const isNeeded = ({ path, mode }: GuestFile): boolean =>
      entry === kernel
        ? (mode & constants.S_IFDIR) !== 0 || modulePattern.test(path)
        : !/^usr\/share\/(doc|info|locale|man)\//.test(path);
    appendFileSync(join(workDir, 'initrd'), encodeCpio(files.filter(isNeeded)));
  }
}

/** Lists the guest's init, the box's source files, and the index of the guest's apt repository. */
function listOwnFiles(
  box: Box,
  args: readonly string[],
  packages: readonly DebianPackage[],
): GuestFile[] {
  const createParents = (path: string): GuestFile[] => {
    const dir = posix.dirname(path);
    return dir === '.'
      ? []
      : [...createParents(dir), { path: dir, mode: 0o40755, content: Buffer.alloc(0) }];
  };
  const createFile = (
    path: string,
    content: Buffer | string,
    isExecutable = false,
  ): GuestFile[] => [
    ...createParents(path),
    { path, mode: isExecutable ? 0o100755 : 0o100644, content: Buffer.from(content) },
  ];
  const stanzas = packages.map((entry) =>
    entry.stanza.replace(/^Filename: .*/m, `Filename: ${getCacheName(entry)}.deb`),
  );
  return [
    createFile('init', readFileSync(join(builderDir, 'init')), true),
    createFile('halab/arguments', args.join('\n')),
    createFile('halab/Packages', `${stanzas.join('\n\n')}\n`),
    createFile('halab/Release', `Codename: ${SUITE}\n`),
    ...['box', ...box.addons.map((name) => `addons/${name}`)].map((dir) =>
      createFile(
        `halab/vagrant/${dir}/packages.lock`,
        tryReadText(join(vagrantDir, dir, 'packages.lock')) ?? '',
      ),
    ),
    ...listBoxInputs(box.addons).map(({ path, isExecutable }) =>
      createFile(`halab/${path}`, readFileSync(join(packageRoot, path)), isExecutable),
    ),
  ].flat();
}

/** Creates the disks as sparse files. The first one starts with a tar archive of the packages. */
async function writeDisks(packages: readonly DebianPackage[], workDir: string): Promise<void> {
  mkdirSync(join(workDir, 'output'));
  await create(
    { cwd: getCacheDir(), file: join(workDir, disks[0]), portable: true, strict: true },
    packages.map(getCacheName),
  );
  for (const name of disks) {
    appendFileSync(join(workDir, name), '');
    truncateSync(join(workDir, name), name === 'results.tar' ? 128 * 2 ** 20 : DISK_GIB * 2 ** 30);
  }
}

/** Runs the VM until it powers off, and returns whether its init reported success. */
async function runVm(
  { arch }: Box,
  accelerator: Accelerator,
  { hasSandbox, newestMachineType }: QemuFeatures,
  context: BuildContext,
): Promise<boolean> {
  const { workDir, log } = context;
  const command = buildQemuCommand({
    name: 'halab-builder',
    arch,
    accelerator,
    machineType: newestMachineType,
    hasSandbox,
    // dpkg installs one package at a time.
    cpus: 1,
    memoryMiB: 1536,
    kernel: join(workDir, 'kernel'),
    initrd: join(workDir, 'initrd'),
    // With norandmaps, an emulating QEMU can reuse the code that it translated for another process.
    cmdline:
      'quiet panic=-1 mitigations=off norandmaps init_on_alloc=0 lsm=capability cgroup_disable=memory',
    consoleLog: log,
    disks: disks.map((name) => ({ file: join(workDir, name), format: 'raw', backingFiles: [] })),
    nics: [],
  });
  // By default, QEMU would pause the VM forever when the host's disk is full.
  command.push('-no-reboot', '-global', 'virtio-blk-device.werror=report');
  return (
    (await runBuildCommand(command, context)) &&
    readFileSync(log, 'utf8').includes('halab-builder: build done')
  );
}

async function extractResults({ workDir, signal }: BuildContext): Promise<void> {
  rmSync(join(workDir, 'scratch'));
  const onEntry = ({ path }: EntryData): EntrySink => ({
    onData: (chunk) => appendFileSync(join(workDir, 'output', posix.basename(path)), chunk),
  });
  await readTarFile(join(workDir, 'results.tar'), { onEntry }, { signal });
}
