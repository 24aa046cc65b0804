import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { classroomExists } from '../../src/classroom/hub/state.ts';
import { mainScript } from '../../src/util/paths.ts';

/** Throws if HALAB_HOME has a classroom, because the caller would delete it at its end. */
export function assertNoClassroom(): void {
  if (classroomExists())
    throw new Error(
      'This would delete the classroom in your HALAB_HOME. If an interrupted run left it, run: halab classroom destroy',
    );
}

/** Runs `halab classroom start` with real VMs, and returns once it has printed its links. */
export async function startHubProcess(...options: (string | number)[]): Promise<ChildProcess> {
  const command = [process.execPath, mainScript, 'classroom', 'start', ...options.map(String)];
  // An interrupted Vitest runs no hooks, so the kernel tells the hub to stop its seats and exit.
  const child = spawn('setpriv', ['--pdeathsig=TERM', ...command], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  for await (const line of createInterface({ input: child.stdout })) {
    if (!line.startsWith('Press Ctrl-C')) continue;
    child.stdout.resume();
    return child;
  }
  throw new Error('The hub has exited.');
}
