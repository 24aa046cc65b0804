import { readLab, type SavedWork } from '../../lab/state/lab.ts';
import { usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';

/** Lists, for each action, the temporary uses of the VMs during which the action is allowed. */
const allowedDuring = {
  /** Any action whose result counts towards the course, such as a drill or a lesson's start. */
  'work-on-course': [],
  /** Any action that would replace or delete the saved work, such as a second challenge. */
  'replace-saved-work': [],
  'work-on-challenge': ['challenge'],
  'save-checkpoint': ['challenge'],
  inspect: ['inspection'],
  /** Any action that neither records progress nor endangers the saved work. */
  manage: ['challenge', 'inspection'],
} satisfies Record<string, SavedWork['reason'][]>;

export type LabAction = keyof typeof allowedDuring;

/**
 * Checks an action against the lab's current state file.
 * @throws HalabError (exit 2) if a challenge or an inspection forbids the action.
 */
export function assertAllowed(labName: string, action: LabAction): void {
  const allowed: readonly string[] = allowedDuring[action];
  const obstacle = readLab(labName).state.savedWork.find(
    ({ reason, phase }) => phase === 'open' && !allowed.includes(reason),
  );
  if (obstacle === undefined) return;
  throw obstacle.reason === 'challenge'
    ? usageError(
        `The VMs are in use for the challenge of the lesson "${obstacle.lesson}".`,
        `End the challenge first: ${halabCommand(labName, 'challenge end')}`,
      )
    : usageError(
        'The machines show a failed cold start, not your work. Return to your work first.',
        halabCommand(labName, 'drill --return'),
      );
}
