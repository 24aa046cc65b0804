import * as z from 'zod';
import { formatList } from '../util/format-list.ts';
import { defineCheck } from './check.ts';
import { ipSchema, machineSelectorSchema } from './machine-selector.ts';
import {
  checkEachMachine,
  checkStateWasRead,
  getCheckedMachines,
  resolveMachineNames,
} from './machines.ts';
import { defineMessages, type Strings } from './messages.ts';
import { misconfigured, passed } from './verdict.ts';

const schema = z.strictObject({
  name: z.string().min(1),
  ip: ipSchema,
  on: machineSelectorSchema,
});

type Mapping = Strings<'name' | 'ip'> & { machines: string[] };
type WrongMapping = Strings<'machine' | 'name' | 'ip'> & { wrongIps: string[] };

const formatMapping = ({ machines, name, ip }: Mapping): string =>
  `/etc/hosts on ${formatList(machines)} maps ${name} to ${ip}`;

const message = defineMessages({
  'hosts.expected': formatMapping,
  'hosts.ok': (mapping: Mapping) => `${formatMapping(mapping)}.`,
  'hosts.missing': ({ machine, name: hostName }: Strings<'machine' | 'name'>) =>
    `/etc/hosts on ${machine} has no line for ${hostName}.`,
  'hosts.wrong-address': ({ machine, name: hostName, ip, wrongIps }: WrongMapping) =>
    `/etc/hosts on ${machine} maps ${hostName} to ${formatList(wrongIps)}, not ${ip}.`,
  'hosts.extra-address': ({ machine, name: hostName, ip, wrongIps }: WrongMapping) =>
    `/etc/hosts on ${machine} maps ${hostName} to ${formatList(wrongIps)} as well as ${ip}. Remove the name from the wrong line.`,
});

/**
 * Checks that /etc/hosts maps a name to one address and no other. The first line wins (hosts(5)),
 * so a second mapping is misleading even when it has no effect.
 */
export const hostsCheck = defineCheck(schema, {
  describe: ({ name, ip, on }, machines) =>
    message('hosts.expected', { name, ip, machines: resolveMachineNames(on, machines) }),
  getMachines: getCheckedMachines,
  evaluate({ name, ip, on }, context) {
    const machines = resolveMachineNames(on, context.machines);
    const problem = checkEachMachine(context, machines, (machineState) => {
      const machine = machineState.name;
      const unread = checkStateWasRead(context.state, [machine], 'hosts');
      if (unread !== null) return unread;
      const lines = machineState.hosts.filter(({ names }) =>
        names.some((other) => other.toLowerCase() === name.toLowerCase()),
      );
      const ips = [...new Set(lines.map((line) => line.ip))];
      if (ips.length === 0) return misconfigured(message('hosts.missing', { machine, name }));
      const wrongIps = ips.filter((address) => address !== ip);
      if (wrongIps.length > 0) {
        const code = ips.includes(ip) ? 'hosts.extra-address' : 'hosts.wrong-address';
        return misconfigured(message(code, { machine, name, ip, wrongIps }));
      }
      return null;
    });
    return problem ?? passed(message('hosts.ok', { name, ip, machines }));
  },
});
