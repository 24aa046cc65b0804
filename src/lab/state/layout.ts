import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type HalabError, usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { getLabsDir } from '../../util/paths.ts';

// File paths and defaults of a lab. They are separate from lab.ts because shell completion
// needs them on every Tab, and loading the state schema would take longer than the rest of the
// completion.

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
  /** The directory with the disks of the lab's VMs. It exists once halab begins to create them. */
  machines: (lab: HasDir) => join(lab.dir, 'machines'),
  checkpoints: (lab: HasDir) => join(lab.dir, 'checkpoints.json'),
  progress: (lab: HasDir) => join(lab.dir, 'progress.json'),
  incidents: (lab: HasDir) => join(lab.dir, 'incidents.json'),
  key: (lab: HasDir) => join(lab.dir, 'ssh-key'),
  knownHosts: (lab: HasDir) => join(lab.dir, 'known-hosts'),
  sshConfig: (lab: HasDir) => join(lab.dir, 'ssh-config'),
  /** A symlink to the image that the lab's VMs are cloned from, if there is one. */
  image: (lab: HasDir) => join(lab.dir, 'image'),
  /** Holds an empty file for each image that the lab needs later, named after the image's id. */
  reservedImages: (lab: HasDir) => join(lab.dir, 'reserved-images'),
  /** Holds a directory for each stash. See stashes.ts. */
  stashes: (lab: HasDir) => join(lab.dir, 'stashes'),
  /** The directory for temporary files while the lab's VMs are saved as an image. */
  newImage: (lab: HasDir) => join(lab.dir, 'new-image'),
  /** The directory for logs, including Vagrant's output and the machines' serial consoles. */
  logs: (lab: HasDir) => join(lab.dir, 'log'),
} as const;

/** Returns whether a lab name is usable as a directory name and as a host name. */
export const isLabName = (name: string): boolean => /^[a-z][a-z0-9-]{0,30}$/.test(name);

export const labExists = (name: string): boolean => existsSync(join(getLabDir(name), 'lab.json'));

/** Returns whether a lab has a state file, or has lost that file but still has VMs or progress. */
export function hasLabData(name: string): boolean {
  const lab = { dir: getLabDir(name) };
  const { state, machines, image, checkpoints, progress, incidents } = labFiles;
  return [state, machines, image, checkpoints, progress, incidents].some((getPath) =>
    existsSync(getPath(lab)),
  );
}

/** Returns the sorted names of all lab directories, including labs whose state is unreadable. */
export function listLabNames(): string[] {
  if (!existsSync(getLabsDir())) return [];
  return readdirSync(getLabsDir(), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map((entry) => entry.name)
    .sort();
}

/** Returns whether a lab holds the cluster of a scenario, and therefore has no lessons. */
export const runsScenario = ({ purpose }: { readonly purpose?: string | undefined }): boolean =>
  purpose === 'scenario' || purpose === 'playground' || purpose === 'demo';

/** Returns the error (exit 2) for a command that needs a course, in the lab of a scenario. */
export const createScenarioLabError = (labName: string): HalabError =>
  usageError(
    `The lab "${labName}" holds the cluster of a scenario, so it has no lessons.`,
    `To return to a saved state, choose one from: ${halabCommand(labName, 'checkpoint list')}`,
  );
