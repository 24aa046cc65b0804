import { shellQuote } from '../../util/quote.ts';
import type { Agent } from './agent.ts';

/** Canonical unit names by the aliases that Debian packages define (Alias= in systemd.unit(5)). */
const aliases: Readonly<Record<string, string>> = {
  'mysql.service': 'mariadb.service',
  'mysqld.service': 'mariadb.service',
  'nfs-kernel-server.service': 'nfs-server.service',
  'sshd.service': 'ssh.service',
};

/**
 * Returns the canonical name of a systemd unit. Like systemctl, it appends ".service" if the name
 * has no suffix. It also resolves Debian's aliases, so "sshd" becomes "ssh.service".
 */
export function normalizeUnitName(name: string): string {
  const unit = /\.(service|socket|path|timer|target|mount)$/.test(name) ? name : `${name}.service`;
  return aliases[unit] ?? unit;
}

/** The socket and path units that can activate a service, by service. */
const activatingUnits: Readonly<Record<string, readonly string[]>> = {
  'cups.service': ['cups.socket', 'cups.path'],
};

/**
 * Parses a resource agent name of the form systemd:NAME, service:NAME or lsb:NAME, and returns a
 * description of the agent, including the systemd units that the agent runs. Returns null for any
 * other agent class.
 */
export function parseServiceAgent(agent: string): Agent | null {
  // service:NAME means the init script if there is one, else the unit. Debian's init scripts start
  // the unit, so all three classes map to it.
  const [, agentClass, name] = /^(systemd|service|lsb):(.+)$/.exec(agent) ?? [];
  if (name === undefined) return null;
  const unit = normalizeUnitName(name);
  const getUnits = () => [unit, ...(activatingUnits[unit] ?? [])];
  if (agentClass !== 'systemd') return { name: agent, getUnits };
  return {
    name: agent,
    getUnits,
    conflictsWithUnit: true,
    // A systemd resource consists of its unit's processes.
    buildKillScript: () => `systemctl kill --signal=KILL ${shellQuote(name)}`,
  };
}
