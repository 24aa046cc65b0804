import { randomBytes } from 'node:crypto';
import type { OutageSpec } from '../../course/model/lesson.ts';
import type { Shell } from '../../lab/state/machine.ts';
import { HalabError } from '../../util/errors.ts';
import type { SampleInterval } from '../../util/events.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { formatShellCommand, shellQuote } from '../../util/quote.ts';
import { loadShellScript } from '../../util/shell-script.ts';
import { scaleTimeout } from '../../util/timeouts.ts';
import { waitFor } from '../../util/wait.ts';
import { buildSampleIntervals, type Reply } from './sample-intervals.ts';

const PING_INTERVAL_SECONDS = 0.1;
/** Each sample starts a process. Under emulation, two a second take a quarter of a core. */
const COMMAND_INTERVAL_SECONDS = 1;

/** A reply that takes longer than this is late, and its sample counts as lost. */
const MAX_REPLY_SECONDS = 1;
/** A shorter gap between ping replies is jitter. */
const PING_JITTER_SECONDS = 1;
/**
 * A shorter gap with a single failed or late command is jitter. One command that hits a timeout of
 * two seconds already makes a gap of more than three.
 */
const COMMAND_JITTER_SECONDS = 5;

/** What a client measured during a drill. Times are on the client's clock. */
export interface Outage {
  /** The total outage: the longest gap plus all other gaps that are not jitter. */
  readonly seconds: number;
  /** The longest gap without a timely reply. It is 0 if no sample was lost. */
  readonly longestSeconds: number;
  /** How long before the read the longest gap ended. It is 0 if that gap is still open. */
  readonly endedSecondsAgo: number;
  /** False if the service was not responding at the end. */
  readonly recovered: boolean;
  readonly samples: number;
  /** The number of samples that got no reply or a late one. */
  readonly lost: number;
  /** The samples during and around the outage. */
  readonly intervals: readonly SampleInterval[];
}

/** A process on the client that keeps requesting a service and logs the results. */
export interface Sampler {
  /** Returns the outage so far. */
  read(): Promise<Outage>;
  /** Stops the sampler and returns the final outage. */
  stop(): Promise<Outage>;
}

/**
 * Describes the request that measures an outage and how often it is sent, as in "ping 10.0.0.1 (ten
 * times a second)".
 */
export const describeSampler = ({ ping, command = '' }: OutageSpec): string =>
  ping === undefined ? `${command.trim()} (once a second)` : `ping ${ping} (ten times a second)`;

/**
 * Returns a ping(8) command line that runs until it is killed. It prints a timestamped line for
 * each reply (-D) and for each request that is still unanswered (-O).
 */
export const buildPingCommand = (address: string, intervalSeconds: number): string =>
  `ping -n -D -O -i ${intervalSeconds} ${formatShellCommand([address])}`;

function buildSamplerCommand({ ping, command = '' }: OutageSpec): string {
  if (ping !== undefined) return buildPingCommand(ping, PING_INTERVAL_SECONDS);
  const script = loadShellScript('app/drills/scripts/sample-command.sh', {
    interval_seconds: COMMAND_INTERVAL_SECONDS,
  });
  return `bash -c ${shellQuote(script)} sampler ${shellQuote(command)}`;
}

/**
 * Starts a background process on the `client` VM that repeatedly sends requests to a service, and
 * waits for its first three replies. The process is a systemd unit and logs its own timestamps, so
 * delays on the host do not affect the measurement. It stops by itself after 15 minutes.
 * @throws HalabError if the process cannot start or the service does not respond.
 */
