import { existsSync, renameSync } from 'node:fs';
import { dirname } from 'node:path';
import writeFileAtomic from 'write-file-atomic';
import * as z from 'zod/mini';
import { ExitCode, HalabError } from './errors.ts';
import { makeDir } from './paths.ts';
import { decodeUtf8, InvalidUtf8Error, readRegularFile } from './read-file.ts';

/** Describes one type of JSON state file in a lab directory. */
export interface StateFileSpec<Schema extends z.core.$ZodType> {
  /** A noun phrase for error messages, such as "your progress". */
  readonly description: string;
  readonly schema: Schema;
  /** The newest format version that this halab version can read. */
  readonly format: number;
}

const withFormat = z.looseObject({ format: z.number() });

/**
 * Returns the file format version of a parsed state file (its `format` field), or 0 if it has none.
 */
export const getFormatVersion = (json: unknown): number =>
  withFormat.safeParse(json).data?.format ?? 0;

/**
 * Reads and validates a state file. The returned `data` is null if the file is missing or invalid.
 * An invalid file may still be useful, so it is renamed rather than deleted. The returned
 * `backupPath` is then the file's new path.
 * @throws HalabError if a newer halab version wrote the file (exit code 2) or the file cannot be
 * read (exit code 3).
 */
export function readStateFile<Schema extends z.core.$ZodType>(
  file: string,
  spec: StateFileSpec<Schema>,
): { data: z.infer<Schema> | null; backupPath: string | null } {
  const { description: contentDescription, schema, format: maxFormat } = spec;
  if (!existsSync(file)) return { data: null, backupPath: null };
  const json = wrapFileErrors(file, contentDescription, 'read', () => readJson(file));
  const fileFormat = getFormatVersion(json);
  if (fileFormat > maxFormat) {
    throw new HalabError(
      `A newer halab version wrote the file that stores ${contentDescription}.`,
      {
        reason: `${file} has format version ${fileFormat}, but this halab supports only versions up to ${maxFormat}.`,
        next: 'Upgrade halab, or select another lab with the option "--lab NAME".',
        exitCode: ExitCode.usage,
      },
    );
  }
  const result = z.safeParse(schema, json);
  if (result.success) return { data: result.data, backupPath: null };
  const backupPath = `${file}.corrupt-${new Date().toISOString().replaceAll(/[:.]/g, '-')}`;
  wrapFileErrors(file, contentDescription, 'rename', () => renameSync(file, backupPath));
  return { data: null, backupPath };
}

/** Parses a file as JSON. Returns undefined if it is not valid UTF-8 or not valid JSON. */
function readJson(file: string): unknown {
  const bytes = readRegularFile(file);
  try {
    return JSON.parse(decodeUtf8(bytes));
  } catch (error) {
    if (error instanceof SyntaxError || error instanceof InvalidUtf8Error) return undefined;
    throw error;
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
      next: 'Check the owner and permissions of the file and its directory, and the free disk space.',
      cause,
    });
  }
}

/**
 * Writes a state file atomically with mode 0600, creating its directory if necessary.
 * @throws HalabError (exit code 3) if the file cannot be written.
 */
export function writeStateFile<Schema extends z.core.$ZodType>(
  file: string,
  { description }: StateFileSpec<Schema>,
  data: z.infer<Schema>,
): void {
  wrapFileErrors(file, description, 'write', () => {
    makeDir(dirname(file));
    writeFileAtomic.sync(file, `${JSON.stringify(data, null, 2)}\n`, { mode: 0o600 });
  });
}
