import { createHash } from 'node:crypto';
import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import * as z from 'zod/mini';
import { HalabError, usageError } from '../../util/errors.ts';
import { printNotesToStderr } from '../../util/events.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { makeDir } from '../../util/paths.ts';
import { formatShellCommand } from '../../util/quote.ts';
import { readStateFile, writeStateFile } from '../../util/state-file.ts';
import { acceleratorNames } from './accelerator.ts';
import { archNames, getDefaultArch } from './arch.ts';
import { defaultCourse, getLabDir, hasLabData, isLabName, labExists, labFiles } from './layout.ts';
import type { Machine } from './machine.ts';
import { createLayout, defaultTopology, getMachines, type Topology } from './topology.ts';
import { topologySchema } from './topology-schema.ts';
import type { LabVariables } from './variables.ts';
import { getLabVariables } from './variables.ts';

export { getLabDir, isLabName, labExists, labFiles, listLabNames, runsScenario } from './layout.ts';

/** The version of the lab.json format. Increase it with every incompatible change. */
const STATE_FORMAT = 5;

// zod/mini ships without error messages, so load the English ones.
z.config({ ...z.locales.en(), jitless: true });

const activeFaultSchema = z.object({
  kind: z.string(),
  machine: z.string(),
  since: z.iso.datetime(),
  /** When the fault expires, or null if it stays until it is reverted. */
  until: z.nullable(z.iso.datetime()),
  /** The cluster's systemd units that were active on the machine before the fault. */
  units: z.array(z.string()),
  /**
   * The active cluster units of every machine that had any. Fencing may reboot other machines too.
   */
  unitsByMachine: z.optional(z.record(z.string(), z.array(z.string()))),
  /** The fault's parameters, by name. */
  parameters: z.record(z.string(), z.string()),
  /**
   * The pid of the host process that reverts the fault on expiry, or null if the machine reverts
   * the fault itself.
   */
  timer: z.nullable(z.int()),
  /**
   * The start time of the timer process, which guards against pid reuse. If it is null, no process
   * is treated as the timer.
   */
  timerStarted: z.nullable(z.string()),
  /** The drill that injected the fault and will revert it, or null if the learner injected it. */
  drill: z.nullable(z.string()),
  /** Commands that the drill runs after it has reverted the fault. */
  repair: z.optional(z.array(z.object({ on: z.array(z.string()), run: z.string() }))),
  /** The interfaces that stay unplugged if the machine boots, as after fencing. */
  unpluggedDevices: z.optional(z.array(z.string())),
  /** The disk that keeps failing if the machine boots. 0 is the system disk. */
  failedDisk: z.optional(z.int()),
});

const fenceModelSchema = z.object({
  /** "ideal" is one device that never lets two nodes fence each other. "bmc" is one for each node. */
  type: z.enum(['ideal', 'bmc']),
  /** The time from a request until the node loses power. */
  delaySeconds: z.number(),
});

/** How a lab's fence device behaves. */
export type FenceModel = z.infer<typeof fenceModelSchema>;

/** Records that a checkpoint holds the learner's work while the VMs are used for something else. */
const savedWorkSchema = z.object({
  reason: z.enum(['challenge', 'inspection', 'trial', 'suspension']),
  checkpoint: z.string(),
  /**
   * - `changing`: halab is changing the VMs. If it is interrupted, the work must be restored.
   * - `open`: the learner uses the VMs, until they ask to return to their work.
   * - `released`: the work needs no further restore, so the checkpoint can be deleted.
   */
  phase: z.enum(['changing', 'open', 'released']),
  /** The lesson of a challenge. */
  lesson: z.optional(z.string()),
});

export type SavedWork = z.infer<typeof savedWorkSchema>;

/**
 * What a lab was created for. The purpose never changes, and decides which commands may replace the
 * lab's VMs.
 */
const purposeSchema = z.enum([
  'course',
  'incidents',
  'lesson-smoke',
  'incident-smoke',
  'image-build',
  'self-test',
  'scenario',
  'playground',
  'demo',
]);
export type LabPurpose = z.infer<typeof purposeSchema>;

/** Returns whether a lab runs incidents and exams instead of lessons. */
export const runsIncidents = ({ purpose }: Pick<LabState, 'purpose'>): boolean =>
  purpose === 'incidents' || purpose === 'incident-smoke';

