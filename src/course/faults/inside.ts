import { HalabError } from '../../util/errors.ts';
import { shellQuote } from '../../util/quote.ts';
import type { FaultAtWork, FaultKind, Parameters } from './kind.ts';

/** A fault by scripts on the machine, as root. They are told the device and the fault's parameters as variables. */
export interface Scripts {
  readonly begin: string;
  /** Must do no harm when there is nothing to end. */
  readonly end: string;
}

/** What a script is told. */
export interface Told {
  /** Device of the cluster network. */
  readonly device: string;
  readonly parameters: Parameters;
}

const variables = ({ device, parameters }: Told): string =>
  Object.entries({ device, ...parameters })
    .map(([name, value]) => `${name}=${shellQuote(value)}`)
    .join(' ');

/** The name of the timer on the machine that undoes a fault. */
const timerOf = (kind: string): string => `halab-undo-${kind}`;

/** The script that begins a fault; where it lasts for a time only, the timer that ends it is armed first. */
export function beginScript(
  kind: string,
  { begin, end }: Scripts,
  told: Told,
  lasts: number | null,
): string {
  const arm =
    lasts === null
      ? ''
      : `systemctl stop ${timerOf(kind)}.timer 2>/dev/null
systemd-run --quiet --unit=${timerOf(kind)} --on-active=${lasts} --timer-property=AccuracySec=1s bash -c ${shellQuote(`${variables(told)}; ${end}`)} || exit 1\n`;
  return `${variables(told)}\n${arm}set -e\n${begin}\n`;
}

/** The script that ends a fault before its time. */
export const endScript = (kind: string, { end }: Scripts, told: Told): string =>
  `${variables(told)}\n${end}\nsystemctl stop ${timerOf(kind)}.timer 2>/dev/null || true\n`;

/** Runs a script of a fault. @throws HalabError with what the machine said. */
export async function runScript(
  { shell, machine }: Pick<FaultAtWork, 'shell' | 'machine'>,
  script: string,
  { message, next, timeout }: { message: string; next: string; timeout: number },
): Promise<void> {
  const result = await shell.runAsRoot(machine, script, { timeout });
  if (result.reached && result.exitCode === 0) return;
  throw new HalabError(message, { reason: (result.stderr || result.stdout).trim(), next });
}

/** `begin` of a kind by scripts. */
export const beginInside =
  (kind: string, scripts: Scripts): FaultKind['begin'] =>
  (fault) =>
    runScript(fault, beginScript(kind, scripts, fault, fault.lasts), {
      message: `The fault ${kind} does not work on ${fault.machine}.`,
      next: 'halab fault --undo',
      timeout: 60_000,
    });

/** Runs what ends a fault by scripts, as soon as the machine answers: fencing may have rebooted it meanwhile. */
export const endInside = (kind: string, scripts: Scripts, fault: FaultAtWork): Promise<void> =>
  fault.back([], endScript(kind, scripts, fault));

/** A kind that is all scripts: its way in, its way back, and its timer on the machine. */
export const inside = (
  kind: string,
  scripts: Scripts,
): Pick<FaultKind, 'begin' | 'undo' | 'endsInside'> => ({
  endsInside: true,
  begin: beginInside(kind, scripts),
  undo: (fault) => endInside(kind, scripts, fault),
});
