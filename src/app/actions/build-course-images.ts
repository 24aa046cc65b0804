import { assertLessonFitsLab, getLesson } from '../../course/progress/pick.ts';
import { fitsLab } from '../../course/progress/progress.ts';
import { type Image, reserveImage } from '../../lab/image/store.ts';
import { readLab } from '../../lab/state/lab.ts';
import type { Emit } from '../../util/events.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { withLock } from '../../util/lock.ts';
import { announcePlan } from '../../util/plan.ts';
import { loadLabCourse } from '../course/course-cache.ts';
import { enforceImageBudget } from '../images/budget.ts';
import { ensureImage } from '../images/build.ts';
import { createImageContext } from '../images/context.ts';
import { defaultFlavour, findBuildRoute } from '../images/identity.ts';
import { listBuildStages } from '../images/stages.ts';
import { markPendingClone } from '../images/start-from-image.ts';
import { listAttemptImageTargets } from '../incidents/prepare.ts';
import { ensureHostReady } from '../lab/preflight.ts';
import { withTemporaryLab } from '../lifecycle/temporary-lab.ts';
import { configureLab, type LabSettings } from '../lifecycle/up.ts';
import { createPlan } from '../tasks/stages.ts';

/** The temporary lab on which `halab image build` runs the VMs. */
const BUILD_LAB = 'image-build';

interface BuildContext {
  /** Also builds the images of the course's incidents and exams. */
  readonly withIncidents?: boolean;
  readonly installMissing: boolean;
  readonly emit: Emit;
  readonly signal: AbortSignal;
}

/**
 * Builds the images of a course's lessons on a temporary lab, unless they exist already.
 * @param lessonNames Lesson ids or numbers. An empty list selects all lessons that fit the lab.
 * @returns The images, in course order.
 * @throws HalabError if a lesson is unknown (exit 2), or if a build fails (exit 3). Images that are
 * finished by then are kept.
 */
export const buildCourseImages = (
  lessonNames: readonly string[],
  settings: Pick<LabSettings, 'course' | 'machines' | 'memory' | 'cpus' | 'accelerator'>,
  context: BuildContext,
): Promise<{ lesson: string; image: Image }[]> =>
  withTemporaryLab(
    { labName: BUILD_LAB, purpose: 'image-build' },
    {
      keep: false,
      emit: () => {},
      create: () => configureLab(BUILD_LAB, { ...settings, purpose: 'image-build' }),
    },
    async () => {
      try {
        return await withLock(BUILD_LAB, 'building lab images', () =>
          buildOnLab(lessonNames, context),
        );
      } catch (error) {
        // The error of an interrupted solution would give advice about the temporary lab.
        throwIfAborted(context.signal);
        throw error;
      }
    },
  );

async function buildOnLab(lessonNames: readonly string[], context: BuildContext) {
  const lab = readLab(BUILD_LAB);
  const course = await loadLabCourse(lab);
  const named = lessonNames.map((name) => getLesson(course, name));
  for (const lesson of named) assertLessonFitsLab(course, lesson);
  const targets = course.lessons
    .filter((lesson) => (named.length === 0 ? fitsLab(course, lesson) : named.includes(lesson)))
    .map((lesson) => ({ course, lesson, flavour: defaultFlavour }));
  if (context.withIncidents) targets.push(...(await listAttemptImageTargets(lab, course)));
  const needsBox = targets.some((target) => findBuildRoute(lab, target).parent === null);
  await ensureHostReady(lab, { ...context, needsBox });
  const stages = listBuildStages(lab, targets);
  if (stages.length > 0) {
    const text = 'halab builds the missing lab images now. Labs start from them in seconds.';
    context.emit({ type: 'note', code: 'image-missing', text });
  }
  const plan = createPlan(lab, stages);
  const imageContext = createImageContext(announcePlan(plan, context));
  await markPendingClone(lab, null, imageContext);
  const built: { lesson: string; image: Image }[] = [];
  for (const target of targets) {
    const image = await ensureImage(BUILD_LAB, target, imageContext);
    built.push({ lesson: target.lesson.id, image });
    reserveImage(lab, image);
    // A classroom calls this at every start, and must keep the images that were built for it.
    if (stages.length > 0) enforceImageBudget([], context.emit);
  }
  return built;
}
