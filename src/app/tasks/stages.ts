import type { Flavour } from '../../course/model/flavours.ts';
import type { Lesson, SolutionStep, Task } from '../../course/model/lesson.ts';
import { estimateBuildSeconds } from '../../lab/box/build.ts';
import { findBoxToBuild } from '../../lab/lifecycle/box.ts';
import { accelerators, adaptEstimate } from '../../lab/state/accelerator.ts';
import type { Lab } from '../../lab/state/lab.ts';
import { type Plan, type Stage, sumSeconds } from '../../util/plan.ts';

// The stages that long operations share. All durations are for emulated VMs on two idle cores.

/** A stage whose duration depends on the accelerator, unless it runs on the host. */
export type LabStage = Stage & { readonly runsOnHost?: boolean };

/** Adapts the durations of stages to a lab's accelerator. */
export function createPlan({ state }: Lab, emulated: readonly LabStage[]): Plan {
  const accelerated = emulated.map((stage) =>
    stage.runsOnHost ? stage : { ...stage, seconds: adaptEstimate('kvm', stage.seconds) },
  );
  const accelerator = state.complete ? state.accelerator : state.requestedAccelerator;
  if (accelerator === undefined)
    return { stages: emulated, acceleratedSeconds: sumSeconds(accelerated) };
  return { stages: accelerator === 'tcg' ? emulated : accelerated };
}

/** Lists the stages in which Vagrant creates a lab's VMs, including the build of a missing box. */
export function listCreationStages(lab: Lab): LabStage[] {
  const names = lab.machines.map(({ name }) => name);
  const creation = {
    title: `Create ${names.length} VMs`,
    seconds: accelerators.tcg.createSeconds,
    stepIds: ['box-add', ...names],
  };
  const box = findBoxToBuild(lab);
  if (box === null) return [creation];
  const build = {
    // Only the download shows whether the server has this box, so the estimate is the build's.
    title: process.env.HALAB_DOWNLOAD_URL
      ? 'Build the base box, unless HALAB_DOWNLOAD_URL offers it'
      : 'Build the base box (first time only)',
    seconds: estimateBuildSeconds(box),
    stepIds: ['box-elsewhere', 'box'],
    runsOnHost: true,
  };
  return [build, creation];
}

/** Describes a restore from a checkpoint or a lab image, with the checks that follow. */
export const describeRestoreStage = (): LabStage => ({
  title: 'Start the VMs from their saved state',
  seconds: 20,
  stepIds: ['restore', 'clone'],
  runsOnHost: true,
});

/** Estimates how long scripts run. Starting the Python programs pcs and crm takes most of it. */
export function estimateScriptSeconds(steps: readonly SolutionStep[]): number {
  const text = steps.map(({ run }) => run).join('\n');
  const count = (pattern: RegExp): number => text.match(pattern)?.length ?? 0;
  return 4 * steps.length + 20 * count(/\bpcs /g) + 6 * count(/\bcrm /g);
}

/** Estimates how long a solution runs and its checks take to pass. */
export const estimateSolveSeconds = (
  { solution, timeoutSeconds, wait }: Task,
  flavour: Flavour,
): number =>
  estimateScriptSeconds(solution[flavour]) + (wait === false ? 0 : 0.08 * timeoutSeconds);

/** Lists one stage for each lesson that `solveLessons` solves. */
export const listSolveStages = (lessons: readonly Lesson[], flavour: Flavour): LabStage[] =>
  lessons.map(({ id, title, start, tasks }) => {
    const solved = tasks.filter(({ exercise }) => !exercise);
    return {
      title: `Solve "${title}"`,
      seconds: solved.reduce(
        (sum, task) => sum + estimateSolveSeconds(task, flavour),
        estimateScriptSeconds(start?.steps ?? []),
      ),
      stepIds: [`begin-${id}`, ...solved.map((task) => `solve-${id}-${task.id}`)],
    };
  });

/** Lists the stages that lead running VMs to the start of a lesson, without a lab image. */
export const listReplayStages = (
  lessonsToSolve: readonly Lesson[],
  { id, title, start }: Lesson,
  flavour: Flavour,
): LabStage[] => [
  ...listSolveStages(lessonsToSolve, flavour),
  {
    title: `Save the start of "${title}"`,
    seconds: 15 + estimateScriptSeconds(start?.steps ?? []),
    stepIds: [`begin-${id}`, 'checkpoint'],
  },
];