export async function startOutageSampler(
  labName: string,
  shell: Shell,
  client: string,
  spec: OutageSpec,
): Promise<Sampler> {
  const unit = `halab-sampler-${randomBytes(4).toString('hex')}`;
  const logFile = `/run/${unit}.log`;
  const started = await shell.runAsRoot(
    client,
    `systemd-run --quiet --collect --expand-environment=no --unit=${unit} --property=RuntimeMaxSec=${scaleTimeout(900)} --property=KillSignal=SIGKILL --property=StandardOutput=file:${logFile} ${buildSamplerCommand(spec)}`,
  );
  if (!started.reached || started.exitCode !== 0) {
    throw new HalabError(`The outage measurement could not be started on ${client}.`, {
      reason: started.stderr,
      next: halabCommand(labName, 'status'),
    });
  }
  const parseLog = spec.ping === undefined ? parseCommandLog : parsePingLog;
  const readLog = async (shouldStop: boolean): Promise<Outage> => {
    const script = loadShellScript('app/drills/scripts/read-samples.sh', {
      log_file: logFile,
      stop_unit: shouldStop ? unit : '',
    });
    const result = await shell.runAsRoot(client, script);
    if (!result.reached || result.exitCode !== 0) {
      throw new HalabError(`The outage measurement on ${client} could not be read.`, {
        reason: result.stderr,
        next: halabCommand(labName, 'drill'),
      });
    }
    return parseLog(result.stdout);
  };
  const sampler: Sampler = { read: () => readLog(false), stop: () => readLog(true) };
  const isResponding = await waitFor(
    async () => {
      const { samples, lost, recovered } = await sampler.read();
      return samples - lost >= 3 && recovered ? true : null;
    },
    { timeoutMs: 15_000, intervalMs: 700 },
  );
  if (isResponding !== null) return sampler;
  await sampler.stop();
  throw new HalabError(
    `${client} gets no response from ${spec.ping ?? 'the service'}, although no fault is active yet.`,
    {
      reason: `A drill needs a working service to measure an outage. The request that got no response was: ${describeSampler(spec)}.`,
      next: halabCommand(labName, 'check'),
    },
  );
}

/** One line of ping's output about an echo request. */
export interface PingSample {
  readonly sequence: number;
  /** When the reply arrived, in seconds on the client's clock. Null if there is none yet. */
  readonly receivedAt: number | null;
}

/**
 * Parses one line of `ping -D -O`. Returns null for a line that has no `icmp_seq` number, such as
 * the heading or the final statistics.
 */
export function parsePingSample(line: string): PingSample | null {
  const sequence = /icmp_seq=(\d+)/.exec(line)?.[1];
  if (sequence === undefined) return null;
  const at = /^\[([\d.]+)\] \d+ bytes from /.exec(line)?.[1];
  return { sequence: Number(sequence), receivedAt: at === undefined ? null : Number(at) };
}

const isLateReply = (line: string): boolean =>
  Number(/ time=([\d.]+) ms/.exec(line)?.[1] ?? 0) > MAX_REPLY_SECONDS * 1000;

/**
 * Computes the length of an outage from the output of `ping -D -O`. A reply that takes more than a
 * second counts as lost, so a stalled service is an outage even if no packet is dropped.
 *
 * The text must also contain two timestamp lines, labelled "requested" and "now". The script that
 * fetches the output (`scripts/read-samples.sh`) adds these lines.
 */
export function parsePingLog(text: string): Outage {
  let lastSequence = 0;
  const replies: Reply[] = [];
  for (const line of text.split('\n')) {
    const sample = parsePingSample(line);
    if (sample === null) continue;
    const { sequence, receivedAt } = sample;
    lastSequence = Math.max(lastSequence, sequence);
    if (receivedAt !== null && !isLateReply(line)) replies.push({ at: receivedAt, sequence });
  }
  return computeOutage(replies, lastSequence, {
    ...parseClockReadings(text),
    intervalSeconds: PING_INTERVAL_SECONDS,
    freshSeconds: 1,
    // ping reports "no answer yet" for the newest requests even when the service is healthy.
    isNewest: () => true,
    isJitter: ({ seconds }) => seconds < PING_JITTER_SECONDS,
  });
}

/**
 * Computes the length of an outage from a log of service tests. A command tests the service once a
 * second, and `scripts/sample-command.sh` logs one line per test. Each line gives the result, the
 * start time and the end time, as in "yes 100.0 100.2". A test that succeeds but takes more than a
 * second counts as an interruption of the service.
 *
 * The text must also contain two timestamp lines, labelled "requested" and "now". The script that
 * fetches the log (`scripts/read-samples.sh`) adds these lines.
 */
