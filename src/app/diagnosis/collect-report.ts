import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { create } from 'tar';
import { type Lab, labFiles } from '../../lab/state/lab.ts';
import type { Shell } from '../../lab/state/machine.ts';
import { HalabError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { tryReadText } from '../../util/read-file.ts';
import { redact } from '../../util/redact.ts';
import { loadShellScript } from '../../util/shell-script.ts';
import { makeTempDir } from '../../util/temp-dir.ts';
import { scaleTimeout } from '../../util/timeouts.ts';

/**
 * Splits the output of `scripts/scheduler-inputs.sh` into Pacemaker's scheduler input files.
 * Returns the name and XML content of each file. `crm_simulate --xml-file` can read these files
 * directly.
 */
export function parseSchedulerInputs(
  text: string,
): { readonly file: string; readonly xml: string }[] {
  const parts = text.split(/^===== (pe-[a-z]+-\d+)\.bz2 (\S+)$/m).slice(1);
  return parts.flatMap((name, index) =>
    index % 3 === 0
      ? [
          {
            file: `${name}-at-${(parts[index + 1] ?? '').replaceAll(':', '')}.xml`,
            xml: (parts[index + 2] ?? '').trim(),
          },
        ]
      : [],
  );
}

/**
 * Writes a .tar.gz archive for a bug report. It contains halab's state files and logs, plus the
 * cluster state and logs of each machine. Secrets are redacted.
 * @returns The names of the machines that were unreachable.
 * @throws HalabError if the archive cannot be written.
 */
export async function collectReport(
  lab: Lab,
  archive: string,
  deps: { shell: Shell; facts: Readonly<Record<string, unknown>> },
): Promise<string[]> {
  const variables = { timeout_seconds: scaleTimeout(20) };
  const reportScript = loadShellScript('app/diagnosis/scripts/machine-report.sh', variables);
  const schedulerScript = loadShellScript('app/diagnosis/scripts/scheduler-inputs.sh', variables);
  const dir = makeTempDir('report');
  const stem = basename(archive).replace(/\.tar\.gz$/, '');
  const prefix = ['', '.', '..'].includes(stem) ? 'halab-report' : stem;
  const writeRedacted = (file: string, text: string): void =>
    writeFileSync(join(dir, file), redact(text), { mode: 0o600 });
  try {
    writeRedacted('halab.json', `${JSON.stringify(deps.facts, null, 2)}\n`);
    for (const file of listLabFiles(lab)) {
      const text = tryReadText(file);
      writeRedacted(basename(file), text ?? 'This file could not be read.\n');
    }
    const unreachable = await Promise.all(
      lab.machines.map(async (machine) => {
        const result = await deps.shell.runAsRoot(machine.name, reportScript, {
          timeoutMs: 180_000,
        });
        writeRedacted(
          `${machine.name}.txt`,
          result.reached ? result.stdout : `The machine is unreachable: ${result.stderr}\n`,
        );
        if (!result.reached) return [machine.name];
        if (machine.role !== 'node') return [];
        const scheduler = await deps.shell.runAsRoot(machine.name, schedulerScript, {
          timeoutMs: 180_000,
        });
        const inputs = parseSchedulerInputs(scheduler.stdout);
        if (inputs.length > 0) mkdirSync(join(dir, `${machine.name}-scheduler`));
        for (const { file, xml } of inputs)
          writeRedacted(join(`${machine.name}-scheduler`, file), `${xml}\n`);
        return [];
      }),
    );
    const options = { file: archive, cwd: dir, prefix, gzip: true, strict: true };
    await create(options, readdirSync(dir)).catch((error: Error) => {
      throw new HalabError('The report could not be written.', {
        reason: error.message,
        next: `Choose a file in another directory: ${halabCommand(lab.state.name, 'report FILE')}`,
      });
    });
    return unreachable.flat();
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}

/** Returns the paths of the lab's state files and logs. Private keys are never included. */
function listLabFiles(lab: Lab): string[] {
  const logDir = labFiles.logs(lab);
  const logs = existsSync(logDir)
    ? readdirSync(logDir).filter((file) => /\.(log|jsonl)$/.test(file))
    : [];
  const stateFileNames = [
    'lab.json',
    'lab.yaml',
    'progress.json',
    'checkpoints.json',
    'known-hosts',
  ];
  const stateFiles = readdirSync(lab.dir).filter(
    (file) => stateFileNames.includes(file) || file.includes('.corrupt-'),
  );
  return [
    ...stateFiles.map((file) => join(lab.dir, file)),
    ...logs.map((file) => join(logDir, file)),
  ];
}
