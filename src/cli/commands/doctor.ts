import { cpus } from 'node:os';
import { diagnoseLab } from '../../app/diagnosis/doctor.ts';
import { planSelfTestLab, runSelfTest } from '../../app/diagnosis/self-test.ts';
import { createImageContext } from '../../app/images/context.ts';
import { assessHost, fixHost } from '../../app/lab/preflight.ts';
import { findPendingStartup, formatPendingStartup } from '../../app/lab/startup.ts';
import { type DoctorResult, isBlocking, isInstallable } from '../../lab/host/doctor-result.ts';
import { describePlan } from '../../lab/host/fix.ts';
import { type Lab, labExists, readLabOrStub, runsIncidents } from '../../lab/state/lab.ts';
import { ExitCode, usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { getPackageVersion } from '../../util/paths.ts';
import { isInteractive } from '../../util/tty.ts';
import {
  type GlobalOptions,
  getLabName,
  print,
  printActiveFaults,
  printJson,
  printText,
} from '../context.ts';
import { createInterruptSignal } from '../interrupt.ts';
import { confirm } from '../terminal/prompt.ts';
import { renderDoctorResults } from '../terminal/render/doctor.ts';
import { renderSelfTest } from '../terminal/render/self-test.ts';
import { withProgress } from '../with-progress.ts';

interface DoctorOptions {
  readonly fix: boolean;
  readonly selfTest: boolean;
  readonly json: boolean;
}

/**
 * Checks the host's requirements and, with `--fix`, installs what is missing. If the lab exists,
 * this also diagnoses its VMs and cluster. Returns exit code 3 if the host still cannot run a lab.
 */
export async function runDoctorCommand(
  global: GlobalOptions,
  options: DoctorOptions,
): Promise<ExitCode> {
  const signal = createInterruptSignal();
  if (options.selfTest) return runSelfTestCommand(global, options, signal);
  const labName = getLabName(global);
  const lab = readLabOrStub(labName);
  const results = await checkAndFixHost(lab, global, options, signal);
  const ready = !results.some(isBlocking);
  // Print this before contacting the VMs, which may fail.
  if (!options.json) printActiveFaults(lab);
  const labResults = await diagnoseLab(lab, ready);
  const pendingStartup = labExists(labName) ? findPendingStartup(lab) : null;
  const exitCode = ready ? ExitCode.success : ExitCode.error;
  if (options.json) {
    const { activeFaults, pendingCheckpoint } = lab.state;
    const startup = pendingStartup?.phase ?? null;
    printJson({ ready, results, labResults, startup, activeFaults, pendingCheckpoint });
    return exitCode;
  }
  if (labResults.length > 0) print(`\nLab "${labName}":\n${renderDoctorResults(labResults)}`);
  if (!ready) {
    if (!options.fix && results.some(isInstallable))
      printText(`\nTo install what is missing, run: ${halabCommand(labName, 'doctor --fix')}`);
  } else if (results.some(({ status }) => status === 'unknown')) {
    printText('\nNo problems were found on this host, but some requirements could not be checked.');
  } else if (
    pendingStartup !== null &&
    (pendingStartup.phase === 'starting' || runsIncidents(lab.state))
  ) {
    printText(`\nThis host can run a lab. ${formatPendingStartup(pendingStartup)}`);
  } else {
    printText(`\nThis host can run a lab. To start, run: ${halabCommand(labName)}`);
  }
  return exitCode;
}

/** Checks the host, and then tests it with VMs. Returns exit code 3 unless every test passes. */
async function runSelfTestCommand(
  global: GlobalOptions,
  options: DoctorOptions,
  signal: AbortSignal,
): Promise<ExitCode> {
  const { json } = options;
  const results = await checkAndFixHost(planSelfTestLab(), global, options, signal);
  if (results.some(isBlocking)) {
    if (json) printJson({ ready: false, results, selfTest: null });
    else
      printText(
        `\nThe self-test cannot run yet. Try: ${halabCommand(null, 'doctor --fix --self-test')}`,
      );
    return ExitCode.error;
  }
  const selfTest = await withProgress({ labName: null, json }, (emit) =>
    runSelfTest(createImageContext({ emit, signal })),
  );
  const ready = selfTest.results.every(({ status }) => status === 'passed');
  const cpu = `${cpus().length} ${process.arch} CPUs (${cpus()[0]?.model ?? 'unknown'})`;
  const host = { version: getPackageVersion(), cpu, hostResults: results };
  if (json) printJson({ ready, ...host, selfTest });
  else print(`\n${renderSelfTest(selfTest, host)}`);
  return ready ? ExitCode.success : ExitCode.error;
}

/**
 * Checks the host's requirements and prints the results. With `--fix`, it asks for confirmation,
 * installs what is missing, and checks again. Returns the results of the last check.
 */
async function checkAndFixHost(
  lab: Lab,
  { lab: labName, yes }: GlobalOptions,
  options: DoctorOptions,
  signal: AbortSignal,
): Promise<readonly DoctorResult[]> {
  const { json } = options;
  const { results, plan } = await assessHost(lab, signal);
  if (!json) print(renderDoctorResults(results));
  if (!options.fix || plan === null) return results;
  if (!yes && !isInteractive())
    throw usageError(
      'Installing packages needs confirmation, but there is no terminal to prompt in.',
      halabCommand(labName, 'doctor --fix --yes'),
    );
  if (!yes && !(await confirm(describePlan(plan)))) return results;
  const newResults = await withProgress({ labName, json }, (emit) =>
    fixHost(lab, plan, emit, signal),
  );
  if (!json) print(`\n${renderDoctorResults(newResults)}`);
  return newResults;
}
