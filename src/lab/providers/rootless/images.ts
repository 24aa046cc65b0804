import { constants, existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { renameDurably, writeFileDurably } from '../../../util/durable-file.ts';
import { HalabError, warnOnFailure } from '../../../util/errors.ts';
import { forEachMachine } from '../../../util/for-each-machine.ts';
import { halabCommand } from '../../../util/halab-command.ts';
import { describeFailure } from '../../../util/local-runner.ts';
import { getRootlessVagrantHome } from '../../../util/paths.ts';
import { hasAccess } from '../../../util/read-file.ts';
import { getBootDirSegments } from '../../box/box.ts';
import type { ImageFile, ImageMachine } from '../../image/manifest.ts';
import { readVirtualSizeBytes } from '../../image/qcow2.ts';
import type { Image } from '../../image/store.ts';
import { accelerators } from '../../state/accelerator.ts';
import { getMachine, readLab } from '../../state/lab.ts';
import type { DaemonControl } from '../daemon-control.ts';
import type { CapturedMachines, ImageOperations, Provider } from '../provider.ts';
import { formatCloneDomain, getDiskName, getImagePath, RAM_BLOCK } from './clone-domain.ts';
import { getPoolDir, getXmlSafePath } from './dirs.ts';
import type { Hypervisor } from './hypervisor.ts';
import { toDomainName } from './libvirt.ts';
import { connectFenceDevice } from './reconnect-serial.ts';
import { buildSaveFile, SavedStateError, splitSaveFile } from './saved-state.ts';

/**
 * The internal qcow2 snapshot that holds a clone's writable disk before its first write. Reverting
 * to it returns the disk to the image's contents and keeps the lab's checkpoints.
 */
const EMPTY_SNAPSHOT = 'empty';

type PowerOperations = Pick<Provider, 'start' | 'powerOff' | 'pause' | 'resumePaused'>;

/** Creates the operations that clone a lab's VMs from an image, and that save them as one. */
export function createImageOperations(
  hypervisor: Hypervisor,
  power: PowerOperations,
  fenceDevice: DaemonControl,
): ImageOperations {
  const { lab, names } = hypervisor;
  return {
    async restore(image) {
      // A request from before the restore must not power off a restored node.
      await fenceDevice.stop(lab);
      await powerOffAll(hypervisor, power);
      await forEachImageMachine(image, (machine) => resetDisks(hypervisor, image, machine));
      const bootReason = await loadMemory(hypervisor, image);
      if (bootReason !== null) {
        await powerOffAll(hypervisor, power);
        await forEachImageMachine(image, (machine) =>
          defineDomain(hypervisor, image, machine, 'pc'),
        );
        await forEachMachine(names, power.start);
      }
      await connectFenceDevice(hypervisor, fenceDevice);
      await power.resumePaused();
      return { bootReason };
    },
    captureDisks: () => captureVagrantDisks(hypervisor),
    async captureClone({ dir, manifest }, workDir) {
      // Pause first. If the fence device stopped first, the image could hold a fence agent that
      // waits for a lost response, and its monitor operation would time out in every clone.
      await forEachMachine(names, (machine) =>
        hypervisor.virshOrThrow(`Cannot pause ${machine}.`, 'suspend', toDomainName(machine)),
      );
      await fenceDevice.stop(lab);
      const machineType = await readMachineType(hypervisor);
      const machines = await forEachMachine(names, (name) =>
        saveMachine(hypervisor, name, workDir),
      );
      const kernel = join(dir, manifest.kernel.sha256);
      return { kernel, initrd: join(dir, manifest.initrd.sha256), machineType, machines };
    },
  };
}

const forEachImageMachine = (
  { manifest: { machines } }: Image,
  work: (machine: ImageMachine) => Promise<void>,
): Promise<unknown> =>
  forEachMachine(
    machines.map(({ name }) => name),
    (name) => work(machines.find((machine) => machine.name === name) as ImageMachine),
  );

async function powerOffAll({ names, getStates }: Hypervisor, power: PowerOperations) {
  const states = await getStates();
  const poweredOn = names.filter((name) => states[name] === 'running' || states[name] === 'paused');
  await forEachMachine(poweredOn, power.powerOff);
}

/** Runs qemu-img and returns its output. Throws a HalabError if it fails. */
async function runQemuImg({ lab, run }: Hypervisor, ...args: string[]): Promise<string> {
  const result = await run(['qemu-img', ...args]);
  if (result.exitCode === 0) return result.stdout;
  throw new HalabError('Cannot prepare the disk of a VM.', {
    reason: describeFailure(result),
    next: `Check the host and its free disk space with "${halabCommand(lab.state.name, 'doctor')}", then run the failed command again.`,
  });
}

/** Gives a stopped VM writable disks that do not differ from the image. */
async function resetDisks(hypervisor: Hypervisor, image: Image, machine: ImageMachine) {
  for (const [index, layers] of machine.disks.entries()) {
    const disk = join(getPoolDir(hypervisor.lab), getDiskName(machine.name, index));
    if (existsSync(disk)) {
      await runQemuImg(hypervisor, 'snapshot', '-a', EMPTY_SNAPSHOT, disk);
      continue;
    }
    const bytes = readVirtualSizeBytes(join(image.dir, layers[0]?.sha256 ?? ''));
    await runQemuImg(hypervisor, 'create', '-f', 'qcow2', `${disk}.new`, String(bytes));
    await runQemuImg(hypervisor, 'snapshot', '-c', EMPTY_SNAPSHOT, `${disk}.new`);
    renameDurably(`${disk}.new`, disk);
  }
}

/** Calls virsh with a temporary file as the last argument. */
async function runVirshWithFile(
  { lab, virshOrThrow }: Hypervisor,
  machine: string,
  content: string | Buffer,
  [errorMessage, ...args]: readonly [string, ...string[]],
): Promise<void> {
  const file = join(lab.runDir, `${machine}.clone`);
  try {
    writeFileDurably(file, content, { mode: 0o600 });
    await virshOrThrow(errorMessage, ...args, file);
  } finally {
    rmSync(file, { force: true });
  }
}

/** Defines the domain that a VM uses whenever it boots. */
function defineDomain(
  hypervisor: Hypervisor,
  { manifest }: Image,
  machine: ImageMachine,
  machineType: string,
): Promise<void> {
  // Read the lab again, because a machine may have just been given another SSH port.
  const lab = readLab(hypervisor.lab.state.name);
  const xml = formatCloneDomain(lab, manifest, machine, { machineType, ramPath: null });
  return runVirshWithFile(hypervisor, machine.name, xml, [
    `Cannot define ${machine.name}.`,
    'define',
  ]);
}

/**
 * Loads the image's memory into all VMs, and leaves them paused.
 * @returns Why this host cannot use the memory, or null on success.
 */
async function loadMemory(hypervisor: Hypervisor, image: Image): Promise<string | null> {
  const lab = readLab(hypervisor.lab.state.name);
  const { hardware } = image.manifest;
  if (hardware === null) return 'The image has no saved memory.';
  if (hardware.accelerator !== lab.state.accelerator)
    return `The memory was saved under ${accelerators[hardware.accelerator].title}, but this lab uses ${accelerators[lab.state.accelerator].title}.`;
  const { machineType } = hardware;
  const loadMachine = async (machine: ImageMachine): Promise<void> => {
    const { name, memory } = machine;
    if (memory === null) throw new HalabError(`The image has no saved memory for ${name}.`);
    await defineDomain(hypervisor, image, machine, machineType);
    const ramPath = await prepareRamFile(hypervisor, image, memory.ram);
    const xml = formatCloneDomain(lab, image.manifest, machine, { machineType, ramPath });
    const saveFile = buildSaveFile(xml, readFileSync(join(image.dir, memory.devices.sha256)));
    const errorMessage = `QEMU cannot load the saved memory of ${name}.`;
    await runVirshWithFile(hypervisor, name, saveFile, [errorMessage, 'restore', '--paused']);
  };
  let failure: string | null = null;
  await warnOnFailure(forEachImageMachine(image, loadMachine), (reason) => {
    failure = reason;
  });
  return failure;
}

/**
 * Returns the path of a VM's saved RAM for QEMU. QEMU opens that file for writing, although it
 * never changes it. If the image belongs to another user, the lab therefore gets a sparse copy.
 */
async function prepareRamFile(hypervisor: Hypervisor, image: Image, ram: ImageFile) {
  const { lab } = hypervisor;
  const original = join(image.dir, ram.sha256);
  if (hasAccess(original, constants.W_OK)) return getImagePath(lab, ram);
  const copy = join(getPoolDir(lab), ram.sha256);
  if (!existsSync(copy)) {
    await runQemuImg(hypervisor, 'convert', '-f', 'raw', '-O', 'raw', original, `${copy}.new`);
    renameDurably(`${copy}.new`, copy);
  }
  return getXmlSafePath(lab, 'lab', 'images', ram.sha256);
}

/** Returns the QEMU machine type of the lab's VMs, such as "pc-i440fx-7.2". */
async function readMachineType({ names, virshOrThrow }: Hypervisor): Promise<string> {
  const [machine = ''] = names;
  const errorMessage = `Cannot read the definition of ${machine}.`;
  const xml = await virshOrThrow(errorMessage, 'dumpxml', toDomainName(machine));
  return /<type [^>]*machine='([^']+)'/.exec(xml)?.[1] ?? '';
}

