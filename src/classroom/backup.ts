import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
} from 'node:fs';
import { availableParallelism } from 'node:os';
import { basename, dirname, join } from 'node:path';
import * as z from 'zod/mini';
import { renameDurably, writeFileDurably } from '../util/durable-file.ts';
import { HalabError, usageError } from '../util/errors.ts';
import type { Emit } from '../util/events.ts';
import { halabCommand } from '../util/halab-command.ts';
import { throwIfAborted } from '../util/interruption.ts';
import { describeFailure, runLocally } from '../util/local-runner.ts';
import { LabBusyError } from '../util/lock.ts';
import { getHalabHome, getPackageVersion, makeDir } from '../util/paths.ts';
import { tryParseJson } from '../util/read-file.ts';
import { runStep } from '../util/step.ts';
import {
  type ClassroomState,
  getClassroomDir,
  readClassroomState,
  writeClassroomState,
} from './hub/state.ts';
import {
  type LocalPlacement,
  linkSeatDir,
  stopLocalSeats,
  unmountLocalSeats,
} from './placement.ts';
import { withClassroomLock } from './start.ts';

// A backup is a tar archive of a manifest, some directories of HALAB_HOME, and the seats' directory.
// GNU tar writes it, because the npm package "tar" does not support sparse files.

const MANIFEST_FILE = 'backup.json';
/** `desk` holds the self-signed certificates, and `service` the settings of the systemd unit. */
const HOME_DIRS = ['classroom', 'courses', 'images', 'boxes', 'desk', 'service'];

const manifestSchema = z.object({
  format: z.literal(1),
  halabVersion: z.string(),
  /** True if the seats are in the classroom's directory, and therefore move with HALAB_HOME. */
  hasSeatsInHome: z.boolean(),
  state: z.looseObject({
    placement: z.object({
      kind: z.enum(['own-accounts', 'shared-account']),
      dir: z.string().check(z.regex(/^(\/.+)?\/seats-\w+$/)),
    }),
  }),
});
type Manifest = z.infer<typeof manifestSchema>;

/**
 * Writes the classroom to an archive with mode 0600. Seats that a killed hub has left running are
 * saved first. An existing file is replaced only by a complete archive.
 * @param file An absolute path.
 * @throws HalabError if the hub is running, the seats are not on this host, or tar fails.
 */
export const backUpClassroom = (file: string, emit: Emit, signal: AbortSignal): Promise<void> =>
  withStoppedHub('backing up the classroom', async () => {
    const state = readClassroomState();
    if (state === null)
      throw usageError(
        `There is no classroom in ${getHalabHome()}.`,
        'Run the command as the user of the hub, with the same HALAB_HOME.',
      );
    const { placement } = state;
    if (placement.kind === 'kubernetes')
      throw usageError(
        'halab cannot back up seats that run on Kubernetes.',
        "Back up the namespace and its volumes with your cluster's tools.",
      );
    if (!isDirectory(dirname(file)) || isDirectory(file))
      throw usageError(
        `Cannot write the backup ${file}.`,
        'Give the name of a file in a directory that exists.',
      );
    await stopLocalSeats(state, Math.ceil(availableParallelism() / 2), emit);
    await unmountLocalSeats(state.id, placement);
    const manifest: Manifest = {
      format: 1,
      halabVersion: getPackageVersion(),
      hasSeatsInHome: dirname(placement.dir) === getClassroomDir(),
      state: { ...state, placement },
    };
    await runStep(emit, { step: 'write-backup', title: 'Writing the backup' }, () =>
      writeArchive(file, manifest, signal),
    );
  });

const isDirectory = (path: string): boolean => existsSync(path) && statSync(path).isDirectory();

const writeArchive = (file: string, manifest: Manifest, signal: AbortSignal) =>
  withWorkDir(dirname(file), async (workDir) => {
    const { kind, dir } = manifest.state.placement;
    const archive = join(workDir, 'archive');
    writeFileDurably(archive, '', { mode: 0o600 });
    writeFileDurably(join(workDir, MANIFEST_FILE), JSON.stringify(manifest), { mode: 0o600 });
    const omitted = ['classroom.json*', kind, basename(dir)];
    const homeDirs = HOME_DIRS.filter((name) => existsSync(join(getHalabHome(), name)));
    const command = [
      ...['tar', '--create', '--file', archive, '--sparse', '--use-compress-program=gzip --fast'],
      ...['--anchored', ...omitted.map((name) => `--exclude=classroom/./${name}`)],
      ...['--directory', workDir, MANIFEST_FILE],
      // With "/.", tar follows a directory that is a symbolic link to another disk.
      ...['--directory', getHalabHome(), ...homeDirs.map((name) => `${name}/.`)],
      ...['--directory', dirname(dir), `${basename(dir)}/.`],
    ];
    await runTool(`Cannot write the backup ${file}.`, command, signal);
    renameDurably(archive, file);
  });

/**
 * Restores a backup into this HALAB_HOME. Seats that were outside HALAB_HOME return to their old
 * path. The next start creates their accounts.
 * @param file An absolute path.
 * @throws HalabError if the archive is damaged or existing data is in the way. Nothing is restored
 * then.
 */
