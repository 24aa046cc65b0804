import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { parse } from 'yaml';
import * as z from 'zod';
import { decodeUtf8, readRegularFile } from '../../util/read-file.ts';
import {
  assertNotCopied,
  createStubLab,
  getLabDir,
  hasValidState,
  type Lab,
  readLab,
} from '../state/lab.ts';
import { defaultTopology } from '../state/topology.ts';
import { topologySchema } from '../state/topology-schema.ts';

/** The fields of lab.json that name a lab's machines, whatever its format. */
const removalSchema = z.object({
  topology: z.catch(topologySchema, defaultTopology),
  machineCount: z.number().int().positive(),
});

/**
 * Loads a lab in order to destroy it. If the state file is corrupt or comes from another
 * halab version, returns a minimal lab with just enough state to remove the machines.
 * @throws HalabError if the lab directory was copied or renamed from another lab. Destroying such a
 * copy would remove the original lab's machines.
 */
export function loadLabForRemoval(name: string): Lab {
  if (hasValidState(name)) return readLab(name);
  return createStubLab(name, removalSchema.safeParse(readRawState(name)).data);
}

/** Returns the unvalidated content of lab.json, or undefined if it is missing or not JSON. */
function readRawState(name: string): unknown {
  const content = parseFileIfValid(join(getLabDir(name), 'lab.json'), JSON.parse);
  assertFilesNotCopied(name, content);
  return content;
}

/**
 * Throws if a lab's directory was copied or renamed from another lab. This check works even if the
 * state file is invalid. It tests whether the name in lab.json or the SSH key path in lab.yaml
 * refers to a different lab.
 * @param rawState The parsed but unvalidated content of lab.json.
 */
function assertFilesNotCopied(name: string, rawState: unknown): void {
  const parsedState = z.looseObject({ name: z.string() }).safeParse(rawState);
  if (parsedState.success) assertNotCopied(name, { name: parsedState.data.name });
  const config = parseFileIfValid(join(getLabDir(name), 'lab.yaml'), parse);
  // The key is in the lab directory, so its path identifies the lab that the file was written for.
  const key = z.object({ ssh_key: z.string() }).safeParse(config).data?.ssh_key;
  if (key === undefined) return;
  const dir = dirname(key);
  assertNotCopied(name, { name: basename(dir), dir });
}

/**
 * Reads and parses a file. Returns undefined if the file is missing or cannot be parsed.
 * @throws The file system error if the file exists but cannot be read.
 */
function parseFileIfValid(file: string, parse: (text: string) => unknown): unknown {
  if (!existsSync(file)) return undefined;
  try {
    return parse(decodeUtf8(readRegularFile(file)));
  } catch (error) {
    // An I/O error does not mean that the content is corrupt.
    if ((error as NodeJS.ErrnoException).syscall !== undefined) throw error;
    return undefined;
  }
}
