import type { CommandResult, Runner } from '../../util/run.ts';
import { testAccelerator } from './accelerator.ts';
import type { DoctorResult } from './doctor-result.ts';
import { readHostFacts } from './facts.ts';
import { identifyOs } from './os.ts';
import type { HostCheckDeps, HostCheckOptions, HostContext } from './requirement.ts';
import { checkAcceleration } from './requirements/acceleration.ts';
import { checkLogout } from './requirements/logout.ts';
import { checkPlatform } from './requirements/platform.ts';
import {
  checkBoxTools,
  checkQemu,
  checkQemuBuild,
  checkQemuImg,
  checkSsh,
  checkVagrant,
} from './requirements/programs.ts';
import { checkDisk, checkMemory } from './requirements/system.ts';
import { checkWsl } from './requirements/wsl.ts';
import { markTimedOutChecks, trackTimeouts } from './timeouts.ts';

const checks = [
  checkPlatform,
  checkWsl,
  checkQemu,
  checkQemuImg,
  checkQemuBuild,
  checkVagrant,
  checkSsh,
  checkAcceleration,
  checkMemory,
  checkDisk,
  checkLogout,
  checkBoxTools,
];

const defaultDeps: HostCheckDeps = { readFacts: readHostFacts, testAccelerator };

/**
 * The default time limit of a command. A check ends as soon as its command does, so a long limit
 * costs nothing on an idle host and lets a busy host finish.
 */
const COMMAND_TIMEOUT_MS = 120_000;

/**
 * Checks whether the host meets all requirements for running a lab. Returns the results in the
 * order in which the user should fix the problems. If a check's command times out, the result has
 * the status "unknown".
 * The checks run concurrently. The accelerator's test caches its result in `options.dataDir`.
 */
export async function checkHost(
  run: Runner,
  options: HostCheckOptions,
  deps: HostCheckDeps = defaultDeps,
): Promise<DoctorResult[]> {
  const facts = deps.readFacts(options.dataDir);
  const os = identifyOs(facts);
  const host: HostContext = { run: createSharedRunner(run), options, facts, os, deps };
  const selected = facts.platform === 'win32' ? [checkPlatform] : checks;
  const outcomes = await Promise.all(selected.map((check) => trackTimeouts(host, check)));
  return markTimedOutChecks(outcomes, options.labName);
}

/**
 * Wraps a command runner for use by all host checks. The wrapper adds the sbin directories to PATH
 * and sets the default timeout. The wrapper also caches each command's result, because several
 * checks run the same command, such as `qemu-system-x86_64 --version`.
 */
function createSharedRunner(run: Runner): Runner {
  // Debian leaves sbin, which holds mke2fs, out of an ordinary user's PATH.
  const env = { PATH: `${process.env.PATH ?? ''}:/usr/local/sbin:/usr/sbin:/sbin` };
  const results = new Map<string, Promise<CommandResult>>();
  return (command, options = {}) => {
    const key = JSON.stringify([command, options.cwd, options.env]);
    const result =
      results.get(key) ??
      run(command, { timeoutMs: COMMAND_TIMEOUT_MS, ...options, env: { ...env, ...options.env } });
    results.set(key, result);
    return result;
  };
}
