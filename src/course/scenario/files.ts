import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import type { Lab } from '../../lab/state/lab.ts';
import { readRegularFile } from '../../util/read-file.ts';
import { resolveMachineNames } from '../checks/machines.ts';
import { expandTemplate } from '../model/template.ts';
import { createReporter, type Diagnostic } from '../yaml/diagnostic.ts';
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

/** The default directory of the reports. */
export const RESULTS_DIR = 'halab-results';

/** A file travels inside a shell script, which a guest with little memory must hold. */
const MAX_FILE_BYTES = 8 * 1024 * 1024;
/** These directories change without affecting a set-up. */
const IGNORED_NAMES = ['.git', '__pycache__', RESULTS_DIR];

const locate = (yaml: YamlFile, path: string): string =>
  isAbsolute(path) ? path : join(dirname(yaml.path), path);

function describeReadError(path: string, error: unknown): string {
  const { code, message } = error as NodeJS.ErrnoException;
  return code === 'ENOENT' ? `${path} does not exist` : `cannot read ${path}: ${message}`;
}

/** Reads a scenario's `files`, expands their variables for each machine, and reports problems. */
export function readGuestFiles(
  yaml: YamlFile,
  { files }: ScenarioFile,
  lab: Lab,
  diagnostics: Diagnostic[],
): GuestFile[] {
  return files.flatMap(({ from, to, on, mode, template }, index) => {
    const source = locate(yaml, from);
    let bytes: Buffer;
    try {
      bytes = readRegularFile(source, MAX_FILE_BYTES);
    } catch (error) {
      yaml.report(['files', index, 'from'], describeReadError(source, error));
      return [];
    }
    return resolveMachineNames(on, lab.machines).map((machine, position) => {
      // Every machine would report the same problems.
      const content = template
        ? expandFile(source, lab, machine, position === 0 ? diagnostics : [])
        : bytes;
      return { machine, path: to, mode, base64: content.toString('base64') };
    });
  });
}

function expandFile(path: string, { variables }: Lab, machine: string, diagnostics: Diagnostic[]) {
  const report = (message: string, line?: number, column?: number): void =>
    createReporter(path, diagnostics)(
      `${message} (to copy the file unchanged, set "template: false")`,
      line,
      column,
    );
  const text = readText(path, report) ?? '';
  const all = { ...variables, hostname: machine, ip: variables[`${machine}_ip`] ?? '' };
  return Buffer.from(
    expandTemplate(text, all, [], (message, offset) => {
      const lines = text.slice(0, offset).split('\n');
      report(message, lines.length, (lines.at(-1)?.length ?? 0) + 1);
    }),
  );
}

/** The files that a run writes to its output directory. */
export const REPORT_FILES = ['report.json', 'report.html', 'junit.xml', 'summary.md'] as const;

/** Returns a SHA-256 of the files that the host commands read, and reports unreadable ones. */
export function hashHostInputs(yaml: YamlFile, { setup }: ScenarioFile): string {
  const hash = createHash('sha256');
  const add = (name: string): void => {
    const path = locate(yaml, name);
    const stats = statSync(path);
    // The user can put the reports anywhere.
    if (name !== '.' && REPORT_FILES.every((file) => existsSync(join(path, file)))) return;
    if (stats.isFile()) hash.update(`${name}\0${stats.size}\0`).update(readFileSync(path));
    for (const child of stats.isDirectory() ? readdirSync(path).sort() : [])
      if (!IGNORED_NAMES.includes(child)) add(join(name, child));
  };
  for (const [index, { inputs = [] }] of setup.entries())
    for (const [position, name] of inputs.entries()) {
      try {
        add(name);
      } catch (error) {
        const { path = name } = error as NodeJS.ErrnoException;
        yaml.report(['setup', index, 'inputs', position], describeReadError(path, error));
      }
    }
  return hash.digest('hex');
}
