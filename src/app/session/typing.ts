import { stripVTControlCharacters } from 'node:util';
import type { Flavour } from '../../course/flavours.ts';
import type { Task } from '../../course/lesson.ts';
import { commandsFor, type PrintedCommand, type PrintedPlace } from '../../course/printed.ts';
import { partMissing } from '../../course/shape.ts';
import type { ShellResult } from '../../lab/machine.ts';
import { HalabError } from '../../util/errors.ts';
import { shellQuote } from '../../util/quote.ts';
import { waitFor } from '../../util/wait.ts';
import { whereTheServiceIs } from './active.ts';
import type { Session } from './session.ts';

/** What came of a command on one machine. */
export interface Typed {
  readonly machine: string;
  readonly command: PrintedCommand;
  readonly result: ShellResult;
  /** What the text shows and did not come; null: it came, or nothing is shown. */
  readonly missing: string | null;
}

/** How long a command may take, in milliseconds. */
const limit = 300_000;
/** How long somebody looks again and again for what the text shows. */
const patience = 120_000;

/** Commands that only look at something that changes by itself: typed again until they show what the text shows. */
const looks =
  /^(sudo )?(crm_mon|cl_status|ip -brief|cat \/proc\/|drbdadm (status|[cd]state)|systemctl (is-active|status)|corosync-|findmnt|curl|lost-records|lpstat|ls )/;
/** Commands that a learner ends by Ctrl-C. */
const endless = /^ping (-O|-D)|^while sleep|^sudo journalctl .*-f\b/;

/** Whether a command goes on until somebody ends it: then it is ended after some seconds, with the exit code 124. */
export const isEndless = ({ command }: PrintedCommand): boolean => endless.test(command);

/** Whether pcs or crm warned that it will not take a command in this form for ever. */
export const isDeprecated = ({ result }: Typed): boolean =>
  /^(Deprecation Warning|warning:.*\bdeprecated)\b/im.test(result.stdout);

/**
 * Types commands as a learner would, one after the other, as the user vagrant. A look is repeated until it shows what the
 * text says that it shows. What a command says of its end is for the caller to judge.
 */
export async function typeCommands(
  session: Session,
  commands: readonly PrintedCommand[],
  onTyped: (typed: Typed) => void = () => {},
): Promise<void> {
  for (const command of commands)
    for (const machine of await machinesOf(session, command.on)) {
      let typed = await typeOn(session, machine, command);
      const again = async (): Promise<true | null> => {
        typed = await typeOn(session, machine, command);
        return typed.missing === null ? true : null;
      };
      if (typed.missing !== null && looks.test(command.command))
        await waitFor(again, { timeoutMs: patience, intervalMs: 2000 });
      onTyped(typed);
    }
}

async function typeOn(
  { shell }: Session,
  machine: string,
  command: PrintedCommand,
): Promise<Typed> {
  const seconds = isEndless(command) ? 8 : limit / 1000 - 20;
  // Its input is its own: what a command reads from the keyboard must not be the script. Its two outputs are one, as on a screen.
  const input = `printf %s ${shellQuote(command.input ?? '')}`;
  const script = `${input} | timeout ${seconds} runuser --login vagrant --command ${shellQuote(command.command)} 2>&1`;
  const came = await shell.runAsRoot(machine, script, { timeout: limit });
  // crm colours its messages even where there is no terminal.
  const result = { ...came, stdout: stripVTControlCharacters(came.stdout) };
  const missing =
    command.shown.length === 0
      ? null
      : partMissing(command.shown, `${result.stdout}\n${result.stderr}`);
  return { machine, command, result, missing };
}

async function machinesOf(session: Session, on: PrintedPlace): Promise<readonly string[]> {
  const { machines } = session.lab;
  if (on === 'all') return machines.map(({ name }) => name);
  const nodes = machines.filter(({ role }) => role === 'node').map(({ name }) => name);
  if (on === 'nodes') return nodes;
  if (on !== 'active' && on !== 'idle') return [on];
  const active = whereTheServiceIs(await session.observe());
  if (active !== null) return on === 'active' ? [active] : nodes.filter((name) => name !== active);
  throw new HalabError('The text speaks of the node where the service is, and it is on none.', {
    next: 'halab status',
  });
}

/**
 * Does what the last hint of a task says, as it stands there.
 * @returns what was typed, and what came.
 */
export async function typeHint(session: Session, task: Task, flavour: Flavour): Promise<Typed[]> {
  const all: Typed[] = [];
  const commands = commandsFor(task.hints.at(-1) ?? '', flavour);
  await typeCommands(session, commands, (typed) => void all.push(typed));
  return all;
}

/** What was typed and came, for a report. */
export const protocolOf = (all: readonly Typed[]): string =>
  all
    .map(({ machine, command, result }) =>
      [
        `${machine}$ ${command.command}`,
        `${result.stdout}${result.stderr}`.trim(),
        ...(result.exitCode === 0 ? [] : [`exit code ${result.exitCode}`]),
      ].join('\n'),
    )
    .join('\n');
