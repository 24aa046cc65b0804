// The program through which vagrant/provider.rb uses the engine:
// `node vagrant-bridge.js LAB ACTION MACHINE [ARGUMENT...]`. It exits with 1 and a message on
// stderr if the action fails.

import { readFileSync, rmSync } from 'node:fs';
import { explainFileSystemError, HalabError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { runLocally } from '../../util/local-runner.ts';
import { formatShellCommand } from '../../util/quote.ts';
import { loadShellScript } from '../../util/shell-script.ts';
import { waitFor } from '../../util/wait.ts';
import { createEngine } from '../engine/create-engine.ts';
import { createFromBox, createFromImage } from '../engine/disks.ts';
import { getConsoleLog, getMachineDir } from '../engine/files.ts';
import { createOperate, readPowerState } from '../engine/power.ts';
import { isPoweredOn } from '../engine/processes.ts';
import { isClone } from '../image/link.ts';
import { readLabImage } from '../image/store.ts';
import { closeAllConnections, forgetMachine } from '../ssh/ssh.ts';
import { readLab } from '../state/lab.ts';
import { SHUTDOWN_TIMEOUT_MS, waitUntilOff } from './tear-down.ts';

/** An emulated machine boots in 40 s, or in 150 s on a busy host. */
const BOOT_TIMEOUT_MS = 300_000;

const [labName = '', action = '', name = '', ...args] = process.argv.slice(2);
const lab = readLab(labName);
const engine = createEngine(lab, runLocally);
const operate = createOperate(lab, runLocally);

/** Waits for the guest agent, and runs an idempotent script. */
async function runAfterBoot(script: string): Promise<void> {
  const attempt = async () => {
    const result = await engine.agent.runAsRoot(name, script, { timeoutMs: BOOT_TIMEOUT_MS });
    return result.reached || !isPoweredOn(lab, name) ? result : null;
  };
  const result = await waitFor(attempt, { timeoutMs: BOOT_TIMEOUT_MS, intervalMs: 200 });
  if (result?.reached !== true)
    throw new HalabError(`${name} did not boot.`, {
      reason: `Its console is logged in ${getConsoleLog(lab, name)}.`,
    });
  if (result.exitCode !== 0)
    throw new HalabError(`A script failed on ${name}.`, { reason: result.stderr.trim() });
}

const waitForBoot = (): Promise<void> =>
  runAfterBoot(loadShellScript('lab/lifecycle/scripts/wait-for-boot.sh'));

async function create(boxDir = ''): Promise<void> {
  await forgetMachine(lab, name, runLocally);
  const image = readLabImage(lab);
  if (image !== null) return createFromImage(lab, runLocally, name, image);
  if (!isClone(lab) && boxDir !== '') return createFromBox(lab, runLocally, name, boxDir);
  throw new HalabError(`Cannot create ${name}, because the lab's box or image is missing.`, {
    next: halabCommand(labName, isClone(lab) ? 'reset' : 'up'),
  });
}

async function powerOff(): Promise<void> {
  await engine.powerOff(name);
  await closeAllConnections(lab, name, runLocally);
}

const actions: Readonly<Record<string, (...args: string[]) => Promise<void>>> = {
  state: async () => console.log(await readPowerState(lab, name)),
  create: (boxDir) => operate(name, 'create', () => create(boxDir)),
  async start() {
    await Promise.all([engine.prepare(), engine.start(name)]);
  },
  wait: waitForBoot,
  async 'first-boot'() {
    await waitForBoot();
    if (isClone(lab))
      await runAfterBoot(loadShellScript('lab/lifecycle/scripts/renew-host-key.sh'));
  },
  provision: (path = '', ...variables) =>
    runAfterBoot(`${formatShellCommand(['export', ...variables])}\n${readFileSync(path, 'utf8')}`),
  async halt() {
    // Ignore the result: the agent may stop before it responds.
    await engine.agent.runAsRoot(name, 'systemctl poweroff --no-block');
    await waitUntilOff(engine, [name], { timeoutMs: SHUTDOWN_TIMEOUT_MS });
    await powerOff();
  },
  'power-off': powerOff,
  async destroy() {
    await powerOff();
    await operate(name, 'remove', async (machine) => {
      // The fence device may have started the machine again.
      await machine.stop();
      rmSync(getMachineDir(lab, name), { recursive: true, force: true });
    });
  },
};

try {
  const perform = actions[action];
  if (perform === undefined) throw new Error(`Internal error: unknown action "${action}".`);
  await perform(...args);
} catch (error) {
  const explained = error instanceof HalabError ? error : explainFileSystemError(error);
  if (explained === null) throw error;
  console.error([explained.message, explained.reason, explained.next].filter(Boolean).join('\n'));
  process.exitCode = 1;
}