export const restoreClassroom = (file: string, emit: Emit, signal: AbortSignal): Promise<void> =>
  withStoppedHub('restoring the classroom', async () => {
    const { halabVersion, hasSeatsInHome, state } = await readManifest(file, signal);
    const { kind, dir: oldDir } = state.placement;
    const dir = hasSeatsInHome ? join(getClassroomDir(), basename(oldDir)) : oldDir;
    const targets = [...HOME_DIRS.map((name) => join(getHalabHome(), name)), dir];
    assertCanRestore(state.placement, targets);
    if (halabVersion !== getPackageVersion()) {
      const text = `halab ${halabVersion} wrote this backup. Another version may need a network to build new lab images.`;
      emit({ type: 'note', code: 'backup-version', text });
    }
    await runStep(emit, { step: 'restore-backup', title: 'Restoring the backup' }, async () => {
      try {
        // The seats are the largest part, so the archive is unpacked on their file system.
        await unpack(file, hasSeatsInHome ? getHalabHome() : dirname(dir), targets, signal);
        if (dir !== oldDir) redirectLinks(dir, oldDir, dir);
        linkSeatDir({ kind, dir });
        // The state comes last, so that no hub continues a class that is only partly restored.
        writeClassroomState({ ...state, placement: { kind, dir } } as ClassroomState);
        // This throws if this halab version cannot use the state.
        readClassroomState();
      } catch (error) {
        for (const target of targets) rmSync(target, { recursive: true, force: true });
        throw error;
      }
    });
  });

async function readManifest(file: string, signal: AbortSignal): Promise<Manifest> {
  const command = [
    'tar',
    '--extract',
    '--file',
    file,
    '--to-stdout',
    '--occurrence',
    MANIFEST_FILE,
  ];
  const text = await runTool(`Cannot read ${file} as the backup of a classroom.`, command, signal);
  const manifest = manifestSchema.safeParse(tryParseJson(text)).data;
  if (manifest !== undefined) return manifest;
  throw usageError(
    `This halab version does not know the format of ${file}.`,
    'Install the halab version that wrote the backup.',
  );
}

function assertCanRestore(original: LocalPlacement, targets: readonly string[]): void {
  if (original.kind === 'own-accounts' && process.getuid?.() !== 0)
    throw usageError('The seats of this backup need Unix accounts.', 'Run the command as root.');
  // halab refuses to run the copy of a lab while the original exists.
  if (existsSync(original.dir))
    throw usageError(
      `The seats of this classroom still exist in ${original.dir}.`,
      `Restore the backup on another server, or delete the classroom with its old HALAB_HOME: ${halabCommand(null, 'classroom destroy')}`,
    );
  const existing = targets.filter((target) => existsSync(target));
  if (existing.length > 0)
    throw usageError(
      `The backup would overwrite ${existing.join(', ')}.`,
      'Move those directories away, or set HALAB_HOME to an empty directory.',
    );
}

/** Unpacks an archive below `parent`, and moves each directory to the target of the same name. */
async function unpack(
  file: string,
  parent: string,
  targets: readonly string[],
  signal: AbortSignal,
) {
  const run = (...command: string[]) => runTool(`Cannot restore ${file}.`, command, signal);
  makeDir(parent, 0o755);
  await withWorkDir(parent, async (workDir) => {
    // The user and group IDs of the old server mean something else here.
    await run('tar', '--extract', '--file', file, '--directory', workDir, '--no-same-owner');
    for (const target of targets) {
      const source = join(workDir, basename(target));
      // mv keeps holes and hard links, even on the way to another file system.
      if (existsSync(source)) await run('mv', '--no-target-directory', source, target);
    }
    await run('sync', '--file-system', parent, getHalabHome());
  });
}

/** Makes the symbolic links below `dir` that point into `oldRoot` point into `newRoot`. */
function redirectLinks(dir: string, oldRoot: string, newRoot: string): void {
  for (const entry of readdirSync(dir, { withFileTypes: true })) {
    const path = join(dir, entry.name);
    if (entry.isDirectory()) redirectLinks(path, oldRoot, newRoot);
    const target = entry.isSymbolicLink() ? readlinkSync(path) : '';
    if (!target.startsWith(`${oldRoot}/`)) continue;
    rmSync(path);
    symlinkSync(newRoot + target.slice(oldRoot.length), path);
  }
}

const withStoppedHub = (purpose: string, work: () => Promise<void>): Promise<void> =>
  withClassroomLock(purpose, work).catch((error) => {
    if (!(error instanceof LabBusyError)) throw error;
    throw usageError(
      error.message,
      'Stop that process first. For the service, run: systemctl stop halab-classroom',
    );
  });

/** Runs `work` with a new directory of mode 0700 in `parent`, and then deletes that directory. */
async function withWorkDir(parent: string, work: (dir: string) => Promise<void>): Promise<void> {
  const dir = mkdtempSync(join(parent, 'halab-backup-'));
  await work(dir).finally(() => rmSync(dir, { recursive: true }));
}

/** Runs a command and returns its output. Throws a HalabError with the message if it fails. */
async function runTool(message: string, command: readonly string[], signal: AbortSignal) {
  const result = await runLocally(command, { signal, env: { TAR_OPTIONS: '' } });
  throwIfAborted(signal);
  if (result.exitCode === 0) return result.stdout;
  throw new HalabError(message, {
    reason: describeFailure({ ...result, command: command.slice(0, 1), stdout: '' }),
    next: 'Check the file and the free disk space, then run the command again.',
  });
}
