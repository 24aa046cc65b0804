import { createHash } from 'node:crypto';
import { existsSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import writeFileAtomic from 'write-file-atomic';
import * as z from 'zod/mini';
import { HalabError, usageError } from '../util/errors.ts';
import { makeDir } from '../util/paths.ts';
import { formatShellCommand } from '../util/quote.ts';
import { readOrdinaryFile, textIn } from '../util/read-file.ts';
import { formatOf } from '../util/record-file.ts';
import { fromFormat1 } from './format-1.ts';
import {
  defaultCourse,
  defaultLayout,
  getLabDir,
  getLabFiles,
  isLabName,
  labNames,
  machineMemory,
  machinesOf,
  variablesOf,
} from './layout.ts';
import type { Machine } from './machine.ts';
import { archNames, providerNames, usualArch } from './providers/names.ts';
import type { LabVariables } from './variables.ts';

export { getLabDir, getLabFiles, isLabName, labExists, labNames } from './layout.ts';

const format = 2;

// The small zod has no words of its own for what is wrong.
z.config({ ...z.locales.en(), jitless: true });

const standingSchema = z.object({
  kind: z.string(),
  machine: z.string(),
  since: z.iso.datetime(),
  /** When it ends by itself; null: never. */
  until: z.nullable(z.iso.datetime()),
  /** Units of the cluster that ran on the machine before. */
  units: z.array(z.string()),
  /** The same for each machine on which any ran: fencing may reboot others too. */
  ran: z.optional(z.record(z.string(), z.array(z.string()))),
  /** What it was told, by the parameter's name. */
  parameters: z.record(z.string(), z.string()),
  /** The process on this computer that ends it in time; null where the machine does that itself. */
  timer: z.nullable(z.int()),
  /** When that started, as in a ProcessMark; null: not known, so no process is taken for it. */
  timerStarted: z.nullable(z.string()),
  /** The drill that made it, which undoes it as well; null: the learner did, and does. */
  drill: z.nullable(z.string()),
  /** What the drill has to do besides once it is undone; see Drill. */
  mend: z.optional(z.array(z.object({ on: z.array(z.string()), run: z.string() }))),
});

const currentSchema = z.object({
  format: z.literal(format),
  name: z.string(),
  /** Where it was written; "": by a halab that did not note it. Elsewhere, the lab was moved or copied. */
  folder: z._default(z.string(), ''),
  createdAt: z.iso.datetime(),
  /** The course that is learned in it: its progress and its checkpoints are that one's. */
  course: z._default(z.string(), defaultCourse),
  provider: z.enum(providerNames),
  /** The machines' processor. */
  arch: z._default(z.enum(archNames), 'amd64'),
  machineCount: z.union([z.literal(2), z.literal(3)]),
  /** First three numbers of the cluster network. */
  network: z.string().check(z.regex(/^\d+\.\d+\.\d+$/)),
  memory: z.int().check(z.positive()),
  cpus: z.int().check(z.positive()),
  accelerator: z.enum(['kvm', 'hvf', 'qemu']),
  /** The release of QEMU, such as "7.2", whose hardware the machines have where no libvirt keeps that; "": its newest. */
  hardware: z._default(z.string().check(z.regex(/^(\d+\.\d+)?$/)), ''),
  box: z.string(),
  /** Loopback ports for ssh, by machine; none where Vagrant chooses them. */
  ports: z.record(z.string(), z.int()),
  /** The bring-up came to its end at least once. */
  complete: z.boolean(),
  /** What is broken: by `halab fault`, or by a drill. Noted before it is broken, forgotten when it is undone. */
  standing: z._default(z.array(standingSchema), []),
  /** A checkpoint that is being saved or restored: an interrupted one is finished by the next command. */
  checkpointing: z._default(
    z.nullable(z.object({ doing: z.enum(['saving', 'restoring']), name: z.string() })),
    null,
  ),
});

const recordSchema = z.pipe(z.transform(fromFormat1), currentSchema);

/** Whether a value is a record of a lab that this halab, or a newer one, has written. */
export const isRecord = (data: unknown): boolean =>
  recordSchema.safeParse(data).success || formatOf(data) > format;

/** What halab remembers of a lab (lab.json). */
export type LabState = z.infer<typeof recordSchema>;
export type StandingFault = LabState['standing'][number];

/** A lab: its record and the places that belong to it. */
export interface Lab {
  readonly record: LabState;
  readonly folder: string;
  /** Short-lived sockets. Not in `folder`: a socket's path may have 107 bytes (unix(7)). */
  readonly runFolder: string;
  readonly machines: readonly Machine[];
  readonly variables: LabVariables;
}

/** @throws HalabError (exit 2) when the name cannot be a folder's and a host's. */
export function assertLabName(name: string): void {
  if (!isLabName(name)) {
    throw usageError(
      `"${name}" cannot be a lab's name.`,
      'Use up to 31 small letters, digits and hyphens, with a letter first.',
    );
  }
}

/** @throws HalabError (exit 2) when the lab has no machine of that name. */
export function assertMachine({ machines }: Lab, machine: string): void {
  if (machines.some(({ name }) => name === machine)) return;
  throw usageError(
    `There is no machine "${machine}" in this lab.`,
    `Its machines: ${machines.map(({ name }) => name).join(', ')}.`,
  );
}

function labFrom(record: LabState): Lab {
  const folder = getLabDir(record.name);
  const id = createHash('sha256').update(folder).digest('hex').slice(0, 8);
  return {
    record,
    folder,
    // Not $XDG_RUNTIME_DIR: it differs between a desktop, ssh and cron, and the machines'
    // definitions hold this path.
    runFolder: `/tmp/halab-${process.getuid?.() ?? 0}/${id}`,
    machines: machinesOf(record),
    variables: variablesOf(record),
  };
}

/** Defaults of a lab's record; lessons can be read with it before any lab exists. */
export function newRecord(name: string, choices: Partial<LabState> = {}): LabState {
  return {
    format,
    name,
    folder: getLabDir(name),
    createdAt: new Date().toISOString(),
    course: defaultCourse,
    provider: providerNames[0],
    arch: usualArch(choices.provider ?? providerNames[0]),
    ...defaultLayout,
    memory: machineMemory.usual,
    cpus: 1,
    accelerator: 'qemu',
    hardware: '',
    box: '',
    ports: {},
    complete: false,
    standing: [],
    checkpointing: null,
    ...choices,
  };
}

/** A lab that is not written anywhere: for reading lessons before there is one. */
export const createStubLab = (name: string, choices: Partial<LabState> = {}): Lab =>
  labFrom(newRecord(name, choices));

/**
 * Reads a lab.
 * @throws HalabError when there is none of that name (exit 2), or when its record cannot be read (exit 3).
 */
export function readLab(name: string): Lab {
  assertLabName(name);
  const file = join(getLabDir(name), 'lab.json');
  if (!existsSync(file)) {
    throw usageError(`There is no lab named "${name}" yet.`, 'Make it: halab up');
  }
  let data: unknown;
  try {
    data = JSON.parse(textIn(readOrdinaryFile(file)));
  } catch (cause) {
    throw unreadable(file, name, cause);
  }
  const found = formatOf(data);
  if (found > format) {
    throw new HalabError(`The lab "${name}" was made by a newer halab.`, {
      reason: `${file} has format ${found}; this halab knows formats up to ${format}.`,
      next: 'Use that newer halab.',
    });
  }
  const record = recordSchema.safeParse(data);
  if (!record.success) throw unreadable(file, name, z.prettifyError(record.error));
  assertOwn(name, record.data);
  return labFrom(record.data);
}

/**
 * Refuses what another lab has written: a lab's folder that was copied or renamed by hand. What it holds leads to the
 * other lab's machines and disks, and whatever is done to it would be done to those.
 * @throws HalabError (exit 3)
 */
export function assertOwn(name: string, written: { name: string; folder: string }): void {
  const folder = getLabDir(name);
  const renamed = written.name !== name;
  const source = renamed ? join(dirname(folder), written.name) : written.folder;
  const isThere = existsSync(join(source, 'lab.json'));
  // A lab that was moved, or that is reached by another path now, is no copy.
  const copied = written.folder !== '' && isThere && realpathSync(source) !== realpathSync(folder);
  if (!renamed && !copied) return;
  throw new HalabError(`What is in the folder of the lab "${name}" belongs to another lab.`, {
    reason: `${folder} holds what halab has written for ${source}. The machines of that lab would be taken for this one's, so nothing was done.`,
    next: isThere
      ? `Remove the copy: ${formatShellCommand(['rm', '-r', folder])}. For a lab beside the first: halab --lab NAME up`
      : `Give the folder its name again: ${formatShellCommand(['mv', folder, source])}`,
  });
}

function unreadable(file: string, name: string, cause: unknown): HalabError {
  return new HalabError(`The record of the lab "${name}" cannot be read.`, {
    reason: `${file}: ${cause instanceof Error ? cause.message : String(cause)}`,
    next: `Mend the file, or remove the lab and start anew: halab destroy --lab ${name}`,
    cause,
  });
}

/** Writes a lab's record (atomically) and returns the lab with it. */
export function writeLab(record: LabState): Lab {
  const lab = labFrom({ ...record, folder: getLabDir(record.name) });
  makeDir(getLabFiles.logs(lab));
  writeFileAtomic.sync(getLabFiles.record(lab), `${JSON.stringify(lab.record, null, 2)}\n`);
  return lab;
}

/** Changes a lab's record as it is on disk now. */
export const changeLab = ({ record }: Lab, part: Partial<LabState>): Lab =>
  writeLab({ ...readLab(record.name).record, ...part });

/** What a file of a lab holds, or undefined when it is not in its format. */
export function contentOf(file: string, read: (text: string) => unknown): unknown {
  if (!existsSync(file)) return undefined;
  try {
    return read(textIn(readOrdinaryFile(file)));
  } catch (error) {
    // A file that may not be read says nothing of what is in it.
    if ((error as NodeJS.ErrnoException).syscall !== undefined) throw error;
    return undefined;
  }
}

/** Names of the labs whose record is there and is none. */
export const brokenLabs = (): string[] =>
  labNames().filter((name) => {
    const file = join(getLabDir(name), 'lab.json');
    return existsSync(file) && !isRecord(contentOf(file, JSON.parse));
  });
