import { destroyLab } from '../../lab/lifecycle/tear-down.ts';
import {
  assertStateNotLost,
  assertValidLabName,
  type Lab,
  type LabPurpose,
  labExists,
  readLab,
  runsScenario,
} from '../../lab/state/lab.ts';
import { usageError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { DEFAULT_INCIDENT_LAB_NAME, halabCommand } from '../../util/halab-command.ts';
import { runLocally } from '../../util/local-runner.ts';
import { withLock } from '../../util/lock.ts';

/** The command that may delete a lab without confirmation, by the lab's purpose. */
const owners = {
  course: null,
  incidents: null,
  'lesson-smoke': 'smoke',
  'incident-smoke': 'smoke',
  'image-build': 'image build',
  'self-test': 'doctor --self-test',
  scenario: 'scenario run',
  playground: 'scenario up',
  demo: 'demo',
} as const satisfies Record<LabPurpose, string | null>;

/** A lab that a command creates for its own use. */
export interface TemporaryLab {
  readonly labName: string;
  readonly purpose: Exclude<LabPurpose, 'course' | 'incidents'>;
  /** Returns whether a lab that an earlier run has kept fits this run. By default, it does. */
  readonly canReuse?: (lab: Lab) => boolean;
}

/**
 * Checks that a lab's name is free, or that the same command has created the lab.
 * @throws HalabError if the name is invalid or taken (exit 2), or the lab's state is unreadable or
 * missing (exit 3).
 */
export function assertCanReplaceLab({ labName, purpose }: TemporaryLab): void {
  assertValidLabName(labName);
  assertStateNotLost(labName);
  const owner = owners[purpose];
  const useOtherName = 'Run the command again with another name: --lab NAME';
  if (labName === DEFAULT_INCIDENT_LAB_NAME)
    throw usageError(
      `The lab "${labName}" is reserved for your incidents and exams.`,
      useOtherName,
    );
  if (!labExists(labName) || owners[readLab(labName).state.purpose] === owner) return;
  throw usageError(
    `"halab ${owner}" would delete the lab "${labName}", which it did not create.`,
    owner === 'smoke' || runsScenario({ purpose })
      ? useOtherName
      : `If you no longer need that lab, delete it: ${halabCommand(labName, 'destroy')}`,
  );
}

/**
 * Deletes what an earlier run has left of a temporary lab, calls `work`, and deletes the lab again.
 * @param keep Reuses the lab of an earlier run if it fits, and does not delete the lab afterwards.
 * @param create Writes the state file of the new lab, with the lab's purpose.
 * @param work Must take the lab's lock while it changes the lab.
 * @throws HalabError if the lab is busy, or `assertCanReplaceLab` rejects it.
 */
export function withTemporaryLab<T>(
  temporary: TemporaryLab,
  { keep, emit, create }: { keep: boolean; emit: Emit; create: () => void },
  work: (isReused: boolean) => Promise<T>,
): Promise<T> {
  const { labName, purpose, canReuse = () => true } = temporary;
  const remove = async (): Promise<void> => {
    assertCanReplaceLab(temporary);
    if (labExists(labName)) await destroyLab(labName, { run: runLocally, emit });
  };
  // The lab's own lock is free between the parts of an exam, so it cannot keep a second run out.
  return withLock(
    `${labName}.run`,
    `running "halab ${owners[purpose]}" in the lab "${labName}"`,
    async () => {
      const isReused = await withLock(labName, 'creating the lab', async () => {
        const kept = keep && labExists(labName) ? readLab(labName) : null;
        if (kept?.state.purpose === purpose && canReuse(kept)) return true;
        await remove();
        create();
        return false;
      });
      try {
        return await work(isReused);
      } finally {
        if (!keep) await withLock(labName, 'deleting the lab', remove);
      }
    },
  );
}
