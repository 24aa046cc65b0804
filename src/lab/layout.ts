import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { getLabsDir } from '../util/paths.ts';
import type { Machine } from './machine.ts';
import type { LabVariables } from './variables.ts';

// Where a lab's files lie, and what its machines are called. Apart from the lab's record, because the shells' completion
// needs it at each Tab, and to load what a record is judged by takes longer than all the rest.

/** What of a lab's record its machines follow from. */
export interface LabLayout {
  readonly machineCount: 2 | 3;
  /** First three numbers of the cluster network. */
  readonly network: string;
}

/** As a lab is laid out unless somebody chooses. */
export const defaultLayout: LabLayout = { machineCount: 3, network: '192.168.56' };

/** MiB of each machine: unless somebody chooses, and for a computer that has little. */
export const machineMemory = { usual: 768, small: 512 } as const;

/** Where `halab box serve` listens unless somebody chooses. */
export const boxPort = 8613;

/** The course of a lab unless somebody chooses another; the only one that there was when labs did not note theirs. */
export const defaultCourse = 'pacemaker';

interface InFolder {
  readonly folder: string;
}

export const getLabDir = (name: string): string => join(getLabsDir(), name);

/** The lab's files, by what they hold. */
export const getLabFiles = {
  record: (lab: InFolder) => join(lab.folder, 'lab.json'),
  vagrantConfig: (lab: InFolder) => join(lab.folder, 'lab.yaml'),
  vagrantState: (lab: InFolder) => join(lab.folder, 'vagrant'),
  checkpoints: (lab: InFolder) => join(lab.folder, 'checkpoints.json'),
  progress: (lab: InFolder) => join(lab.folder, 'progress.json'),
  key: (lab: InFolder) => join(lab.folder, 'ssh-key'),
  knownHosts: (lab: InFolder) => join(lab.folder, 'known-hosts'),
  sshConfig: (lab: InFolder) => join(lab.folder, 'ssh-config'),
  /** What Vagrant said, and what the machines' consoles show. */
  logs: (lab: InFolder) => join(lab.folder, 'log'),
} as const;

/** Whether the name can be a folder's and a host's. */
export const isLabName = (name: string): boolean => /^[a-z][a-z0-9-]{0,30}$/.test(name);

export const labExists = (name: string): boolean => existsSync(join(getLabDir(name), 'lab.json'));

/** Names of all labs, readable or not. */
export function labNames(): string[] {
  if (!existsSync(getLabsDir())) return [];
  return readdirSync(getLabsDir(), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map((entry) => entry.name)
    .sort();
}

/** The machines of a lab. */
export function machinesOf({ network, machineCount }: LabLayout): Machine[] {
  const all = [
    { name: 'node1', role: 'node', ip: `${network}.11` },
    { name: 'node2', role: 'node', ip: `${network}.12` },
    { name: 'storage', role: 'storage', ip: `${network}.13` },
  ] as const;
  return all.slice(0, machineCount);
}

/** What lessons may name of a lab. */
export function variablesOf({ network, machineCount }: LabLayout): LabVariables {
  return {
    vip: `${network}.100`,
    vip2: `${network}.101`,
    vname: 'www.halab.test',
    node1_ip: `${network}.11`,
    node2_ip: `${network}.12`,
    storage_ip: machineCount === 3 ? `${network}.13` : '',
    prefix: '24',
    network: `${network}.0`,
    device: 'eth1',
  };
}
