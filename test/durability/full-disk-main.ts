// Runs one scenario of full-disk.test.ts in HALAB_HOME, and prints the outcome as its last line.
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { updateAttemptFile } from '../../src/app/attempts/attempt-file.ts';
import { writeProgress } from '../../src/app/course/progress-file.ts';
import { type Checkpoint, writeCheckpointFile } from '../../src/app/lab/checkpoint-file.ts';
import {
  createClassroomState,
  getClassroomDir,
  writeClassroomState,
} from '../../src/classroom/hub/state.ts';
import { linkSeatDir } from '../../src/classroom/placement.ts';
import { runCommandLine } from '../../src/cli/program.ts';
import { createLabState, labFiles, writeLab } from '../../src/lab/state/lab.ts';
import { writeVagrantConfig } from '../../src/lab/vagrant/config.ts';
import { isDiskFull } from '../../src/util/errors.ts';
import { withLock } from '../../src/util/lock.ts';
import { getHalabHome } from '../../src/util/paths.ts';

const home = getHalabHome();
const filler = join(home, 'filler');
const lab = writeLab(createLabState('default'));
const placement = { kind: 'shared-account', dir: join(home, 'seats-test') } as const;
const classroom = createClassroomState({ id: 'test', course: 'a', placement, firstLesson: 'b' });
const classroomFile = join(getClassroomDir(), 'classroom.json');
const checkpoint: Checkpoint = {
  ...{ name: '', lesson: null, createdAt: lab.state.createdAt, builtFrom: null },
  baseline: { reachable: [], online: [], quorate: false, connected: [] },
  ...{ liveness: null, pacemakerNodes: [], failures: [], units: {} },
};

/** Functions that store a text in a file, by the file's path. */
const writers: Record<string, (text: string) => void> = {
  [labFiles.state(lab)]: (box) => writeLab({ ...lab.state, box }),
  [labFiles.vagrantConfig(lab)]: (box) =>
    writeVagrantConfig({ ...lab, state: { ...lab.state, box } }),
  [labFiles.progress(lab)]: (chosen) =>
    writeProgress(labFiles.progress(lab), { format: 1, chosen, lessons: {} }),
  [labFiles.checkpoints(lab)]: (name) => writeCheckpointFile(lab, [{ ...checkpoint, name }]),
  [labFiles.incidents(lab)]: (name) =>
    updateAttemptFile(
      lab,
      () => {},
      (file) => ({ ...file, solved: [name] }),
    ),
  [classroomFile]: (url) => writeClassroomState({ ...classroom, url }),
};

function fillDisk(freeKiB: number): void {
  // ext4 rejects a large write while it still has room for a small one.
  for (const chunkBytes of [64 * 1024, 1024]) {
    try {
      while ((statSync(filler, { throwIfNoEntry: false })?.size ?? 0) < 8e6)
        writeFileSync(filler, Buffer.alloc(chunkBytes), { flag: 'a' });
      throw new Error(`${home} is not on a small file system.`);
    } catch (error) {
      if (!isDiskFull(error)) throw error;
    }
  }
  truncateSync(filler, statSync(filler).size - freeKiB * 1024);
}

/** Replaces a short text with one of 20 KB. Only "saved" and "refused" are correct outcomes. */
function tryWrite(file: string, write: (text: string) => void, freeKiB: number | null): string {
  rmSync(file, { force: true });
  const text = 'y'.repeat(20_000);
  const oldText = 'o'.repeat(200);
  write(oldText);
  const old = readFileSync(file, 'utf8');
  if (freeKiB !== null) fillDisk(freeKiB);
  let outcome = 'saved';
  try {
    write(text);
  } catch (error) {
    if (!/ENOSPC|EFBIG/.test(String((error as Error).cause ?? error))) throw error;
    outcome = 'refused';
  }
  rmSync(filler, { force: true });
  const names = readdirSync(home, { recursive: true, encoding: 'utf8' });
  if (names.some((name) => name.endsWith('.tmp'))) return 'left a temporary file';
  const expected = outcome === 'saved' ? old.replaceAll(oldText, text) : old;
  const copies = file.endsWith('.json') ? [file, `${file}.backup`] : [file];
  return copies.every((copy) => readFileSync(copy, 'utf8') === expected) ? outcome : 'damaged';
}

const tryWriters = (stepsKiB: readonly (number | null)[]) =>
  Object.entries(writers).map(([file, write]) => stepsKiB.map((kiB) => tryWrite(file, write, kiB)));

async function destroyAll(conditions: readonly string[]) {
  await withLock('default', 'creating the lab', async () => writeVagrantConfig(lab));
  mkdirSync(labFiles.machines(lab));
  writeClassroomState(classroom);
  linkSeatDir(placement);
  mkdirSync(join(placement.dir, '1'), { recursive: true });
  for (const file of conditions.includes('corrupt') ? [labFiles.state(lab), classroomFile] : [])
    for (const copy of [file, `${file}.backup`]) truncateSync(copy, 10);
  const exitCodes = [];
  for (const command of [['destroy'], ['classroom', 'destroy']]) {
    if (conditions.includes('full')) fillDisk(0);
    exitCodes.push(await runCommandLine(['node', 'halab', '--yes', ...command], '0'));
  }
  return { exitCodes, left: [lab.dir, getClassroomDir(), placement.dir].filter(existsSync) };
}

const [scenario = '', ...args] = process.argv.slice(2);
const scenarios: Record<string, () => unknown> = {
  write: () => tryWriters([null]),
  'write-in-steps': () => tryWriters(Array.from({ length: 17 }, (_, step) => step * 4)),
  destroy: () => destroyAll(args),
};
process.stdout.write(`\n${JSON.stringify(await scenarios[scenario]?.())}`);
