import { createHash } from 'node:crypto';
import { existsSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import * as z from 'zod/mini';
import { writeFileDurably } from './durable-file.ts';
import { ExitCode, HalabError, isDiskFull } from './errors.ts';
import type { Emit } from './events.ts';
import { makeDir } from './paths.ts';
import { formatShellCommand } from './quote.ts';
import { decodeUtf8, InvalidUtf8Error, readRegularFile } from './read-file.ts';

// Every save also writes FILE.backup. docs/design/crash-recovery.md explains the rules.

/** Describes one type of JSON state file. */
export interface StateFileSpec<Schema extends z.core.$ZodType> {
  /** A noun phrase for error messages, such as "your progress". */
  readonly description: string;
  readonly schema: Schema;
  /** The format version that this halab version reads and writes. */
  readonly format: number;
  /** Replaces the default error for a file with another format version. */
  readonly createFormatError?: (format: number) => HalabError;
  /** If halab cannot continue without the content, says what to do when both copies are corrupt. */
  readonly nextIfLost?: string;
}

const withFormat = z.looseObject({ format: z.number() });

/** Returns the `format` field of a parsed file, or 0 if it has none. */
export const getFormatVersion = (json: unknown): number =>
  withFormat.safeParse(json).data?.format ?? 0;

export const getBackupPath = (file: string): string => `${file}.backup`;

/**
 * Reads and validates a state file, or its backup if the file is corrupt. Corruption is reported to
 * `emit`. Nothing is written, so a reader needs neither a lock nor free disk space.
 * @returns Null if the file does not exist, or if the backup is unusable too.
 * @throws HalabError if the file is unreadable or has another format version, or if both copies are
 * corrupt and the spec has `nextIfLost`.
 */
export function readStateFile<Schema extends z.core.$ZodType>(
  file: string,
  spec: StateFileSpec<Schema>,
  emit: Emit,
): z.infer<Schema> | null {
  const { data, problem } = readCopy(file, spec);
  if (problem === null) return data;
  const backupPath = getBackupPath(file);
  const backup = readCopy(backupPath, spec).data;
  const summary = `The file that stores ${spec.description} is corrupt`;
  if (backup !== null) {
    const repair = formatShellCommand(['cp', backupPath, file]);
    const text = `${summary}, so halab uses the backup from the last save. The next save repairs the file. To repair it now: ${repair}`;
    emitNoteOnce(emit, 'state-recovered', text);
    return backup;
  }
  const message = `${summary}, and has no usable backup.`;
  if (spec.nextIfLost !== undefined)
    throw new HalabError(message, { reason: `${file}: ${problem}`, next: spec.nextIfLost });
  const text = `${message} halab continues without its content. The next save keeps that content as ${file}.corrupt-*.`;
  emitNoteOnce(emit, 'state-lost', text);
  return null;
}

/** The notes that each listener has received. One command may read a file many times. */
const sentNotes = new WeakMap<Emit, Set<string>>();

function emitNoteOnce(emit: Emit, code: string, text: string): void {
  const sent = sentNotes.get(emit) ?? new Set();
  if (sent.has(text)) return;
  sentNotes.set(emit, sent.add(text));
  emit({ type: 'note', code, text });
}

/** Reads one copy of a state file. If it does not exist, `data` and `problem` are both null. */
function readCopy<Schema extends z.core.$ZodType>(file: string, spec: StateFileSpec<Schema>) {
  if (!existsSync(file)) return { data: null, problem: null };
  const bytes = wrapFileErrors(file, spec.description, 'read', () => readRegularFile(file));
  const { format, ...content } = parseContent(bytes, spec.schema);
  if (format <= 0 || format === spec.format) return content;
  if (spec.createFormatError !== undefined) throw spec.createFormatError(format);
  if (format < spec.format) return content;
  throw new HalabError(`A newer halab version wrote the file that stores ${spec.description}.`, {
    reason: `${file} has format version ${format}, but this halab supports only versions up to ${spec.format}.`,
    next: 'Upgrade halab, then run the command again.',
    exitCode: ExitCode.usage,
  });
}

/** Returns the data or the reason why it is invalid, and the format version (0 if there is none). */
function parseContent<Schema extends z.core.$ZodType>(bytes: Buffer, schema: Schema) {
  try {
    const json: unknown = JSON.parse(decodeUtf8(bytes));
    const { data = null, error } = z.safeParse(schema, json);
    const format = getFormatVersion(json);
    return { data, problem: error === undefined ? null : z.prettifyError(error), format };
  } catch (error) {
    if (!(error instanceof SyntaxError || error instanceof InvalidUtf8Error)) throw error;
    // The parser's message quotes the content, which may hold secrets.
    return { data: null, problem: 'the content is not valid JSON', format: 0 };
  }
}

/**
 * Runs an operation on a state file and wraps any failure in a HalabError.
 * @param verb The operation's name in the error message, such as "read".
 */
function wrapFileErrors<Value>(
  file: string,
  contentDescription: string,
  verb: string,
  work: () => Value,
): Value {
  try {
    return work();
  } catch (cause) {
    throw new HalabError(`Cannot ${verb} the file that stores ${contentDescription}.`, {
      reason: `${file}: ${(cause as Error).message}`,
      next: isDiskFull(cause)
        ? 'Free some disk space, then try again. The file is unchanged.'
        : 'Check the owner and permissions of the file and its directory.',
      cause,
    });
  }
}

/**
 * Writes a state file and its backup with mode 0600, creating the directory if necessary. Corrupt
 * content may still be useful, so it is first copied to FILE.corrupt-HASH.
 * @throws HalabError (exit code 3) if the file cannot be written.
 */
export function writeStateFile<Schema extends z.core.$ZodType>(
  file: string,
  { description, schema }: StateFileSpec<Schema>,
  data: z.infer<Schema>,
): void {
  const isValid = (bytes: Buffer): boolean => parseContent(bytes, schema).problem === null;
  wrapFileErrors(file, description, 'write', () => {
    makeDir(dirname(file));
    const old = existsSync(file) ? readRegularFile(file) : null;
    if (old !== null && !isValid(old)) {
      const hash = createHash('sha256').update(old).digest('hex').slice(0, 8);
      writeFileDurably(`${file}.corrupt-${hash}`, old);
    }
    const content = Buffer.from(`${JSON.stringify(data, null, 2)}\n`);
    // Content that no reader accepts must not replace the last good version.
    const paths = isValid(content) ? [getBackupPath(file), file] : [file];
    writeFileDurably(paths, content, { mode: 0o600 });
  });
}

/** Deletes a state file and its backup, if they exist. */
export function removeStateFile(file: string): void {
  for (const path of [file, getBackupPath(file)]) rmSync(path, { recursive: true, force: true });
}
