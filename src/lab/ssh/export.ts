import { stringify } from 'yaml';
import { formatShellCommand } from '../../util/quote.ts';
import { type Lab, labFiles } from '../state/lab.ts';
import { listLoginOptions } from './ssh.ts';

// Other programs get connections of their own. halab's connections give up after a few seconds of
// silence, and halab closes them at any time.

/** Returns an ssh_config(5) for a lab. It has no "Host *" block, so another file can include it. */
export const formatSshConfig = (lab: Lab): string =>
  lab.machines
    .map(({ name }) => [`Host ${name}`, ...listOptions(lab, name)].join('\n  '))
    .join('\n\n');

const listOptions = (lab: Lab, name: string): string[] => [
  'HostName 127.0.0.1',
  `Port ${lab.state.ports[name]}`,
  `HostKeyAlias ${name}`,
  ...listLoginOptions(lab),
];

const groupNames = {
  node: 'nodes',
  server: 'servers',
  storage: 'storage_servers',
  client: 'clients',
};

/**
 * Returns an Ansible inventory in YAML, with a group for each role. SSH goes through the host's
 * loopback interface, so the variables `halab_*` give the addresses inside the lab.
 */
export function formatAnsibleInventory(lab: Lab): string {
  const children: Record<string, { hosts: Record<string, object> }> = {};
  for (const { name, role, ip, links } of lab.machines) {
    const hostKeyOptions = listOptions(lab, name).filter((option) =>
      /HostKey|KnownHosts|IdentitiesOnly/.test(option),
    );
    const host = {
      ansible_port: lab.state.ports[name],
      ansible_ssh_common_args: formatShellCommand(
        hostKeyOptions.flatMap((option) => ['-o', option]),
      ),
      halab_ip: ip,
      ...Object.fromEntries(
        links.flatMap((link) => (link.ip ? [[`halab_${link.network}_ip`, link.ip]] : [])),
      ),
    };
    children[groupNames[role]] = { hosts: { ...children[groupNames[role]]?.hosts, [name]: host } };
  }
  const vars = {
    ansible_host: '127.0.0.1',
    // sudo alone takes a second under emulation.
    ansible_user: 'root',
    ansible_ssh_private_key_file: labFiles.key(lab),
    ansible_python_interpreter: '/usr/bin/python3',
    ansible_pipelining: true,
    ansible_ssh_timeout: 60,
    halab_vip: lab.variables.vip,
    halab_prefix: lab.variables.prefix,
    halab_device: lab.variables.device,
  };
  return stringify({ all: { vars, children } }, { lineWidth: 0 }).trimEnd();
}
