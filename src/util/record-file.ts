import { existsSync, renameSync } from 'node:fs';
import { dirname } from 'node:path';
import writeFileAtomic from 'write-file-atomic';
import * as z from 'zod/mini';
import { ExitCode, HalabError } from './errors.ts';
import { makeDir } from './paths.ts';
import { NotText, readOrdinaryFile, textIn } from './read-file.ts';

/** A kind of record that halab keeps in a file of a lab. */
export interface RecordKind<Schema extends z.core.$ZodType> {
  /** What it holds, as in "The file with your progress cannot be read." */
  readonly holds: string;
  readonly schema: Schema;
  /** The newest format that this halab knows. */
  readonly format: number;
}

const withFormat = z.looseObject({ format: z.number() });

/** The format that a record says of itself; 0 when it says none. */
export const formatOf = (data: unknown): number => withFormat.safeParse(data).data?.format ?? 0;

/**
 * Reads a record; null when there is none. A file that is no such record is renamed and its new name told in `setAside`:
 * what is in it may still help somebody.
 * @throws HalabError when a newer halab wrote it (exit 2), or when the file cannot be read (exit 3).
 */
export function readRecord<Schema extends z.core.$ZodType>(
  file: string,
  kind: RecordKind<Schema>,
): { record: z.infer<Schema> | null; setAside: string | null } {
  const { holds, schema, format } = kind;
  if (!existsSync(file)) return { record: null, setAside: null };
  const data = withFile(file, holds, 'read', () => contentOf(file));
  const found = formatOf(data);
  if (found > format) {
    throw new HalabError(
      `${holds.slice(0, 1).toUpperCase()}${holds.slice(1)} was written by a newer halab.`,
      {
        reason: `${file} has format ${found}; this halab knows formats up to ${format}.`,
        next: 'Use that newer halab, or another lab: halab --lab NAME',
        exitCode: ExitCode.usage,
      },
    );
  }
  const result = z.safeParse(schema, data);
  if (result.success) return { record: result.data, setAside: null };
  const kept = `${file}.corrupt-${new Date().toISOString().replaceAll(/[:.]/g, '-')}`;
  withFile(file, holds, 'set aside', () => renameSync(file, kept));
  return { record: null, setAside: kept };
}

/** What a file holds as JSON; undefined when it is none. */
function contentOf(file: string): unknown {
  const bytes = readOrdinaryFile(file);
  try {
    return JSON.parse(textIn(bytes));
  } catch (error) {
    if (error instanceof SyntaxError || error instanceof NotText) return undefined;
    throw error;
  }
}

/** Does something to a record's file. @throws HalabError when that fails. */
function withFile<Value>(file: string, holds: string, what: string, work: () => Value): Value {
  try {
    return work();
  } catch (cause) {
    throw new HalabError(`The file with ${holds} cannot be ${what}.`, {
      reason: `${file}: ${(cause as Error).message}`,
      next: 'Look at the owner and the permissions of that file and folder, and at the space left on the disk.',
      cause,
    });
  }
}

/**
 * Writes a record, all of it or nothing. Only its owner may read it.
 * @throws HalabError when the file cannot be written (exit 3).
 */
export function writeRecord<Schema extends z.core.$ZodType>(
  file: string,
  { holds }: RecordKind<Schema>,
  record: z.infer<Schema>,
): void {
  withFile(file, holds, 'written', () => {
    makeDir(dirname(file));
    writeFileAtomic.sync(file, `${JSON.stringify(record, null, 2)}\n`, { mode: 0o600 });
  });
}
