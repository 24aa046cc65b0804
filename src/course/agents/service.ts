import { shellQuote } from '../../util/quote.ts';
import type { Agent } from './agent.ts';

/** Other names that Debian's packages give to a unit (Alias= in systemd.unit(5)), by those names. */
const aliases: Readonly<Record<string, string>> = {
  'mysql.service': 'mariadb.service',
  'mysqld.service': 'mariadb.service',
  'nfs-kernel-server.service': 'nfs-server.service',
  'sshd.service': 'ssh.service',
};

/** systemd's full name for a unit: without a suffix a service is meant, as in systemctl(1). */
export function fullUnitName(name: string): string {
  const full = /\.(service|socket|path|timer|target|mount)$/.test(name) ? name : `${name}.service`;
  return aliases[full] ?? full;
}

/** Units that start a service besides its own. */
const besides: Readonly<Record<string, readonly string[]>> = {
  'cups.service': ['cups.socket', 'cups.path'],
};

/** An agent that is a service of the machine (systemd:NAME, service:NAME, lsb:NAME); null when it is another. */
export function serviceAgent(agent: string): Agent | null {
  // service: is the init script of that name, else the unit; Debian's scripts start the unit.
  const [, kind, name] = /^(systemd|service|lsb):(.+)$/.exec(agent) ?? [];
  if (name === undefined) return null;
  const unit = fullUnitName(name);
  const units = () => [unit, ...(besides[unit] ?? [])];
  if (kind !== 'systemd') return { name: agent, units };
  // A resource of systemd is its unit's processes.
  return {
    name: agent,
    units,
    unitIsRival: true,
    takeAway: () => `systemctl kill --signal=KILL ${shellQuote(name)}`,
  };
}