export const labStateSchema = z.object({
  format: z.literal(STATE_FORMAT),
  name: z.string().check(z.refine(isLabName)),
  /**
   * The directory in which this state was written. If the file is now elsewhere, the lab was moved
   * or copied.
   */
  dir: z.string(),
  createdAt: z.iso.datetime(),
  /** The lab's course. The progress and the checkpoints belong to this course. */
  course: z.string(),
  /** The CPU architecture of the machines. */
  arch: z.enum(archNames),
  /** The topology that the course declared when the lab was created. */
  topology: topologySchema,
  /** The lab has this many of the topology's machines, counted from the first. */
  machineCount: z.int().check(z.positive()),
  /** The first three octets of the cluster network. */
  network: z.string().check(z.regex(/^\d+\.\d+\.\d+$/)),
  /** The memory in MiB of each machine that declares none. */
  memory: z.int().check(z.positive()),
  cpus: z.int().check(z.positive()),
  accelerator: z.enum(acceleratorNames),
  /** The accelerator that the user asked for. If it is absent, halab detects the accelerator. */
  requestedAccelerator: z.optional(z.enum(['kvm', 'tcg'])),
  /** A box name, or ''. Vagrant would also accept a path or a URL. */
  box: z.string().check(z.regex(/^(halab\/)?[\w-]*$/)),
  /** Loopback ports for SSH, by machine name. */
  ports: z.record(z.string(), z.int()),
  purpose: purposeSchema,
  /** The default is the ideal device without a delay. */
  fenceDevice: z.optional(fenceModelSchema),
  /** Whether the machines have been created and set up completely. */
  complete: z.boolean(),
  /**
   * Present until the machines have been cloned from the image of this lesson, which may have to be
   * built first. The lesson is null for the image of newly provisioned machines.
   */
  pendingClone: z.optional(z.object({ lesson: z.nullable(z.string()) })),
  /** True if the machines will be saved as an image. They then keep their RAM in files. */
  isBuildingImage: z.optional(z.boolean()),
  /**
   * Faults injected by `halab fault` or by a drill. A fault is saved here before it is injected and
   * removed after it is reverted.
   */
  activeFaults: z.array(activeFaultSchema),
  /** Outermost first. There are two records only if a challenge or an inspection is suspended. */
  savedWork: z._default(z.array(savedWorkSchema), []),
  /** The checkpoint operation in progress. If it is interrupted, the next command finishes it. */
  pendingCheckpoint: z.nullable(
    z.object({ operation: z.enum(['saving', 'restoring']), name: z.string() }),
  ),
});

const getStateFile = (name: string): string => labFiles.state({ dir: getLabDir(name) });

const getFileSpec = (name: string) => ({
  description: `the state of lab "${name}"`,
  schema: labStateSchema,
  format: STATE_FORMAT,
  createFormatError: (format: number) => createFormatError(getStateFile(name), name, format),
  nextIfLost: `Fix the state file, or remove the lab and start again: ${halabCommand(name, 'destroy')}`,
});

const readState = (name: string, emit = printNotesToStderr): LabState | null =>
  readStateFile(getStateFile(name), getFileSpec(name), emit);

/** The persistent state of a lab (lab.json). */
export type LabState = z.infer<typeof labStateSchema>;
export type ActiveFault = LabState['activeFaults'][number];

/** Returns whether the VMs show a failed cold start instead of the learner's work. */
export const isInspecting = ({ savedWork }: LabState): boolean =>
  savedWork.some(({ reason, phase }) => reason === 'inspection' && phase === 'open');

/** Returns the name of the checkpoint that is about to replace the state of the VMs, if any. */
export const findPendingRestore = ({ savedWork, pendingCheckpoint }: LabState): string | null =>
  savedWork.find(({ phase }) => phase === 'changing')?.checkpoint ??
  (pendingCheckpoint?.operation === 'restoring' ? pendingCheckpoint.name : null);

/** Returns whether a save or a restore of a checkpoint is in progress or still due. */
export const hasPendingCheckpoint = (state: LabState): boolean =>
  state.pendingCheckpoint !== null || findPendingRestore(state) !== null;

