import { randomBytes } from 'node:crypto';
import type { OutageSpec } from '../../course/lesson.ts';
import type { Shell } from '../../lab/machine.ts';
import { HalabError } from '../../util/errors.ts';
import type { Stretch } from '../../util/events.ts';
import { formatShellCommand, shellQuote } from '../../util/quote.ts';
import { waitFor } from '../../util/wait.ts';
import { type Answered, rowOf } from './row.ts';

/** Seconds between two samples. */
const pingInterval = 0.1;
/** Each sample starts a command: under emulation two a second take a quarter of a core from the cluster. */
const askInterval = 1;

/** What a client saw. */
export interface Outage {
  /** The longest time without an answer, in seconds on the client's clock; 0 when no sample was lost. */
  readonly seconds: number;
  /** How long ago it ended when the measurement was read, in seconds; 0 when it was not over. */
  readonly endedAgo: number;
  /** false: there was no answer at the end. */
  readonly recovered: boolean;
  readonly samples: number;
  readonly lost: number;
  /** The samples in the outage and around it. */
  readonly row: readonly Stretch[];
}

/** A running measurement. */
export interface Probe {
  /** The outage so far. */
  read(): Promise<Outage>;
  /** Ends the measurement and returns what it saw. */
  stop(): Promise<Outage>;
}

/** What the client does, in words. */
export const whatIsAsked = ({ ping, ask = '' }: OutageSpec): string =>
  ping === undefined ? `${ask.trim()} (once a second)` : `ping ${ping} (ten times a second)`;

/** What asks an address again and again, so many seconds apart. ping(8) keeps its own time, and tells of each sample on a line. */
export const pinging = (address: string, interval: number): string =>
  `ping -n -D -O -i ${interval} ${formatShellCommand([address])}`;

/** What runs on the client. A command's start and end are written down around it. */
function sampler({ ping, ask = '' }: OutageSpec): string {
  if (ping !== undefined) return pinging(ping, pingInterval);
  const loop = `while :; do
  begin=$EPOCHREALTIME
  if (eval "$1") > /dev/null 2>&1 < /dev/null; then word=yes; else word=no; fi
  echo "$word $begin $EPOCHREALTIME"
  sleep ${askInterval}
done`;
  return `bash -c ${shellQuote(loop)} sampler ${shellQuote(ask)}`;
}

/**
 * Starts asking for a service again and again from a machine of the lab. The samples are taken and
 * timed there, by a unit of the machine's own, so that neither halab nor another clock has a part in
 * the figure. The unit ends by itself after 15 minutes.
 * @throws HalabError when there is no answer to begin with.
 */
export async function startProbe(shell: Shell, client: string, spec: OutageSpec): Promise<Probe> {
  const unit = `halab-probe-${randomBytes(4).toString('hex')}`;
  const log = `/run/${unit}.log`;
  const started = await shell.runAsRoot(
    client,
    `systemd-run --quiet --collect --expand-environment=no --unit=${unit} --property=RuntimeMaxSec=900 --property=KillSignal=SIGKILL --property=StandardOutput=file:${log} ${sampler(spec)}`,
  );
  if (!started.reached || started.exitCode !== 0) {
    throw new HalabError(`The outage cannot be measured from ${client}.`, {
      reason: started.stderr,
      next: 'halab status',
    });
  }
  const readLog = spec.ping === undefined ? readAskLog : readPingLog;
  const read = async (then = ''): Promise<Outage> => {
    const result = await shell.runAsRoot(
      client,
      `echo "asked $EPOCHREALTIME"\n${then}\ncat ${log}; echo "now $EPOCHREALTIME"`,
    );
    if (!result.reached || result.exitCode !== 0) {
      throw new HalabError(`What ${client} measured cannot be read.`, {
        reason: result.stderr,
        next: 'halab drill',
      });
    }
    return readLog(result.stdout);
  };
  const probe: Probe = { read, stop: () => read(`systemctl stop ${unit}`) };
  const isAnswered = await waitFor(
    async () => {
      const seen = await read();
      return seen.samples - seen.lost >= 3 && seen.recovered ? true : null;
    },
    { timeoutMs: 15_000, intervalMs: 700 },
  );
  if (isAnswered !== null) return probe;
  await probe.stop();
  throw new HalabError(
    `${spec.ping ?? 'What the drill asks for'} does not answer ${client} before anything was broken.`,
    {
      reason: `An outage can only be measured of a service that works. Asked: ${whatIsAsked(spec)}.`,
      next: 'halab check',
    },
  );
}

