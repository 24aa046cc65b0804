import { listImages } from '../../lab/image/store.ts';
import type { Lab } from '../../lab/state/lab.ts';
import { getLessonCheckpointName } from '../session/checkpoint-file.ts';
import { findResetRoute } from '../session/reset-route.ts';
import {
  describeRestoreStage,
  estimateScriptSeconds,
  type LabStage,
  listCreationStages,
  listSolveStages,
} from '../session/stages.ts';
import { hashImageInputs, type ImageTarget } from './identity.ts';

/**
 * Lists the stages that build the missing images of the targets, in the given order. A build starts
 * from an image that an earlier build has made, if it can.
 */
export function listBuildStages(lab: Lab, targets: readonly ImageTarget[]): LabStage[] {
  const built = new Set(
    listImages().flatMap(({ manifest }) => (manifest.hardware === null ? [] : manifest.inputs)),
  );
  const isBuilt = (target: ImageTarget): boolean => built.has(hashImageInputs(lab, target));
  const listStages = (target: ImageTarget): LabStage[] => {
    if (isBuilt(target)) return [];
    const { course, lesson, flavour } = target;
    if (lesson === null) {
      built.add(hashImageInputs(lab, target));
      const stepIds = ['down', 'clone', 'image-save'];
      const title = 'Save the new VMs as a lab image';
      return [...listCreationStages(lab), { title, seconds: 95, stepIds }];
    }
    const starts = course.lessons
      .filter((candidate) => isBuilt({ ...target, lesson: candidate }))
      .map(({ id }) => getLessonCheckpointName(id));
    const { checkpoint, lessonsToSolve } = findResetRoute(course, lesson, starts);
    const baseStages = checkpoint === null ? listStages({ ...target, lesson: null }) : [];
    // A first lesson without setup scripts shares the image of new VMs.
    if (isBuilt(target)) return baseStages;
    built.add(hashImageInputs(lab, target));
    const save = {
      title: `Save the lab image "${lesson.id}"`,
      seconds: 30 + estimateScriptSeconds(lesson.start?.steps ?? []),
      stepIds: [`begin-${lesson.id}`, 'image-save'],
    };
    const stages = [...listSolveStages(lessonsToSolve, flavour), save];
    return [...baseStages, ...stages.slice(0, 1).map(includeClone), ...stages.slice(1)];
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
