import { listImages } from '../../lab/image/store.ts';
import type { Lab } from '../../lab/state/lab.ts';
import { getLessonCheckpointName } from '../lab/checkpoint-file.ts';
import { findResetRoute } from '../tasks/reset-route.ts';
import {
  describeRestoreStage,
  estimateScriptSeconds,
  type LabStage,
  listCreationStages,
  listSolveStages,
} from '../tasks/stages.ts';
import {
  hashImageInputs,
  type ImageTarget,
  newMachines,
  omitRedundantLessons,
} from './identity.ts';

/**
 * Lists the stages that build the missing images of the targets, in the given order. A build starts
 * from an image that an earlier build has made, if it can.
 */
export function listBuildStages(lab: Lab, targets: readonly ImageTarget[]): LabStage[] {
  const built = new Set(listImages().map(({ manifest }) => manifest.inputs));
  const isBuilt = (target: ImageTarget): boolean => built.has(hashImageInputs(lab, target));
  let creations = 0;
  // Only the first creation may have to build the box.
  const listCreation = (): LabStage[] => listCreationStages(lab).slice(creations++ === 0 ? 0 : -1);
  const listStages = (target: ImageTarget): LabStage[] => {
    if (isBuilt(target)) return [];
    if (target.lesson === null) {
      built.add(hashImageInputs(lab, target));
      const title = 'Save the new VMs as a lab image';
      return [...listCreation(), { title, seconds: 15, stepIds: ['image-save'] }];
    }
    const { course, lesson, flavour } = target;
    const starts = course.lessons
      .filter((candidate) => isBuilt({ ...target, lesson: candidate }))
      .map(({ id }) => getLessonCheckpointName(id));
    const { checkpoint, lessonsToSolve } = findResetRoute(course, lesson, starts);
    const hasParent = checkpoint !== null || isBuilt(newMachines);
    built.add(hashImageInputs(lab, target));
    const save = {
      title: `Save the lab image for "${lesson.id}"`,
      seconds: 20 + estimateScriptSeconds(lesson.start?.steps ?? []),
      stepIds: [`begin-${lesson.id}`, 'image-save'],
    };
    const stages = [
      ...listSolveStages(omitRedundantLessons(lessonsToSolve, lesson), flavour),
      save,
    ];
    if (!hasParent) return [...listCreation(), ...stages];
    return [...stages.slice(0, 1).map(includeClone), ...stages.slice(1)];
  };
  return targets.flatMap(listStages);
}

/** Adds the clone of the parent image to the first stage of a build. */
const includeClone = ({ title, seconds, stepIds }: LabStage): LabStage => ({
  title,
  seconds: seconds + 12,
  stepIds: ['clone', ...stepIds],
});

/** Lists the stages that build the missing images, and then start the VMs from one of them. */
export const listStartStages = (lab: Lab, targets: readonly ImageTarget[]): LabStage[] => [
  ...listBuildStages(lab, targets),
  describeRestoreStage(),
];
