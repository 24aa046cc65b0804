import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { resolveMachineNames } from '../../checks/machines.ts';
import { expandMachineVariables } from '../../course/scenario/files.ts';
import type { Scenario } from '../../course/scenario/load.ts';
import { DEFAULT_MIRROR, getDebianMirror } from '../../lab/box/debian-mirror.ts';
import { formatAnsibleInventory, formatSshConfig } from '../../lab/ssh/export.ts';
import { type Lab, labFiles } from '../../lab/state/lab.ts';
import { writeFileDurably } from '../../util/durable-file.ts';
import { HalabError } from '../../util/errors.ts';
import { forEachMachine } from '../../util/for-each-machine.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { stripControlChars } from '../../util/sanitize.ts';
import { loadShellScript } from '../../util/shell-script.ts';
import { runStep } from '../../util/step.ts';
import type { ImageContext } from '../images/context.ts';
import type { LabHandle } from '../lab/handle.ts';
import { GUEST_PROXY_URL, withProxy } from './proxy.ts';

/** Bash scripts by machine, which run as root at the same time, or a command for the host. */
export type SetupStep = { readonly title: string } & (
  | { readonly scripts: Readonly<Record<string, string>> }
  | { readonly host: string; readonly inputsHash: string }
);

const STEP_TIMEOUT_MS = 30 * 60_000;

const getLogFile = (lab: Lab): string => join(labFiles.logs(lab), 'setup.log');

const loadScript = (name: string, inputs: Record<string, string>): string =>
  loadShellScript(`app/scenarios/scripts/${name}.sh`, inputs);

/** Defines a step for the machines whose script is not empty. Returns no step if all are empty. */
function defineGuestStep(
  lab: Lab,
  title: string,
  getScript: (machine: string) => string,
): SetupStep[] {
  const entries = lab.machines
    .map(({ name }) => [name, expandMachineVariables(getScript(name), lab, name)])
    .filter(([, script]) => script);
  return entries.length === 0 ? [] : [{ title, scripts: Object.fromEntries(entries) }];
}

/**
 * Lists the steps of a scenario's set-up, in groups that are each saved as a lab image. Packages
 * have their own group, because they take longest and change least often.
 */
export function listSetupLayers(lab: Lab, scenario: Scenario): SetupStep[][] {
  const selects = (on: string | string[], name: string): boolean =>
    resolveMachineNames(on, lab.machines).includes(name);
  const { minBootSeconds } = scenario;
  const hosts = lab.machines.map(({ ip, name }) => `${ip} ${name}`).join('\n');
  const preparation = defineGuestStep(lab, 'Preparing the machines', () =>
    scenario.from === null ? loadScript('prepare-machine', { hosts }) : '',
  );
  const installation = defineGuestStep(lab, 'Installing the packages', (name) => {
    const packages = scenario.packages
      .flatMap(({ on, install }) => (selects(on, name) ? install : []))
      .join(' ');
    return packages && loadScript('install-packages', { packages });
  });
  const configuration = [
    ...defineGuestStep(lab, 'Copying the files', (name) =>
      scenario.files
        .map(({ machine, ...file }) => (machine === name ? loadScript('write-file', file) : ''))
        .join(''),
    ),
    ...scenario.setup.flatMap(({ on = [], run = '', host }, index) => {
      const title = `Set-up step ${index + 1}`;
      if (host !== undefined) return { title, host, inputsHash: scenario.hostInputsHash };
      return defineGuestStep(lab, title, (name) => (selects(on, name) ? run : ''));
    }),
    ...defineGuestStep(lab, 'Delaying the boots', (name) =>
      minBootSeconds && selects('nodes', name)
        ? loadScript('delay-boot', { seconds: String(minBootSeconds) })
        : '',
    ),
  ];
  return installation.length === 0
    ? [[...preparation, ...configuration]]
    : [[...preparation, ...installation], configuration];
}

/**
 * Runs set-up steps, with access to Debian's mirror and to the scenario's `outsideAccess`.
 * @throws HalabError if a step fails or the signal aborts.
 */