/** A sample of ping's; `answeredAt`: on the client's clock, in seconds; null: no answer yet, and perhaps one later. */
export interface PingSample {
  readonly sequence: number;
  readonly answeredAt: number | null;
}

/** What a line of `ping -D -O` tells; null when it is about no sample. */
export function pingSampleIn(line: string): PingSample | null {
  const sequence = /icmp_seq=(\d+)/.exec(line)?.[1];
  if (sequence === undefined) return null;
  const at = /^\[([\d.]+)\] \d+ bytes from /.exec(line)?.[1];
  return { sequence: Number(sequence), answeredAt: at === undefined ? null : Number(at) };
}

/**
 * The outage in what `ping -D -O` printed, closed by a line "now SECONDS" with the client's clock, and begun by "asked
 * SECONDS". The time between two answers less one interval is time without an answer.
 */
export function readPingLog(text: string): Outage {
  const samples = text.split('\n').flatMap((line) => pingSampleIn(line) ?? []);
  const answers = samples.flatMap(({ sequence, answeredAt }) =>
    answeredAt === null ? [] : [{ at: answeredAt, sequence }],
  );
  return outageIn(answers, Math.max(0, ...samples.map(({ sequence }) => sequence)), {
    ...timesIn(text),
    interval: pingInterval,
    fresh: 1,
    // ping says "no answer yet" of the newest samples even when all is well.
    isNewest: () => true,
  });
}

/**
 * The outage in lines "yes BEGIN END" and "no BEGIN END", closed as above. An answer that took more
 * than a second counts as one that was missing until then.
 */
export function readAskLog(text: string): Outage {
  const samples = [...text.matchAll(/^(yes|no) ([\d.]+) ([\d.]+)$/gm)].map((match) => ({
    yes: match[1] === 'yes',
    begin: Number(match[2]),
    end: Number(match[3]),
  }));
  let sequence = 0;
  let lost = 0;
  const answers: Answered[] = [];
  for (const { yes, begin, end } of samples) {
    const late = end - begin > 1;
    sequence += yes && late ? 2 : 1;
    if (yes) answers.push({ at: end, sequence });
    if (!yes || late) lost += 1;
  }
  const outage = outageIn(answers, sequence, {
    ...timesIn(text),
    interval: askInterval,
    // A slow machine takes its time to ask.
    fresh: 4,
    isNewest: (answer) => answer.sequence === sequence,
  });
  return { ...outage, samples: samples.length, lost };
}

function timesIn(text: string): Pick<Reading, 'asked' | 'now'> {
  const now = Number(/^now ([\d.]+)$/m.exec(text)?.[1] ?? Number.NaN);
  return { now, asked: Number(/^asked ([\d.]+)$/m.exec(text)?.[1] ?? now) };
}

/** How samples are to be read; times are the client's, in seconds. */
interface Reading {
  /** When they were asked for. To end the measurement takes a slow machine more than a second, in which nobody asks. */
  readonly asked: number;
  /** When they were read. */
  readonly now: number;
  /** Between two samples. */
  readonly interval: number;
  /** For so long the last answer shows that the service answers now. */
  readonly fresh: number;
  /** Whether no sample after that answer has gone without one. */
  readonly isNewest: (answer: Answered) => boolean;
}

function outageIn(
  answers: readonly Answered[],
  samples: number,
  { asked, now, interval, fresh, isNewest }: Reading,
): Outage {
  const first = answers[0];
  const last = answers.at(-1);
  if (first === undefined || last === undefined || Number.isNaN(now)) {
    return { seconds: 0, endedAgo: 0, recovered: false, samples, lost: samples, row: [] };
  }
  const recovered = asked - last.at < fresh && isNewest(last);
  let longest = recovered ? 0 : now - last.at;
  let endedAgo = 0;
  let from = recovered ? first.at : last.at;
  for (const [index, answer] of answers.entries()) {
    const next = answers[index + 1];
    // One answer late is no outage: a sample must have been lost.
    if (next === undefined || next.sequence <= answer.sequence + 1) continue;
    const gap = next.at - answer.at - interval;
    if (gap <= longest) continue;
    longest = gap;
    endedAgo = now - next.at;
    from = answer.at + interval;
  }
  const unanswered = recovered ? null : { now, sequence: samples };
  return {
    seconds: Math.round(longest * 10) / 10,
    endedAgo: Math.round(endedAgo * 10) / 10,
    recovered,
    samples,
    lost: samples - answers.length,
    row: rowOf(answers, { interval, outage: { from, seconds: longest }, unanswered }),
  };
}
