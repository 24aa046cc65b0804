import { stripVTControlCharacters } from 'node:util';
import type { Flavour } from '../../course/model/flavours.ts';
import type { Task } from '../../course/model/lesson.ts';
import {
  type CommandTarget,
  extractCommandsForFlavour,
  FIRST_NODE,
  type LessonCommand,
} from '../../course/text/extract-commands.ts';
import { findMissingOutput } from '../../course/text/match-output.ts';
import { repeatUntilMatch } from '../../course/text/solution-sections.ts';
import type { ShellResult } from '../../lab/state/machine.ts';
import { findServiceNode } from '../../trial/active-node.ts';
import { HalabError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { shellQuote } from '../../util/quote.ts';
import { scaleTimeout } from '../../util/timeouts.ts';
import { waitFor } from '../../util/wait.ts';
import type { Session } from '../course/session.ts';

/** The result of running a lesson command on one machine. */
export interface CommandRun {
  readonly machine: string;
  readonly command: LessonCommand;
  readonly result: ShellResult;
  /**
   * The first expected fragment that the output lacks, or null if the output matches or none is
   * expected.
   */
  readonly missingOutput: string | null;
}

/** The time limit for one command. */
const COMMAND_TIMEOUT_MS = 300_000;
/** How long a status command is retried until its output matches the lesson. */
const RETRY_TIMEOUT_MS = 120_000;

/**
 * Matches read-only commands whose output changes as the cluster settles, so they are safe to
 * retry.
 */
const statusCommands =
  /^(sudo )?(crm_mon|cl_status|journalctl (?!.*-f\b)|ip -brief|cat \/proc\/|drbdadm (status|[cd]state)|systemctl (is-active|status)|corosync-|findmnt|curl|lost-records|count-orders|lpstat|multipath -ll|mpathpersist --in |cat \/var\/log\/|dlm_tool (ls|status)|ipvsadm (-L|--list)|ls |\/etc\/ha\.d\/resource\.d\/.* status$)/;
/** Matches commands that run until the learner presses Ctrl-C. */
const endlessCommands = /^ping (-O|-D)|^while sleep|^sudo journalctl .*-f\b/;

/**
 * Returns true if a shell command shown in a lesson never exits by itself, such as `journalctl -f`.
 * When halab runs such a command, halab stops it after eight seconds. The exit code is then 124.
 */
export const runsUntilInterrupted = ({ command }: LessonCommand): boolean =>
  endlessCommands.test(command);

/** Returns whether pcs or crm printed a deprecation warning for the command. */
export const hasDeprecationWarning = ({ result }: CommandRun): boolean =>
  /^(Deprecation Warning|warning:.*\bdeprecated)\b/im.test(result.stdout);

/**
 * Runs the commands that a lesson shows, in order, as the user "vagrant", just as a learner would.
 * A read-only status command such as `crm_mon` is retried until its output matches the output shown
 * in the lesson. A non-zero exit code is not an error here; `onRun` receives each result.
 */
export async function runLessonCommands(
  session: Session,
  commands: readonly LessonCommand[],
  onRun: (run: CommandRun) => void = () => {},
): Promise<void> {
  for (const command of commands)
    for (const machine of await resolveTarget(session, command.on)) {
      let run = await runOnMachine(session, machine, command);
      const retry = async (): Promise<true | null> => {
        run = await runOnMachine(session, machine, command);
        return run.missingOutput === null ? true : null;
      };
      if (run.missingOutput !== null && statusCommands.test(command.command))
        await waitFor(retry, { timeoutMs: RETRY_TIMEOUT_MS, intervalMs: 2000 });
      onRun(run);
    }
}

async function runOnMachine(
  { shell }: Session,
  machine: string,
  command: LessonCommand,
): Promise<CommandRun> {
  const timeoutSeconds = runsUntilInterrupted(command)
    ? 8
    : scaleTimeout(COMMAND_TIMEOUT_MS / 1000 - 20);
  // Give the command its own stdin, so that it cannot consume this script. Merge stderr into
  // stdout, as a terminal does.
  const input = `printf %s ${shellQuote(command.input ?? '')}`;
  const wait =
    command.until === undefined ? '' : `${repeatUntilMatch(command.command, command.until)}\n`;
  const script = `${input} | timeout ${timeoutSeconds} runuser --login vagrant --command ${shellQuote(wait + command.command)} 2>&1`;
  const rawResult = await shell.runAsRoot(machine, script, { timeoutMs: COMMAND_TIMEOUT_MS });
  // crm prints colours even without a terminal.
  const result = { ...rawResult, stdout: stripVTControlCharacters(rawResult.stdout) };
  const missing =
    command.expectedOutput.length === 0
      ? null
      : findMissingOutput(command.expectedOutput, `${result.stdout}\n${result.stderr}`);
  return { machine, command, result, missingOutput: missing };
}

/**
 * Returns the names of the machines that targets such as `active` stand for at this moment.
 * @throws HalabError if a target depends on the service, and no node runs the service.
 */
export const resolveTargets = async (
  session: Session,
  on: readonly CommandTarget[],
): Promise<string[]> =>
  (await Promise.all(on.map((target) => resolveTarget(session, target)))).flat();

async function resolveTarget(session: Session, on: CommandTarget): Promise<readonly string[]> {
  const { machines } = session.lab;
  if (on === 'all') return machines.map(({ name }) => name);
  const nodes = machines.filter(({ role }) => role === 'node').map(({ name }) => name);
  if (on === 'nodes') return nodes;
  if (on === FIRST_NODE) return nodes.slice(0, 1);
  if (on !== 'active' && on !== 'idle') return [on];
  const active = findServiceNode(await session.observe(), machines);
  if (active !== null) return on === 'active' ? [active] : nodes.filter((name) => name !== active);
  throw new HalabError(
    'Cannot run a command from the lesson. The command needs the clustered service to be running, but no node is running that service.',
    {
      next: halabCommand(session.lab.state.name, 'status'),
    },
  );
}

/**
 * Runs the shell commands from a task's last hint on the VMs, and returns the results. Each task
 * has a series of hints for the learner, and the last hint shows the commands to type.
 */
export async function runLastHint(
  session: Session,
  task: Task,
  flavour: Flavour,
): Promise<CommandRun[]> {
  const runs: CommandRun[] = [];
  const commands = extractCommandsForFlavour(task.hints.at(-1) ?? '', flavour);
  await runLessonCommands(session, commands, (run) => void runs.push(run));
  return runs;
}

/** Formats command results as a terminal transcript, with any non-zero exit codes. */
export const formatTranscript = (runs: readonly CommandRun[]): string =>
  runs
    .map(({ machine, command, result }) =>
      [
        `${machine}$ ${command.command}`,
        `${result.stdout}${result.stderr}`.trim(),
        ...(result.exitCode === 0 ? [] : [`exit code ${result.exitCode}`]),
      ].join('\n'),
    )
    .join('\n');
