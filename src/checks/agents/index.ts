import type { Agent, ResourceParameters } from './agent.ts';
import { apache } from './apache.ts';
import { drbd } from './drbd.ts';
import { filesystem } from './filesystem.ts';
import { ipaddr } from './ipaddr.ts';
import { ipaddr2 } from './ipaddr2.ts';
import { nfsserver } from './nfsserver.ts';
import { normalizeUnitName, parseServiceAgent } from './service.ts';

/** The OCF agents that halab has details for. System services are recognised by their class. */
const agents: readonly Agent[] = [ipaddr2, ipaddr, filesystem, apache, nfsserver, drbd];

/**
 * Returns what halab knows about a resource agent, such as its systemd units. The argument is an
 * agent name, such as "ocf:heartbeat:apache" or "systemd:cups". Returns undefined for an unknown
 * agent.
 */
export const findAgent = (name: string): Agent | undefined =>
  agents.find((agent) => agent.name === name) ?? parseServiceAgent(name) ?? undefined;

/**
 * Expands a systemd agent name as Pacemaker does, so systemd:cups becomes systemd:cups.service
 * (3.0.0: lib/services/systemd.c, systemd_unit_name).
 */
const normalizeAgentName = (agent: string): string =>
  agent.replace(/^systemd:(.+)$/, (_, unit: string) => `systemd:${normalizeUnitName(unit)}`);

/** Returns true if two names refer to one agent, such as systemd:cups and systemd:cups.service. */
export const isSameAgent = (a: string, b: string): boolean =>
  normalizeAgentName(a) === normalizeAgentName(b);

/**
 * Returns the systemd units that run the same service as the given resource agent, for example
 * apache2.service for ocf:heartbeat:apache. The main unit comes first. The list is empty for an
 * unknown agent.
 */
export const getAgentUnits = (
  agent: string,
  parameters: ResourceParameters = {},
): readonly string[] => findAgent(agent)?.getUnits?.(parameters) ?? [];

/**
 * Returns true if a resource agent runs one of the given systemd units. Only agents of the classes
 * "systemd", "service" and "lsb" can match.
 */
export const isAgentForUnit = (agent: string, ...units: readonly string[]): boolean =>
  units.map(normalizeUnitName).includes(parseServiceAgent(agent)?.getUnits?.({})[0] ?? '');

/**
 * Returns true if halab knows how to crash the resources of this agent, for example by killing
 * their process. halab does that to test the cluster's recovery.
 */
export const canKillResource = (agent: string): boolean =>
  findAgent(agent)?.buildKillScript !== undefined;
