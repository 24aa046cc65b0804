import { lstatSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { vi } from 'vitest';
import { getRunDir } from '../../src/lab/state/lab.ts';
import { removeRunDir } from '../../src/util/private-dir.ts';
import { writeFakeExecutable } from '../support/fake-executable.ts';
import { assumeDaemonRuns } from '../support/fake-vm-host.ts';
import { shareCourseCache } from '../support/global-setup.ts';
import { trackSignalListeners } from '../support/signal-listeners.ts';

/** Runs halab in-process with a temporary home, captured output, and fake VM tools. */
export interface IsolatedHalab {
  readonly home: string;
  /** Directory for fake executables. It comes first on the PATH. */
  readonly binDir: string;
  /**
   * Runs a command line and returns its exit code and its stdout and stderr, joined into one line.
   */
  run(...args: string[]): Promise<{ code: number; output: string }>;
  remove(): void;
}

export function createIsolatedHalab(): IsolatedHalab {
  const dir = mkdtempSync(join(tmpdir(), 'halab-isolated-'));
  const home = join(dir, 'home');
  const binDir = join(dir, 'programs');
  mkdirSync(binDir);
  shareCourseCache(home);
  for (const name of ['vagrant', 'qemu-system-x86_64', 'qemu-system-aarch64', 'ssh'])
    writeFakeExecutable(binDir, name, 'echo "no machines in this test" >&2; exit 1');
  vi.stubEnv('HALAB_HOME', home);
  vi.stubEnv('PATH', `${binDir}${delimiter}${process.env.PATH}`);
  return {
    home,
    binDir,
    async run(...args) {
      let output = '';
      const removeListeners = trackSignalListeners();
      const capture = (text: unknown): boolean => {
        output += String(text);
        return true;
      };
      // Import on each call, because a test may have reset the modules.
      const { defaultHandleDeps } = await import('../../src/app/lab/handle.ts');
      const spies = [
        assumeDaemonRuns(defaultHandleDeps),
        vi.spyOn(process.stdout, 'write').mockImplementation(capture),
        vi.spyOn(process.stderr, 'write').mockImplementation(capture),
      ];
      try {
        const { runCommandLine } = await import('../../src/cli/program.ts');
        const code = await runCommandLine(['node', 'halab', ...args], '0');
        return { code, output: output.replaceAll(/\s+/g, ' ') };
      } finally {
        for (const spy of spies) spy.mockRestore();
        removeListeners();
      }
    },
    remove() {
      // Runtime directories lie outside the home. Some tests put a file in place of "labs".
      const labsDir = join(home, 'labs');
      if (lstatSync(labsDir, { throwIfNoEntry: false })?.isDirectory())
        for (const name of readdirSync(labsDir)) removeRunDir(getRunDir(join(labsDir, name)));
      vi.unstubAllEnvs();
      rmSync(dir, { recursive: true, force: true });
    },
  };
}
