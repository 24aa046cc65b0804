import { existsSync } from 'node:fs';
import { openSession } from '../../app/session/open.ts';
import { courseFolder } from '../../course/courses.ts';
import type { Box } from '../../lab/box.ts';
import { sourceOf, takeBox } from '../../lab/box-store.ts';
import { bringUp } from '../../lab/bring-up.ts';
import {
  changeLab,
  getLabFiles,
  type Lab,
  type LabState,
  labExists,
  newRecord,
  readLab,
  writeLab,
} from '../../lab/lab.ts';
import { withLock } from '../../lab/lock.ts';
import { networkFor } from '../../lab/network.ts';
import { usualProvider } from '../../lab/providers/index.ts';
import { type ProviderName, usualArch } from '../../lab/providers/names.ts';
import { ExitCode, HalabError, usageError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { runLocally } from '../../util/local-runner.ts';
import { type GlobalOptions, labName, say, sayJson } from './context.ts';
import { interruption } from './ctrl-c.ts';
import { findAccelerator, makeReady } from './make-ready.ts';
import { withProgress } from './with-progress.ts';

interface UpOptions {
  readonly course?: string;
  readonly machines?: 2 | 3;
  readonly provider?: ProviderName;
  readonly memory?: number;
  readonly cpus?: number;
  /** Where a box is that was built elsewhere; see sourceOf. */
  readonly box?: string;
  /** Of that box, hex. */
  readonly sha256?: string;
  readonly json: boolean;
}

export async function up(global: GlobalOptions, options: UpOptions): Promise<ExitCode> {
  if (options.sha256 !== undefined && options.box === undefined)
    throw usageError(
      '--sha256 is for a box that --box names.',
      'halab up --box FILE --sha256 HASH',
    );
  const signal = interruption();
  const name = labName(global);
  const course = await courseMeant(options.course);
  const lab = await withProgress(options.json, (emit) =>
    withLock(name, 'bringing the machines up', async () => {
      const box = await boxGiven(name, options, emit, signal);
      const made = labToBringUp(name, { ...options, ...course }, box);
      await makeReady(made, { yes: global.yes, emit, signal });
      return bringUp(made, { run: runLocally, emit, signal, findAccelerator });
    }),
  );
  // Puts back what a drill that was killed had broken.
  await withProgress(options.json, (emit) => openSession(name, emit));
  if (options.json) sayJson({ lab: name, machines: lab.machines, provider: lab.record.provider });
  else say('Log in: halab shell node1. Learn: halab');
  return ExitCode.success;
}

/** Takes the box that options name among halab's own; null when they name none. @throws as takeBox. */
export async function boxGiven(
  name: string,
  options: Partial<UpOptions>,
  emit: Emit,
  signal: AbortSignal,
): Promise<Box | null> {
  const { box: source, sha256 } = options;
  if (source === undefined) return null;
  const expected = sha256 === undefined ? {} : { sha256 };
  return takeBox(sourceOf(source, providerMeant(name, options)), emit, { signal, ...expected });
}

/** The kind of machines that is asked for, or else the lab's, or the usual one. */
const providerMeant = (name: string, { provider }: Partial<UpOptions>): ProviderName =>
  provider ?? (labExists(name) ? readLab(name).record.provider : usualProvider());

/** The course that an option means, added if it lies elsewhere; nothing when none is asked for. */
async function courseMeant(text: string | undefined): Promise<{ course?: string }> {
  if (text === undefined) return {};
  const { nameOfCourse } = await import('./course.ts');
  return { course: await nameOfCourse(text) };
}

/**
 * The lab as it is, or a new one by the options; its machines are made from the box that was given, if one was.
 * @throws HalabError when there is no such course, or the lab is for another, or has machines of another kind than is asked for, or
 * from another box.
 */
export function labToBringUp(
  name: string,
  options: Partial<UpOptions>,
  box: Box | null = null,
): Lab {
  const asked = options.provider ?? box?.for;
  // Before anything is written: a lab of the wrong kind would stay.
  if (box !== null && asked !== box.for)
    throw usageError(
      `That box is for machines of the kind "${box.for}", not "${asked}".`,
      `halab up --provider ${box.for} --box FILE`,
    );
  if (options.course !== undefined) courseFolder(options.course);
  const size = sizeIn(options);
  if (labExists(name)) {
    const lab = withSize(withCourse(readLab(name), options.course), size);
    return withBox(withProvider(lab, asked), box);
  }
  const provider = asked ?? usualProvider();
  const choices: Partial<LabState> = {
    provider,
    network: networkFor(name, provider),
    ...size,
    ...(options.course === undefined ? {} : { course: options.course }),
  };
  return withBox(writeLab(newRecord(name, choices)), box);
}

type Size = Partial<Pick<LabState, 'machineCount' | 'memory' | 'cpus'>>;

const sizeIn = ({ machines, memory, cpus }: Partial<UpOptions>): Size => ({
  ...(machines === undefined ? {} : { machineCount: machines }),
  ...(memory === undefined ? {} : { memory }),
  ...(cpus === undefined ? {} : { cpus }),
});

/** The lab with as many machines, and as large ones, as are asked for: as long as none was made, that may change. */
function withSize(lab: Lab, size: Size): Lab {
  const { record } = lab;
  if (Object.entries(size).every(([key, value]) => record[key as keyof Size] === value)) return lab;
  if (hasNone(lab)) return changeLab(lab, size);
  throw new HalabError(`The lab "${record.name}" has machines already.`, {
    reason: `A lab keeps what it was made with: ${record.machineCount} machines, each with ${record.memory} MiB of memory and ${record.cpus === 1 ? 'one CPU' : `${record.cpus} CPUs`}.`,
    next: 'halab destroy',
  });
}

function withBox(lab: Lab, box: Box | null): Lab {
  const { record } = lab;
  if (box === null || record.box === box.name) return lab;
  if (hasNone(lab)) return changeLab(lab, { box: box.name, arch: box.arch });
  throw new HalabError(`The lab "${record.name}" has machines already.`, {
    reason: 'A lab keeps the box that it was made from.',
    next: 'halab destroy',
  });
}

/** Whether no machine of the lab was ever made. */
const hasNone = (lab: Lab): boolean =>
  !lab.record.complete && !existsSync(getLabFiles.vagrantState(lab));

/** The lab with that course: as long as nothing was made, there is no progress that would be another's. */
function withCourse(lab: Lab, course: string | undefined): Lab {
  const { record } = lab;
  if (course === undefined || course === record.course) return lab;
  if (hasNone(lab)) return changeLab(lab, { course });
  throw usageError(
    `The lab "${record.name}" is for the course "${record.course}", and a lab belongs to one.`,
    `Make another beside it: halab --lab ${course} up --course ${course}`,
  );
}

/** The lab with that provider: as long as nothing was made, say since this computer cannot run the first choice, it may change. */
function withProvider(lab: Lab, provider: ProviderName | undefined): Lab {
  const { record } = lab;
  if (provider === undefined || provider === record.provider) return lab;
  if (hasNone(lab))
    return changeLab(lab, {
      provider,
      arch: usualArch(provider),
      box: '',
      network: networkFor(record.name, provider),
    });
  throw new HalabError(`The lab "${record.name}" has machines of the kind "${record.provider}".`, {
    reason: 'A lab keeps the kind of machines that it was made with.',
    next: 'halab destroy',
  });
}