/** A lab: its saved state, its directories and its machines. */
export interface Lab {
  readonly state: LabState;
  readonly dir: string;
  /**
   * The directory for sockets. It is outside `dir` because a socket path is limited to 107 bytes
   * (unix(7)).
   */
  readonly runDir: string;
  readonly machines: readonly Machine[];
  readonly variables: LabVariables;
}

/**
 * Checks that a lab name is usable as a directory name and as a host name.
 * @throws HalabError (exit 2) if the name is invalid.
 */
export function assertValidLabName(name: string): void {
  if (!isLabName(name)) {
    throw usageError(
      `"${name}" is not a valid lab name.`,
      'Use a lab name of up to 31 lowercase letters, digits and hyphens, starting with a letter.',
    );
  }
}

/**
 * Returns the lab's machine with the given name.
 * @throws HalabError (exit 2) if there is no such machine. The error lists the lab's machines.
 */
export function getMachine({ machines }: Lab, machine: string): Machine {
  const found = machines.find(({ name }) => name === machine);
  if (found !== undefined) return found;
  throw usageError(
    `There is no machine "${machine}" in this lab.`,
    `Use one of these machine names: ${machines.map(({ name }) => name).join(', ')}.`,
  );
}

/** Throws a HalabError (exit 2) if the lab has no machine with the given name. */
export function assertMachineExists(lab: Lab, machine: string): void {
  getMachine(lab, machine);
}

/** Returns the box that a lab has after it adopts a topology, or '' if it needs another box. */
export const getReusableBox = ({ state }: Lab, { addons }: Topology): string =>
  isDeepStrictEqual(addons, state.topology.addons) ? state.box : '';

/** Returns the commands that delete a lab and create it again with the same course. */
export const formatRecreateCommands = ({
  name,
  course,
}: Pick<LabState, 'name' | 'course'>): string =>
  `${halabCommand(name, 'destroy')}, then ${halabCommand(name, course === defaultCourse ? 'up' : `up --course ${course}`)}`;

/** Returns the `halab shell` command that logs in to a lab's first node. */
export function formatLoginCommand({ state, machines }: Lab): string {
  const node = machines.find(({ role }) => role === 'node');
  return halabCommand(state.name, `shell ${node?.name ?? 'MACHINE'}`);
}

/** Resolves the symbolic links in an absolute path, whose last components need not exist. */
const resolveLinks = (path: string): string =>
  existsSync(path) ? realpathSync.native(path) : join(resolveLinks(dirname(path)), basename(path));

/** Returns the directory for the sockets of a lab. All paths to `labDir` give the same result. */
export function getRunDir(labDir: string): string {
  const id = createHash('sha256').update(resolveLinks(labDir)).digest('hex').slice(0, 8);
  // $XDG_RUNTIME_DIR is unsuitable: it differs between desktop, SSH and cron sessions.
  return `/tmp/halab-${process.getuid?.() ?? 0}/${id}`;
}

function createLabFromState(state: LabState): Lab {
  const dir = getLabDir(state.name);
  return {
    state,
    dir,
    runDir: getRunDir(dir),
    machines: getMachines(state),
    variables: getLabVariables(state),
  };
}

/** Returns the state of a new lab, with defaults for every field that `overrides` omits. */
export function createLabState(name: string, overrides: Partial<LabState> = {}): LabState {
  return {
    format: STATE_FORMAT,
    name,
    dir: getLabDir(name),
    createdAt: new Date().toISOString(),
    course: defaultCourse,
    arch: getDefaultArch(),
    ...createLayout(overrides.topology ?? defaultTopology),
    cpus: 1,
    accelerator: 'tcg',
    box: '',
    ports: {},
    purpose: 'course',
    complete: false,
    activeFaults: [],
    savedWork: [],
    pendingCheckpoint: null,
    ...overrides,
  };
}

/**
 * Creates a `Lab` object without writing files or creating VMs. halab uses such an object, for
 * example, to load lessons before the user has created a lab.
 */
export const createStubLab = (name: string, overrides: Partial<LabState> = {}): Lab =>
  createLabFromState(createLabState(name, overrides));

/**
 * Checks that a new lab would not take over the VMs or progress of a lab without a state file.
 * @throws HalabError (exit 3) if it would.
 */
