import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { getLabsDir } from '../util/paths.ts';
import type { Machine } from './machine.ts';
import type { LabVariables } from './variables.ts';

// File paths and machine names of a lab. They are separate from lab.ts because shell completion
// needs them on every Tab, and loading the state schema would take longer than the rest of the
// completion.

/** The part of the lab state that determines the machines and their addresses. */
export interface LabLayout {
  readonly machineCount: 2 | 3;
  /** The first three octets of the cluster network. */
  readonly network: string;
}

/** The layout of a lab that is created without options. */
export const defaultLayout: LabLayout = { machineCount: 3, network: '192.168.56' };

/** Memory per machine in MiB: the default, and the amount for hosts with little RAM. */
export const machineMemoryMiB = { default: 768, small: 512 } as const;

/** The default port of `halab box serve`. */
export const defaultBoxPort = 8613;

/** The course of a lab that is created without `--course`. */
export const defaultCourse = 'pacemaker';

interface HasDir {
  readonly dir: string;
}

export const getLabDir = (name: string): string => join(getLabsDir(), name);

/** Functions that return the paths of a lab's files. */
export const labFiles = {
  state: (lab: HasDir) => join(lab.dir, 'lab.json'),
  vagrantConfig: (lab: HasDir) => join(lab.dir, 'lab.yaml'),
  vagrantState: (lab: HasDir) => join(lab.dir, 'vagrant'),
  checkpoints: (lab: HasDir) => join(lab.dir, 'checkpoints.json'),
  progress: (lab: HasDir) => join(lab.dir, 'progress.json'),
  incidents: (lab: HasDir) => join(lab.dir, 'incidents.json'),
  key: (lab: HasDir) => join(lab.dir, 'ssh-key'),
  knownHosts: (lab: HasDir) => join(lab.dir, 'known-hosts'),
  sshConfig: (lab: HasDir) => join(lab.dir, 'ssh-config'),
  /** A symlink to the image that the lab's VMs are cloned from, if there is one. */
  image: (lab: HasDir) => join(lab.dir, 'image'),
  /** The directory for temporary files while the lab's VMs are saved as an image. */
  newImage: (lab: HasDir) => join(lab.dir, 'new-image'),
  /** The directory for logs, including Vagrant's output and the machines' serial consoles. */
  logs: (lab: HasDir) => join(lab.dir, 'log'),
} as const;

/** Returns whether a lab name is usable as a directory name and as a host name. */
export const isLabName = (name: string): boolean => /^[a-z][a-z0-9-]{0,30}$/.test(name);

export const labExists = (name: string): boolean => existsSync(join(getLabDir(name), 'lab.json'));

/** Returns the sorted names of all lab directories, including labs whose state is unreadable. */
export function listLabNames(): string[] {
  if (!existsSync(getLabsDir())) return [];
  return readdirSync(getLabsDir(), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map((entry) => entry.name)
    .sort();
}

/** Returns node1 and node2, plus the storage machine if the lab has three machines. */
export function getMachines({ network, machineCount }: LabLayout): Machine[] {
  const all = [
    { name: 'node1', role: 'node', ip: `${network}.11` },
    { name: 'node2', role: 'node', ip: `${network}.12` },
    { name: 'storage', role: 'storage', ip: `${network}.13` },
  ] as const;
  return all.slice(0, machineCount);
}

/**
 * Returns the values of the template variables that lessons can use, such as `{{vip}}` (the virtual
 * IP address).
 */
export function getLabVariables({ network, machineCount }: LabLayout): LabVariables {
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
