import type { SelfTestReport } from '../../../app/diagnosis/self-test.ts';
import type { DoctorResult } from '../../../lab/host/doctor-result.ts';
import { accelerators } from '../../../lab/state/accelerator.ts';
import { stripControlChars } from '../../../util/sanitize.ts';

/** The host checks whose results identify the host and its software. */
const reportedChecks = ['platform', 'node', 'qemu', 'vagrant', 'ssh', 'memory'];

/** Renders the result of the self-test as plain text for a bug report. */
export function renderSelfTest(
  { arch, accelerator, results, logArchive }: SelfTestReport,
  {
    version,
    cpu,
    hostResults,
  }: { version: string; cpu: string; hostResults: readonly DoctorResult[] },
): string {
  const hasPassed = results.every(({ status }) => status === 'passed');
  const lines = [
    `halab ${version} self-test: ${hasPassed ? 'passed' : 'failed'}`,
    ...hostResults.filter(({ id }) => reportedChecks.includes(id)).map(({ found }) => `  ${found}`),
    `  ${cpu}`,
    `  ${arch} VMs with ${accelerators[accelerator].title}`,
    '',
    ...results.flatMap(({ name, status, seconds, detail }) => [
      `  ${name.padEnd(12)}${status}${status === 'skipped' ? '' : `${seconds.toFixed(1).padStart(8)} s`}`,
      ...(detail?.split('\n') ?? []).map((line) => `    ${line}`),
    ]),
    ...(logArchive === null ? [] : ['', `Attach the logs to your bug report: ${logArchive}`]),
  ];
  return lines.map((line) => stripControlChars(line)).join('\n');
}
