import type { ResetPlan } from '../../app/lessons/reset-lesson.ts';
import { confirm } from './prompt.ts';
import { renderText } from './render/text.ts';

/**
 * Asks the user to confirm resetting the VMs to the start of a lesson. If later lessons depend on
 * that lesson, also asks whether to mark the later lessons as not done.
 * @returns Null if the user declines the reset, and `{ forget }` otherwise. `forget` is true only
 * if the user chose to mark the later lessons as not done.
 */
export async function confirmReset(plan: ResetPlan): Promise<{ forget: boolean } | null> {
  process.stdout.write(`\n${renderText(plan.summary)}\n`);
  if (!(await confirm('Reset the VMs? Their current state will be lost.', false))) return null;
  if (plan.laterLessons.length === 0) return { forget: false };
  const laterLessonTitles = plan.laterLessons.map(({ title }) => `"${title}"`).join(' and ');
  const forget = await confirm(
    `Also mark ${laterLessonTitles} as not done? The reset removes your work on those lessons from the machines.`,
    false,
  );
  return { forget };
}