export function assertStateNotLost(name: string): void {
  if (labExists(name) || !hasLabData(name)) return;
  throw new HalabError(`The state file of lab "${name}" is missing.`, {
    reason: `${getLabDir(name)} still holds VMs or progress, which a new lab would overwrite.`,
    next: `Restore lab.json from lab.json.backup if that exists, or delete the lab with its progress: ${halabCommand(name, 'destroy')}`,
  });
}

/** Returns a lab, or a placeholder with the default settings if it does not exist yet. */
export const readLabOrStub = (labName: string): Lab =>
  labExists(labName) ? readLab(labName) : createStubLab(labName);

/**
 * Reads and validates a lab's lab.json. If it is corrupt, uses its backup and emits a note.
 * @throws HalabError if the lab does not exist (exit 2), or if its state file is invalid, has
 * another format or belongs to another lab (exit 3).
 */
export function readLab(name: string, emit = printNotesToStderr): Lab {
  assertValidLabName(name);
  const state = readState(name, emit);
  if (state === null) {
    throw usageError(
      `There is no lab named "${name}" yet.`,
      `Create the lab: ${halabCommand(name, 'up')}`,
    );
  }
  assertNotCopied(name, state);
  return createLabFromState(state);
}

/**
 * Throws if a lab directory was copied or renamed by hand. The files in such a directory still
 * point to the original lab's machines and disks, so every operation would affect the original lab.
 * @param stored The lab name and directory that are stored in the lab's files.
 * @throws HalabError (exit 3) if the files belong to another lab.
 */
export function assertNotCopied(name: string, stored: { name: string; dir?: string }): void {
  const dir = getLabDir(name);
  const isRenamed = stored.name !== name;
  const source = isRenamed ? join(dirname(dir), stored.name) : (stored.dir ?? dir);
  const sourceExists = existsSync(join(source, 'lab.json'));
  // A lab that was moved, or is now reached through another path, is not a copy.
  const isCopied = sourceExists && realpathSync(source) !== realpathSync(dir);
  if (!isRenamed && !isCopied) return;
  throw new HalabError(`The directory of lab "${name}" contains the files of another lab.`, {
    reason: `The files in ${dir} belong to the original lab in ${source}. halab stopped, because continuing would change the original lab's machines.`,
    next: sourceExists
      ? `Remove the copied lab directory: ${formatShellCommand(['rm', '-r', dir])}. To create a second lab, run: ${halabCommand('NAME', 'up')}`
      : `Restore the directory's original name: ${formatShellCommand(['mv', dir, source])}`,
  });
}

function createFormatError(file: string, name: string, format: number): HalabError {
  const isNewer = format > STATE_FORMAT;
  const destroyCommand = halabCommand(name, 'destroy');
  const upCommand = halabCommand(name, 'up');
  return new HalabError(
    isNewer
      ? `The lab "${name}" was created by a newer halab version.`
      : `The lab "${name}" was created by an older halab version.`,
    {
      reason: `${file} uses format version ${format}, but this halab version reads only format version ${STATE_FORMAT}.`,
      next: isNewer
        ? `Use the newer halab version, or recreate this lab (this deletes its progress): ${destroyCommand}, then ${upCommand}`
        : `Recreate this lab (this deletes its progress): ${destroyCommand}, then ${upCommand}`,
    },
  );
}

/** Writes lab.json atomically and returns the lab with the new state. */
export function writeLab(state: LabState): Lab {
  const lab = createLabFromState({ ...state, dir: getLabDir(state.name) });
  makeDir(labFiles.logs(lab));
  writeStateFile(labFiles.state(lab), getFileSpec(state.name), lab.state);
  return lab;
}

/**
 * Rereads a lab's state from disk, applies `changes` and saves the result. Returns the updated lab.
 * The state is reread because the copy in memory may be out of date.
 */
export const updateLab = ({ state }: Lab, changes: Partial<LabState>): Lab =>
  writeLab({ ...readLab(state.name).state, ...changes });

/** Returns true if a lab's state can be read from lab.json or its backup. */
export function hasValidState(name: string): boolean {
  try {
    return readState(name) !== null;
  } catch (error) {
    if (error instanceof HalabError) return false;
    throw error;
  }
}
