import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ImageContext } from '../../../src/app/images/context.ts';
import { getAddedBoxDir, getCurrentBox } from '../../../src/lab/box/box.ts';
import type { Engine, ImageOperations } from '../../../src/lab/engine/engine.ts';
import type { CapturedMachines } from '../../../src/lab/image/capture.ts';
import type { Image } from '../../../src/lab/image/store.ts';
import { type Lab, type LabState, readLab } from '../../../src/lab/state/lab.ts';
import type { Shell } from '../../../src/lab/state/machine.ts';
import type { WorkEvent } from '../../../src/util/events.ts';
import { getHalabHome, makeDir } from '../../../src/util/paths.ts';
import type { Runner } from '../../../src/util/run.ts';
import { createQcow2, MIB } from '../../lab/image/small-image.ts';
import { createInMemoryLab, type InMemoryLab } from '../../support/in-memory-lab.ts';

/**
 * An in-memory lab without VMs, whose engine supports images. The images are real files. A disk
 * layer holds the list of the lesson scripts that its VM has run.
 */
export interface ImageLab {
  readonly memory: InMemoryLab;
  readonly context: ImageContext;
  readonly events: WorkEvent[];
}

const success = { reached: true, exitCode: 0, stdout: '', stderr: '', durationMs: 1 };

export function createImageLab(state: Partial<LabState> = {}): ImageLab {
  const memory = createInMemoryLab({ complete: false, memory: 1, ...state });
  // These labs copy their course to a new path, which would push others out of the shared cache.
  rmSync(join(getHalabHome(), 'cache'), { force: true });
  const boxDir = getAddedBoxDir(getCurrentBox().name);
  makeDir(boxDir);
  for (const name of ['box.img', 'vmlinuz', 'initrd.img', 'metadata.json'])
    writeFileSync(join(boxDir, name), '');
  for (const { name } of memory.lab.machines) memory.power[name] = 'absent';
  memory.fixture = () =>
    memory.executedScripts.node1?.includes('solve first') ? 'vip-started' : 'bare';
  const createEngine = (lab: Lab) => createImageEngine(memory, lab);
  const imageLab: ImageLab = {
    memory,
    events: [],
    context: {
      emit: (event) => imageLab.events.push(event),
      run: simulateCommand,
      findAccelerator: async () => 'tcg',
      deps: {
        createEngine,
        createShell: memory.deps.createShell,
        async runVagrant(_lab, [verb]) {
          logCall(memory, `vagrant ${verb}`);
          if (verb === 'up') memory.recreate();
          return { exitCode: 0, lines: [], errorClass: null };
        },
      },
      handleDeps: { ...memory.deps, createEngine },
    },
  };
  return imageLab;
}

const simulateCommand: Runner = async (command) => {
  if (command[0] === 'ssh-keygen' && command.includes('-t'))
    for (const suffix of ['', '.pub']) writeFileSync(`${command.at(-1)}${suffix}`, 'lab-key');
  return { ...success, command, timedOut: false };
};

function logCall(memory: InMemoryLab, call: string): void {
  memory.calls.push(call);
  memory.beforeCall(call);
}

function createImageEngine(memory: InMemoryLab, lab: Lab): Engine {
  const names = lab.machines.map(({ name }) => name);
  const engine = memory.deps.createEngine(lab);
  const agent: Shell = {
    async runAsRoot(machine, script) {
      if (!script.includes('set_identity')) return engine.agent.runAsRoot(machine, script);
      logCall(memory, `set the identity of ${machine}`);
      return { ...success, stdout: `ssh-ed25519 key${memory.calls.length} root@${machine}\n` };
    },
  };
  return {
    ...engine,
    agent,
    images: createImageOperations(memory, lab),
    async dispose() {
      await engine.dispose();
      memory.recreate();
      for (const name of names) memory.power[name] = 'absent';
    },
  };
}

/** Returns the lesson scripts that a VM had run when an image was saved. */
export function readImageScripts({ dir, manifest }: Image, machine = 'node1'): string[] {
  const [layer] = manifest.machines.find(({ name }) => name === machine)?.disks[0] ?? [];
  const content = readFileSync(join(dir, layer?.sha256 ?? ''));
  return JSON.parse(content.subarray(createQcow2('').length).toString()).scripts;
}

const stashedCheckpoints = new Map<string, InMemoryLab['checkpoints']>();

function createImageOperations(memory: InMemoryLab, lab: Lab): ImageOperations {
  const names = lab.machines.map(({ name }) => name);
  const machineType = 'pc-i440fx-7.2';
  const capture = async (): Promise<CapturedMachines> => {
    logCall(memory, 'capture the VMs');
    if (!readLab(lab.state.name).state.isBuildingImage) throw new Error('The RAM is not in files.');
    const dir = join(lab.dir, `capture-${memory.calls.length}`);
    makeDir(dir);
    const write = (name: string, scripts?: readonly string[]): string => {
      writeFileSync(join(dir, name), createQcow2(JSON.stringify({ name, scripts })));
      return join(dir, name);
    };
    const ram = join(dir, 'ram');
    writeFileSync(ram, createQcow2('ram', memory.lab.state.memory * MIB));
    const machines = names.map((name) => ({
      name,
      memoryMiB: memory.lab.state.memory,
      disks: [[write(`${name}.img`, memory.executedScripts[name])], [write(`${name}.data`)]],
      memory: { ram, devices: write('devices') },
    }));
    for (const name of names) memory.power[name] = 'off';
    return { kernel: write('kernel'), initrd: write('initrd'), machineType, machines };
  };
  return {
    async restore(image) {
      logCall(memory, 'restore the image');
      for (const name of names) {
        memory.power[name] = 'running';
        memory.executedScripts[name] = readImageScripts(image, name);
        memory.staleClocks.add(name);
      }
      const { accelerator } = readLab(lab.state.name).state;
      const canResume = image.manifest.hardware.accelerator === accelerator;
      return { bootReason: canResume ? null : 'The memory does not fit.' };
    },
    capture,
    linkDisks(fromDir, toDir) {
      logCall(memory, 'link the disks');
      // As with hard links, deleting a checkpoint also empties the stash's copy.
      if (fromDir === lab.dir) stashedCheckpoints.set(toDir, new Map(memory.checkpoints));
      for (const [name, snapshots] of stashedCheckpoints.get(fromDir) ?? [])
        memory.checkpoints.set(name, snapshots);
    },
  };
}
