import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { createClassroomState, writeClassroomState } from '../../src/classroom/hub/state.ts';
import {
  choosePlacement,
  type LocalPlacement,
  linkSeatDir,
} from '../../src/classroom/placement.ts';
import { getSeatHome, shareHubAccount } from '../../src/classroom/spawners/accounts.ts';
import { createLocalSpawner, getSeatDir } from '../../src/classroom/spawners/local.ts';
import {
  getProcessIdentity,
  type ProcessIdentity,
  terminateByIdentity,
} from '../../src/util/process.ts';

/** Creates a classroom in HALAB_HOME whose seats only sleep. Their processes end with the test. */
export function createLocalSeats(seatDir?: string) {
  const placement = choosePlacement('test', { sharedAccount: true, seatDir }) as LocalPlacement;
  const state = createClassroomState({
    id: 'test',
    course: 'pacemaker',
    placement,
    firstLesson: 'node-setup',
  });
  writeClassroomState(state);
  linkSeatDir(placement);
  const { dir } = placement;
  const spawner = createLocalSpawner({
    dir,
    command: ['sh', '-c', 'exec sleep infinity'],
    confine: (number) => shareHubAccount(getSeatDir(dir, number)),
  });
  const getHome = (number: number): string => getSeatHome(getSeatDir(dir, number));
  return {
    ...{ state, dir, spawner, getHome },
    /** Starts a seat with the key "key", and returns its process. */
    async startSeat(number: number): Promise<ProcessIdentity> {
      await spawner.start({ number, key: 'key' });
      return track(JSON.parse(readFileSync(join(getSeatDir(dir, number), 'process.json'), 'utf8')));
    },
    /** Starts a process whose command line looks like that of one of the seat's VMs. */
    startVm(number: number): ProcessIdentity {
      const args = ['-c', 'read', '-kernel', join(getHome(number), 'vmlinuz')];
      const { pid = 0 } = spawn('bash', args, { argv0: 'qemu-system-x86_64' });
      return track(getProcessIdentity(pid) as ProcessIdentity);
    },
  };
}

function track(identity: ProcessIdentity): ProcessIdentity {
  onTestFinished(() => terminateByIdentity(identity));
  return identity;
}
