import { quoteFirstLine } from '../util/excerpt.ts';
import type { RawObservation, RawResponse } from './collect.ts';
import { parseSections, type Section } from './collector-script.ts';
import type { CorosyncConf, PacemakerStatus } from './pacemaker-state.ts';
import { parseDrbdJson, parseDrbdText } from './parse/drbd.ts';
import { parseDevices, parseExports, parseHosts, parseMounts } from './parse/system.ts';
import { parseUnits } from './parse/units.ts';
import { parseHeartbeat } from './stacks/heartbeat/parse.ts';
import { showsEarlyRejoin } from './stacks/pacemaker/early-rejoin.ts';
import { parseCib } from './stacks/pacemaker/parse/cib.ts';
import { parseQuorum } from './stacks/pacemaker/parse/corosync.ts';
import { parseCorosyncConf } from './stacks/pacemaker/parse/corosync-conf.ts';
import {
  describeRejection,
  REJECTION_EXIT_CODES,
} from './stacks/pacemaker/parse/corosync-validation.ts';
import { parseFencings } from './stacks/pacemaker/parse/fencing.ts';
import { parseControllerState, parseCrmMon } from './stacks/pacemaker/parse/pacemaker.ts';
import type {
  ClusterState,
  CommandOutput,
  MachineState,
  Problem,
  ReachableMachine,
} from './state.ts';

/**
 * Builds a `ClusterState` by parsing the machines' raw output, as returned by `collect()`. The
 * function is pure, so recorded output gives the same state as live output. If some output cannot
 * be parsed, the function does not throw. It adds an entry to that machine's `problems` list.
 */
export function parseObservation(raw: RawObservation): ClusterState {
  const machines = Object.entries(raw.responses).map(([name, response]) =>
    parseResponse(name, response, raw),
  );
  return deepFreeze({
    observedAt: raw.observedAt,
    ...(raw.fenceEvents === undefined ? {} : { fenceEvents: raw.fenceEvents }),
    machines: Object.fromEntries(
      machines.map((machine) => [machine.name, inheritDcStatus(machine, machines)]),
    ),
  });
}

/**
 * Marks a node that skipped its Pacemaker queries because it follows a DC (`ObserveOptions.dc`).
 */
const MISSING_DC_STATUS: Problem = {
  part: 'pacemaker',
  message:
    'halab asked the designated controller (DC) for the status of this node, but the DC did not report it',
  isUnanswered: true,
};

/**
 * Copies the Pacemaker status and CIB from the designated controller (DC) into another node's
 * state. To save time, halab can skip these queries on all nodes except the DC. Nothing is copied
 * if the node did not skip the queries, or if no DC lists the node as online.
 */
function inheritDcStatus(machine: MachineState, machines: readonly MachineState[]): MachineState {
  if (!machine.reachable || !machine.problems.includes(MISSING_DC_STATUS)) return machine;
  const dc = machines.find(
    (other): other is ReachableMachine =>
      other.reachable &&
      other.pacemaker?.dc === other.name &&
      other.pacemaker.nodes.some(({ name, online }) => name === machine.name && online),
  );
  if (dc === undefined) return machine;
  const problems = machine.problems.filter((problem) => problem !== MISSING_DC_STATUS);
  return { ...machine, pacemaker: dc.pacemaker, cib: dc.cib, problems };
}

function parseResponse(
  name: string,
  response: RawResponse,
  { token, commands }: RawObservation,
): MachineState {
  if (!response.reached) return { name, reachable: false, reason: response.reason };
  const sections = parseSections(response.output, token);
  if (!sections.has('clock.start')) {
    const detail =
      response.stderr.trim() || response.output.trim() || `exit code ${response.exitCode}`;
    return {
      name,
      reachable: false,
      reason: `SSH connects, but commands cannot run as root: ${detail}`,
    };
  }
  return parseMachine(name, sections, response, commands ?? []);
}

/**
 * Returns true if the collector killed a command (128 + SIGKILL), or if the command reported a
 * timeout itself. timeout(1) and Pacemaker's tools (CRM_EX_TIMEOUT) do that with the exit code 124.
 */
const hasTimedOut = (section: Section | undefined): boolean =>
  section?.exitCode === 137 || section?.exitCode === 124;

type ReachedResponse = Extract<RawResponse, { reached: true }>;