export function parseCommandLog(text: string): Outage {
  const samples = [...text.matchAll(/^(yes|no) ([\d.]+) ([\d.]+)$/gm)].map((match) => ({
    succeeded: match[1] === 'yes',
    begin: Number(match[2]),
    end: Number(match[3]),
  }));
  let sequence = 0;
  let lost = 0;
  const replies: Reply[] = [];
  for (const { succeeded, begin, end } of samples) {
    const isLate = end - begin > MAX_REPLY_SECONDS;
    sequence += succeeded && isLate ? 2 : 1;
    if (succeeded) replies.push({ at: end, sequence });
    if (!succeeded || isLate) lost += 1;
  }
  const outage = computeOutage(replies, sequence, {
    ...parseClockReadings(text),
    intervalSeconds: COMMAND_INTERVAL_SECONDS,
    // A slow machine needs some time to start each command.
    freshSeconds: 4,
    isNewest: (reply) => reply.sequence === sequence,
    isJitter: ({ seconds, lostSamples }) => lostSamples === 1 && seconds < COMMAND_JITTER_SECONDS,
  });
  return { ...outage, samples: samples.length, lost };
}

function parseClockReadings(text: string): Pick<SamplingRules, 'requestedAt' | 'now'> {
  const now = Number(/^now ([\d.]+)$/m.exec(text)?.[1] ?? Number.NaN);
  return { now, requestedAt: Number(/^requested ([\d.]+)$/m.exec(text)?.[1] ?? now) };
}

/** How to interpret a sampler's replies. Times are in seconds on the client's clock. */
interface SamplingRules {
  /**
   * When halab requested the log. Stopping the sampler can take a slow machine more than a second,
   * and that time must not count as an outage.
   */
  readonly requestedAt: number;
  /** When the log had been read. */
  readonly now: number;
  readonly intervalSeconds: number;
  /** For how long the last reply proves that the service is responding. */
  readonly freshSeconds: number;
  /** Returns true if no sample has failed since the given reply. */
  readonly isNewest: (reply: Reply) => boolean;
  /** Returns true if a gap is too small to be added to the total. */
  readonly isJitter: (gap: Gap) => boolean;
}

/** A period without timely replies. */
interface Gap {
  readonly from: number;
  readonly seconds: number;
  readonly lostSamples: number;
}

/**
 * Returns the gaps, which are the periods in which the service did not reply. A gap occurs wherever
 * at least one request was lost between two replies. The length of the gap is the time between
 * those two replies, minus the normal time between requests (`intervalSeconds`).
 */
function findGaps(replies: readonly Reply[], intervalSeconds: number): Gap[] {
  return replies.flatMap(({ at, sequence }, index) => {
    const next = replies[index + 1];
    if (next === undefined) return [];
    const lostSamples = next.sequence - sequence - 1;
    const seconds = next.at - at - intervalSeconds;
    return lostSamples > 0 && seconds > 0
      ? [{ from: at + intervalSeconds, seconds, lostSamples }]
      : [];
  });
}

const roundToTenths = (seconds: number): number => Math.round(seconds * 10) / 10;

function computeOutage(
  replies: readonly Reply[],
  samples: number,
  { requestedAt, now, intervalSeconds, freshSeconds, isNewest, isJitter }: SamplingRules,
): Outage {
  const first = replies[0];
  const last = replies.at(-1);
  if (first === undefined || last === undefined || Number.isNaN(now)) {
    const times = { seconds: 0, longestSeconds: 0, endedSecondsAgo: 0 };
    return { ...times, recovered: false, samples, lost: samples, intervals: [] };
  }
  const recovered = requestedAt - last.at < freshSeconds && isNewest(last);
  const openGap = recovered
    ? null
    : { from: last.at, seconds: now - last.at, lostSamples: samples - last.sequence };
  const gaps = [...(openGap === null ? [] : [openGap]), ...findGaps(replies, intervalSeconds)];
  const [longest] = gaps.toSorted((a, b) => b.seconds - a.seconds);
  const totalSeconds = gaps
    .filter((gap) => gap === longest || gap === openGap || !isJitter(gap))
    .reduce((sum, { seconds }) => sum + seconds, 0);
  const hasEnded = longest !== undefined && longest !== openGap;
  return {
    seconds: roundToTenths(totalSeconds),
    longestSeconds: roundToTenths(longest?.seconds ?? 0),
    endedSecondsAgo: hasEnded ? roundToTenths(now - longest.from - longest.seconds) : 0,
    recovered,
    samples,
    lost: samples - replies.length,
    intervals: buildSampleIntervals(replies, {
      intervalSeconds,
      outage: longest ?? { from: first.at, seconds: 0 },
      unanswered: recovered ? null : { now, sequence: samples },
    }),
  };
}
