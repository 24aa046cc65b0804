import { createHash } from 'node:crypto';
import {
  existsSync,
  lstatSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
} from 'node:fs';
import { dirname, isAbsolute, join, relative } from 'node:path';
import { resolveMachineNames } from '../../checks/machines.ts';
import type { Lab } from '../../lab/state/lab.ts';
import { readRegularFile } from '../../util/read-file.ts';
import { expandTemplate } from '../model/template.ts';
import { createReporter, type Diagnostic, toLineAndColumn } from '../yaml/diagnostic.ts';
import { readText } from '../yaml/read-text.ts';
import type { YamlFile } from '../yaml/yaml-file.ts';
import type { ScenarioFile } from './schema.ts';

/** A file that the set-up writes to one machine. */
export interface GuestFile {
  readonly machine: string;
  readonly path: string;
  /** The permissions, in octal. */
  readonly mode: string;
  readonly base64: string;
}

/** The variables that differ between machines. The loader leaves them in the file's texts. */
export const machineVariables = { hostname: '{{hostname}}', ip: '{{ip}}' };

/** Replaces the `machineVariables` in a text that one machine runs or receives. */
export const expandMachineVariables = (text: string, { variables }: Lab, machine: string): string =>
  text
    .replaceAll(machineVariables.hostname, machine)
    .replaceAll(machineVariables.ip, variables[`${machine}_ip`] ?? '');

/** The default directory of the reports. */
export const RESULTS_DIR = 'halab-results';

/** A file travels inside a shell script, which a guest with little memory must hold. */
const MAX_FILE_BYTES = 8 * 1024 * 1024;
/** halab holds a copy of each file for each of its machines in memory. */
const MAX_TOTAL_BYTES = 256 * 1024 * 1024;
/** These directories change without affecting a set-up. */
const IGNORED_NAMES = ['.git', '__pycache__', RESULTS_DIR];

/**
 * Resolves a path in a scenario. A scenario may come from a stranger, so it can read only its own
 * directory.
 * @returns The path to open, and the real path relative to that directory.
 * @throws Error if the path does not exist, or leads outside the directory.
 */
function locate(yaml: YamlFile, name: string): { path: string; realName: string } {
  const dir = dirname(yaml.path);
  const path = isAbsolute(name) ? name : join(dir, name);
  // Only the native function resolves ".." after a link as open(2) does.
  const realName = relative(realpathSync.native(dir), realpathSync.native(path));
  if (realName.split('/')[0] !== '..') return { path, realName };
  throw new Error(
    "it is outside the scenario's directory. Copy it there, or move the scenario file to a directory above it",
  );
}

function describeReadError(name: string, error: unknown): string {
  const { code, message, path = name } = error as NodeJS.ErrnoException;
  return code === 'ENOENT' ? `${path} does not exist` : `cannot read ${path}: ${message}`;
}

/** Reads a scenario's `files`, expands their variables for each machine, and reports problems. */
export function readGuestFiles(
  yaml: YamlFile,
  { files }: ScenarioFile,
  lab: Lab,
  diagnostics: Diagnostic[],
): { files: GuestFile[]; sourceFiles: string[] } {
  const sourceFiles = new Set<string>();
  let totalBytes = 0;
  const guestFiles = files.flatMap(
    ({ from = '', content: inline, to, on, mode, template }, index) => {
      const machines = resolveMachineNames(on, lab.machines);
      const toFile = (machine: string, content: Buffer | string): GuestFile => {
        const expanded =
          typeof content === 'string' && expandMachineVariables(content, lab, machine);
        return {
          machine,
          path: to,
          mode,
          base64: Buffer.from(expanded || content).toString('base64'),
        };
      };
      if (inline !== undefined) return machines.map((machine) => toFile(machine, inline));
      let source: ReturnType<typeof locate>;
      let bytes: Buffer;
      try {
        if (totalBytes > MAX_TOTAL_BYTES) throw new Error('the files are too large in total');
        source = locate(yaml, from);
        bytes = readRegularFile(source.path, MAX_FILE_BYTES);
      } catch (error) {
        yaml.report(['files', index, 'from'], describeReadError(from, error));
        return [];
      }
      sourceFiles.add(source.realName);
      totalBytes += bytes.length * machines.length;
      const content = template ? expandFile(source.path, lab, diagnostics) : bytes;
      return machines.map((machine) => toFile(machine, content));
    },
  );
  return { files: guestFiles, sourceFiles: [...sourceFiles] };
}

function expandFile(path: string, { variables }: Lab, diagnostics: Diagnostic[]): string {
  const report = (message: string, line?: number, column?: number): void =>
    createReporter(path, diagnostics)(
      `${message} (to copy the file unchanged, set "template: false")`,
      line,
      column,
    );
  const text = readText(path, report) ?? '';
  return expandTemplate(text, { ...variables, ...machineVariables }, [], (message, offset) =>
    report(message, ...toLineAndColumn(text, offset)),
  );
}

/** The files that a run writes to its output directory. */
export const REPORT_FILES = ['report.json', 'report.html', 'junit.xml', 'summary.md'] as const;

/**
 * Returns a SHA-256 of the files that the host commands read, and reports unreadable ones. Links
 * inside an input directory are not followed, because they can leave it or form a loop.
 */
export function hashHostInputs(yaml: YamlFile, { setup }: ScenarioFile): string {
  const hash = createHash('sha256');
  const add = (name: string): void => {
    const path = join(dirname(yaml.path), name);
    const stats = lstatSync(path);
    // The user can put the reports anywhere.
    if (name !== '.' && REPORT_FILES.every((file) => existsSync(join(path, file)))) return;
    if (stats.isSymbolicLink()) hash.update(`${name}\0${readlinkSync(path)}\0`);
    if (stats.isFile()) hash.update(`${name}\0${stats.size}\0`).update(readFileSync(path));
    for (const child of stats.isDirectory() ? readdirSync(path).sort() : [])
      if (!IGNORED_NAMES.includes(child)) add(join(name, child));
  };
  for (const [index, { inputs = [] }] of setup.entries())
    for (const [position, name] of inputs.entries()) {
      try {
        add(locate(yaml, name).realName || '.');
      } catch (error) {
        yaml.report(['setup', index, 'inputs', position], describeReadError(name, error));
      }
    }
  return hash.digest('hex');
}
