import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { writeFileDurably } from '../../util/durable-file.ts';
import { forEachMachine } from '../../util/for-each-machine.ts';
import { stripControlChars } from '../../util/sanitize.ts';
import type { LabHandle } from '../lab/handle.ts';
import { JOURNALS_DIR } from './reports/files.ts';
import type { TrialResult } from './results.ts';

const MAX_LINES = 20_000;

/**
 * Writes what each machine logged during a trial to `journals/TRIAL/MACHINE.log`, unless the trial
 * has passed. In CI, these files are all that remains of the VMs. If a journal cannot be read, its
 * file gives the reason.
 * @param history The client's requests, which go to `requests.txt`.
 */
export async function saveJournals(
  { lab, shell }: LabHandle,
  { trial, round, status, seconds }: TrialResult,
  history: string,
  { outputDir, signal }: { outputDir: string; signal: AbortSignal },
): Promise<void> {
  const dir = join(outputDir, JOURNALS_DIR, round === 1 ? trial.id : `${trial.id}.${round}`);
  rmSync(dir, { recursive: true, force: true });
  if (status === 'passed') return;
  mkdirSync(dir, { recursive: true });
  writeFileDurably(join(dir, 'requests.txt'), stripControlChars(history), { mode: 0o644 });
  // Older lines are left out, because the set-up may have logged secrets.
  const script = `set -o pipefail; journalctl --since=-${Math.ceil(seconds)}s | tail -n ${MAX_LINES}`;
  const names = lab.machines.map(({ name }) => name);
  await forEachMachine(names, async (name) => {
    const { exitCode, stdout, stderr } = await shell.runAsRoot(name, script, {
      timeoutMs: 60_000,
      signal,
    });
    const problem = exitCode === 0 ? '' : `halab could not read the journal: ${stderr}\n`;
    writeFileDurably(join(dir, `${name}.log`), stripControlChars(stdout + problem), {
      mode: 0o644,
    });
  });
}
