import { resolve } from 'node:path';
import { collectReport } from '../../app/report/collect.ts';
import { observe } from '../../cluster/observe.ts';
import { readLab } from '../../lab/lab.ts';
import { providerOf } from '../../lab/providers/index.ts';
import { sshShell } from '../../lab/ssh.ts';
import { ExitCode, usageError, warnOnFailure } from '../../util/errors.ts';
import { runLocally } from '../../util/local-runner.ts';
import { inStep } from '../../util/step.ts';
import { renderText } from '../terminal/render.ts';
import { type GlobalOptions, labName, say, sayWhatStands } from './context.ts';
import { withProgress } from './with-progress.ts';

/** Writes one archive with all that is needed to find out what went wrong in a lab. Changes nothing. */
export async function report(global: GlobalOptions, file: string | undefined): Promise<ExitCode> {
  const name = labName(global);
  const lab = readLab(name);
  const time = new Date().toISOString().slice(0, 19).replaceAll(/[-:]/g, '').replace('T', '-');
  const archive = resolve(file ?? `halab-report-${name}-${time}.tar.gz`);
  if (!archive.endsWith('.tar.gz'))
    throw usageError('The report is a .tar.gz archive.', `halab report ${file}.tar.gz`);
  sayWhatStands(lab);
  const shell = sshShell(lab, runLocally);
  const silent = await withProgress(false, (emit) =>
    inStep(
      emit,
      { step: 'report', title: 'Collecting logs and states', estimateSeconds: 30 },
      async () => {
        const facts = {
          node: process.version,
          platform: `${process.platform} ${process.arch}`,
          versions: await versionsHere(),
          power: await warnOnFailure(providerOf(lab, runLocally).states(), (text) =>
            emit({ type: 'note', code: 'power-unknown', text }),
          ),
          state: await observe(shell, lab.machines),
        };
        return collectReport(lab, archive, { shell, run: runLocally, facts });
      },
    ),
  );
  if (silent.length > 0) say(renderText(`Without ${silent.join(', ')}: no answer from there.`));
  say(`Written: ${archive}`);
  say(
    renderText(
      'Passwords and private keys are left out. Look into it before you give it away: host names and addresses are in it.',
    ),
  );
  return ExitCode.success;
}

/** What the programs that a lab needs say of their versions. */
async function versionsHere(): Promise<Record<string, string | undefined>> {
  const tools = ['vagrant', 'qemu-system-x86_64', 'qemu-system-aarch64', 'virsh', 'ssh'];
  const said = await Promise.all(
    tools.map((tool) => runLocally([tool, tool === 'ssh' ? '-V' : '--version'])),
  );
  return Object.fromEntries(
    said.map(({ stdout, stderr }, at) => [tools[at], (stdout || stderr).split('\n')[0]]),
  );
}