function parseMachine(
  name: string,
  sections: ReadonlyMap<string, Section>,
  response: ReachedResponse,
  commands: readonly string[],
): ReachableMachine {
  const problems: Problem[] = [];
  const recordTimeout = (part: string) =>
    problems.push({ part, message: 'the command timed out', isUnanswered: true });

  /**
   * Parses one named section of a machine's output with the given parser. Returns the fallback
   * value if the section is absent, if its command failed, or if its text is invalid. The last two
   * cases are also recorded in the machine's `problems` list.
   * @param stateField The name of the state field that is being parsed, such as "mounts". It labels
   * the entry in the `problems` list.
   */
  function parseSection<T>(
    stateField: string,
    section: string,
    parse: (text: string) => T,
    fallback: T,
    isSuccess: (exitCode: number) => boolean = (code) => code === 0,
  ): T {
    const result = sections.get(section);
    if (result === undefined) return fallback;
    if (hasTimedOut(result)) {
      recordTimeout(stateField);
      return fallback;
    }
    try {
      if (!isSuccess(result.exitCode)) throw new Error(describeFailure(result));
      return parse(result.text);
    } catch (error) {
      problems.push({
        part: stateField,
        message: error instanceof Error ? error.message : String(error),
      });
      return fallback;
    }
  }

  const parseRejection = (): string | null =>
    sections.get('corosync.test')?.exitCode === 0
      ? null
      : parseSection('corosyncConf.rejection', 'corosync.test', describeRejection, null, (code) =>
          REJECTION_EXIT_CODES.includes(code),
        );

  const text = (section: string): string => sections.get(section)?.text ?? '';
  const machine: ReachableMachine = {
    name,
    reachable: true,
    ...parseSection('addresses', 'addresses', parseDevices, {
      addresses: [],
      carrier: {},
      masters: {},
    }),
    hosts: parseSection('hosts', 'hosts', parseHosts, []),
    mounts: parseSection('mounts', 'mounts', parseMounts, []),
    exports: parseSection('exports', 'exports', parseExports, []),
    units: parseSection(
      'units',
      'units.loaded',
      (loaded) => parseUnits(loaded, text('units.enabled')),
      {},
    ),
    // Exit code 2 means "not quorate" (corosync-quorumtool(8)).
    corosync: parseSection(
      'corosync',
      'quorum',
      parseQuorum,
      null,
      (code) => code === 0 || code === 2,
    ),
    corosyncConf: parseSection<CorosyncConf | null>(
      'corosyncConf',
      'corosync.conf',
      (conf) => ({ ...parseCorosyncConf(conf), rejection: parseRejection() }),
      null,
    ),
    pacemaker: parseSection<PacemakerStatus | null>(
      'pacemaker',
      'crm_mon',
      (xml) => ({
        ...parseCrmMon(xml),
        dcState: parseSection('pacemaker.dcState', 'dc', parseControllerState, null),
        fencings: parseSection('pacemaker.fencings', 'fencing', parseFencings, null),
      }),
      null,
      // crm_mon reports its errors in the XML.
      () => true,
    ),
    cib: parseSection('cib', 'cib', parseCib, null),
    ...(showsEarlyRejoin(text('pacemaker.exit')) ? { hasRejoinedEarly: true } : {}),
    heartbeat: parseHeartbeat((section) => {
      if (hasTimedOut(sections.get(section))) recordTimeout('heartbeat');
      return sections.get(section)?.text ?? null;
    }),
    drbd: [
      ...parseSection(
        'drbd',
        'drbd.text',
        (status) => parseDrbdText(status, text('drbd.proc')),
        [],
      ),
      ...parseSection('drbd', 'drbd.json', parseDrbdJson, []),
    ],
    commandOutputs: parseCommandOutputs(commands, sections),
    clockOffsetMs: estimateClockOffsetMs(sections, response),
    problems,
  };
  if (
    !sections.has('crm_mon') &&
    parseSection('controller', 'controller', parseControllerState, null) === 'S_NOT_DC'
  )
    problems.push(MISSING_DC_STATUS);
  if (!sections.has('clock.end')) {
    const last = [...sections.keys()].at(-1);
    problems.push({
      part: 'collector',
      message: `the output of the query script ends early, after the section "${last}"`,
      isUnanswered: true,
    });
  }
  return machine;
}

function parseCommandOutputs(
  commands: readonly string[],
  sections: ReadonlyMap<string, Section>,
): Record<string, CommandOutput> {
  const result: Record<string, CommandOutput> = {};
  for (const [index, command] of commands.entries()) {
    const section = sections.get(`command.${index}`);
    if (section === undefined) continue;
    const { text, exitCode } = section;
    result[command] = { output: text, exitCode: hasTimedOut(section) ? null : exitCode };
  }
  return result;
}

const describeFailure = ({ exitCode, text }: Section): string =>
  `exit code ${exitCode}: ${quoteFirstLine(text)}`;

/**
 * Estimates how many milliseconds the VM's clock is ahead of the host's. The state collection
 * script reads the VM's clock when it starts and when it ends. This function compares those two
 * times with the host's clock, using the NTP formula (RFC 5905). The error is at most half of the
 * SSH overhead, about 0.2 s.
 */
function estimateClockOffsetMs(
  sections: ReadonlyMap<string, Section>,
  { sentAt, receivedAt }: ReachedResponse,
): number {
  const readClockMs = (section: string): number => Number(sections.get(section)?.text) * 1000;
  const startOffsetMs = readClockMs('clock.start') - sentAt;
  if (!sections.has('clock.end')) return Math.round(startOffsetMs);
  return Math.round((startOffsetMs + readClockMs('clock.end') - receivedAt) / 2);
}

function deepFreeze<T>(value: T): T {
  if (typeof value === 'object' && value !== null && !Object.isFrozen(value)) {
    Object.freeze(value);
    for (const inner of Object.values(value)) deepFreeze(inner);
  }
  return value;
}