/** Saves a paused clone's memory to files in `workDir`. The VM is off afterwards. */
async function saveMachine(
  hypervisor: Hypervisor,
  name: string,
  workDir: string,
): Promise<CapturedMachines['machines'][number]> {
  const { lab, virshOrThrow } = hypervisor;
  const errorMessage = `Cannot save the memory of ${name}.`;
  const saveFile = getXmlSafePath(lab, 'lab', 'images', `${name}.save`);
  await virshOrThrow(errorMessage, 'save', toDomainName(name), saveFile);
  const memory = { ram: join(workDir, `${name}.ram`), devices: join(workDir, `${name}.devices`) };
  try {
    splitSaveFile(saveFile, RAM_BLOCK, memory);
  } catch (error) {
    if (!(error instanceof SavedStateError)) throw error;
    throw new HalabError(errorMessage, {
      reason: `halab cannot read the state that this version of libvirt and QEMU saved: ${error.message}.`,
      next: `To reach your lesson without an image, run "${halabCommand(lab.state.name, 'reset 1')}" and then "${halabCommand(lab.state.name, 'reset LESSON')}".`,
    });
  } finally {
    rmSync(saveFile, { force: true });
  }
  const disks = getDiskPaths(hypervisor, name);
  for (const disk of disks) await runQemuImg(hypervisor, 'snapshot', '-d', EMPTY_SNAPSHOT, disk);
  const { memoryMiB } = getMachine(lab, name);
  return { name, memoryMiB, disks: disks.map((disk) => [disk]), memory };
}

