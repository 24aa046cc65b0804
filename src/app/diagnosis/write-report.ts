import { observe } from '../../cluster/observe.ts';
import { createEngine } from '../../lab/engine/create-engine.ts';
import { createSshShell } from '../../lab/ssh/ssh.ts';
import { adaptEstimate } from '../../lab/state/accelerator.ts';
import type { Lab } from '../../lab/state/lab.ts';
import { warnOnFailure } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { runLocally } from '../../util/local-runner.ts';
import { runStep } from '../../util/step.ts';
import { collectReport } from './collect-report.ts';

/**
 * Writes an archive for a bug report, with a lab's logs and state and the host's tool versions. The
 * lab is not modified.
 * @returns The names of the machines that did not respond and are missing from the archive.
 */
export function writeReport(lab: Lab, archive: string, emit: Emit): Promise<readonly string[]> {
  const shell = createSshShell(lab, runLocally);
  const estimateSeconds = adaptEstimate(lab.state.accelerator, 30);
  const step = { step: 'report', title: 'Collecting logs and state', estimateSeconds };
  return runStep(emit, step, async () => {
    const facts = {
      node: process.version,
      platform: `${process.platform} ${process.arch}`,
      versions: await readToolVersions(),
      power: await warnOnFailure(createEngine(lab, runLocally).getStates(), (text) =>
        emit({ type: 'note', code: 'power-unknown', text }),
      ),
      state: await observe(shell, lab.machines),
    };
    return collectReport(lab, archive, { shell, facts });
  });
}

/** Returns the first line of the version output of each host tool that a lab may need. */
async function readToolVersions(): Promise<Record<string, string | undefined>> {
  const tools = ['vagrant', 'qemu-system-x86_64', 'qemu-system-aarch64', 'ssh'];
  const results = await Promise.all(
    tools.map((tool) => runLocally([tool, tool === 'ssh' ? '-V' : '--version'])),
  );
  return Object.fromEntries(
    results.map(({ stdout, stderr }, index) => [tools[index], (stdout || stderr).split('\n')[0]]),
  );
}