export async function runSetup(
  handle: LabHandle,
  scenario: Scenario,
  steps: readonly SetupStep[],
  context: ImageContext,
): Promise<void> {
  const { lab } = handle;
  const mirror = getDebianMirror();
  const localNames = [
    ...lab.machines.map(({ name }) => name),
    ...Object.values(lab.variables).filter((value) => value.includes('.')),
  ];
  const noProxy = [...new Set(['localhost', '127.0.0.1', ...localNames])].join(',');
  const setProxy = async (url: string): Promise<void> => {
    const script = loadScript('use-proxy', { proxy_url: url, no_proxy: noProxy, mirror });
    await forEachMachine(
      lab.machines.map(({ name }) => name),
      async (name) => {
        await runInGuest(handle, 'Configuring the proxy', name, script, context.signal);
        // sshd reads /etc/environment once for each connection.
        await handle.connections.closeAll(name);
      },
    );
  };
  const mirrors = [mirror, DEFAULT_MIRROR].map((url) => new URL(url).host);
  context.emit({
    type: 'note',
    code: 'setup-log',
    text: `The output of each finished step goes to ${getLogFile(lab)}`,
  });
  await withProxy(lab, { mirrors, outsideAccess: scenario.outsideAccess }, context, async () => {
    await setProxy(GUEST_PROXY_URL);
    for (const step of steps) await runSetupStep(handle, scenario, step, context);
    await setProxy('');
  });
}

function runSetupStep(
  handle: LabHandle,
  { dir }: Scenario,
  step: SetupStep,
  context: ImageContext,
) {
  const { emit, run, signal } = context;
  const { lab } = handle;
  const { title } = step;
  if ('host' in step)
    emit({ type: 'note', code: 'host-command', text: `Running on this host: ${step.host}` });
  return runStep(emit, { step: 'setup', title }, async (reportProgress) => {
    if ('scripts' in step) {
      await forEachMachine(Object.keys(step.scripts), (name) =>
        runInGuest(handle, title, name, step.scripts[name] ?? '', signal),
      );
      return;
    }
    const env = {
      ANSIBLE_INVENTORY: join(lab.dir, 'inventory.yaml'),
      HALAB_SSH_CONFIG: join(lab.dir, 'exported-ssh-config'),
    };
    writeFileDurably(env.ANSIBLE_INVENTORY, formatAnsibleInventory(lab));
    writeFileDurably(env.HALAB_SSH_CONFIG, formatSshConfig(lab));
    const lines: string[] = [];
    const onLine = (line: string): void => {
      lines.push(line);
      if (line.trim() !== '')
        reportProgress(stripControlChars(line).replace(/(?<=^.{120}).+/, '...'));
    };
    const { exitCode, stderr } = await run(['bash', '-ec', `exec 2>&1\n${step.host}`], {
      cwd: dir,
      env,
      onLine,
      ...(signal && { signal }),
    });
    throwIfAborted(signal);
    recordResult(lab, step.title, 'this host', { exitCode, stdout: lines.join('\n'), stderr });
  });
}

async function runInGuest(
  { lab, shell }: LabHandle,
  title: string,
  machine: string,
  script: string,
  signal?: AbortSignal,
) {
  const preamble = 'exec 2>&1; set -e; export DEBIAN_FRONTEND=noninteractive';
  const result = await shell.runAsRoot(machine, `${preamble}\n${script}`, {
    timeoutMs: STEP_TIMEOUT_MS,
    signal,
  });
  throwIfAborted(signal);
  recordResult(lab, title, machine, result);
}

/** Appends the output of a step to the lab's set-up log. Throws a HalabError if the step failed. */
function recordResult(
  lab: Lab,
  title: string,
  place: string,
  { exitCode, stdout, stderr }: { exitCode: number | null; stdout: string; stderr: string },
): void {
  const logFile = getLogFile(lab);
  const output = stripControlChars(`${stdout}\n${stderr}`).trim();
  appendFileSync(logFile, `== ${title} on ${place}\n${output}\n`, { mode: 0o600 });
  if (exitCode === 0) return;
  const tail = output.split('\n').slice(-12).join('\n').slice(-2000);
  throw new HalabError(
    `${title} failed on ${place}${exitCode === null ? '' : ` with exit code ${exitCode}`}.`,
    {
      reason: `${tail}\nThe whole output is in ${logFile}`.trim(),
    },
  );
}
