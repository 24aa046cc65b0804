import { resolve } from 'node:path';
import { writeReport } from '../../app/diagnosis/write-report.ts';
import { readLab } from '../../lab/state/lab.ts';
import { usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { formatShellCommand } from '../../util/quote.ts';
import { type GlobalOptions, getLabName, print, printActiveFaults, printText } from '../context.ts';
import { withProgress } from '../with-progress.ts';

/**
 * Writes a .tar.gz archive with the logs and state needed to troubleshoot a lab. It does not modify
 * the lab.
 */
export async function runReportCommand(
  global: GlobalOptions,
  file: string | undefined,
): Promise<void> {
  const labName = getLabName(global);
  const lab = readLab(labName);
  const time = new Date().toISOString().slice(0, 19).replaceAll(/[-:]/g, '').replace('T', '-');
  const archive = resolve(file ?? `halab-report-${labName}-${time}.tar.gz`);
  if (!archive.endsWith('.tar.gz'))
    throw usageError(
      'The name of the report file must end in .tar.gz.',
      halabCommand(labName, formatShellCommand(['report', `${file}.tar.gz`])),
    );
  printActiveFaults(lab);
  const unreachable = await withProgress({ labName }, (emit) => writeReport(lab, archive, emit));
  if (unreachable.length > 0)
    printText(
      `The report has no data from these VMs, because they did not respond: ${unreachable.join(', ')}.`,
    );
  print(`Wrote ${archive}`);
  printText(
    'halab removed the passwords and private keys that it recognised. The archive contains host names and addresses, so review it before you share it.',
  );
}
