import type { Agent, Parameters } from './agent.ts';
import { apache } from './apache.ts';
import { drbd } from './drbd.ts';
import { filesystem } from './filesystem.ts';
import { ipaddr } from './ipaddr.ts';
import { ipaddr2 } from './ipaddr2.ts';
import { nfsserver } from './nfsserver.ts';
import { fullUnitName, serviceAgent } from './service.ts';

/** Every agent of which more is known than its name; services of the machine are known by their class. */
const agents: readonly Agent[] = [ipaddr2, ipaddr, filesystem, apache, nfsserver, drbd];

/** What is known of an agent; undefined when nothing is. */
export const agentOf = (name: string): Agent | undefined =>
  agents.find((agent) => agent.name === name) ?? serviceAgent(name) ?? undefined;

/** An agent by one name: systemd:cups is systemd:cups.service (3.0.0: lib/services/systemd.c, systemd_unit_name). */
const plainAgent = (agent: string): string =>
  agent.replace(/^systemd:(.+)$/, (_, unit: string) => `systemd:${fullUnitName(unit)}`);

/** Whether two names mean the same agent. */
export const isAgent = (agent: string, other: string): boolean =>
  plainAgent(agent) === plainAgent(other);

/** Units that start by themselves what a resource of the cluster starts; the first is the service itself. */
export const unitsOf = (agent: string, parameters: Parameters = {}): readonly string[] =>
  agentOf(agent)?.units?.(parameters) ?? [];

/** Whether a resource of the agent is one of these units of the machine. */
export const isUnitOf = (agent: string, ...units: readonly string[]): boolean =>
  units.map(fullUnitName).includes(serviceAgent(agent)?.units?.({})[0] ?? '');

/** Whether it is known how to take a resource of the agent away behind the cluster's back. A systemd resource is its unit's processes. */
export const canTakeAway = (name: string): boolean => agentOf(name)?.takeAway !== undefined;