/** Returns the paths of a VM's writable disks, starting with the system disk. */
const getDiskPaths = ({ lab }: Hypervisor, machine: string): string[] =>
  Array.from({ length: 1 + getMachine(lab, machine).disksMiB.length }, (_, index) =>
    join(getPoolDir(lab), getDiskName(machine, index)),
  );

/** Detaches the disks of the stopped VMs that Vagrant created from their backing file, the box. */
async function captureVagrantDisks(hypervisor: Hypervisor): Promise<CapturedMachines> {
  const { lab, names } = hypervisor;
  const boxDir = join(getRootlessVagrantHome(), ...getBootDirSegments(lab.state.box));
  const machines = await forEachMachine(names, async (name) => {
    const [systemDisk = '', ...dataDisks] = getDiskPaths(hypervisor, name);
    const info = JSON.parse(await runQemuImg(hypervisor, 'info', '--output=json', systemDisk));
    const boxDisk: string = info['full-backing-filename'];
    await runQemuImg(hypervisor, 'rebase', '-u', '-b', '', systemDisk);
    const { memoryMiB } = getMachine(lab, name);
    return {
      name,
      memoryMiB,
      disks: [[systemDisk, boxDisk], ...dataDisks.map((disk) => [disk])],
      memory: null,
    };
  });
  const kernel = join(boxDir, 'vmlinuz');
  return { kernel, initrd: join(boxDir, 'initrd.img'), machineType: null, machines };
}
