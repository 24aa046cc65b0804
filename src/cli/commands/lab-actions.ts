import { takeDrill } from '../../app/drills/take.ts';
import { checkTask, firstMissing } from '../../app/session/check.ts';
import { enterLesson } from '../../app/session/enter.ts';
import { openAsItIs, openBesideDrill, openSession } from '../../app/session/open.ts';
import { keepStart } from '../../app/session/reset.ts';
import { realTools, type Tools } from '../../app/session/session.ts';
import { nextHint, openStudy, type Study } from '../../app/session/study.ts';
import { hintsShown, lessonChosen, lessonEntered } from '../../course/progress.ts';
import { bringUp } from '../../lab/bring-up.ts';
import { recorded } from '../../lab/event-log.ts';
import { createStubLab, type Lab, labExists, readLab } from '../../lab/lab.ts';
import { withLock } from '../../lab/lock.ts';
import { usualProvider } from '../../lab/providers/index.ts';
import { powerDown } from '../../lab/tear-down.ts';
import { warnOnFailure } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { runLocally } from '../../util/local-runner.ts';
import { getHalabHome } from '../../util/paths.ts';
import type { ComputerView, GuideActions, LabStanding } from '../terminal/guide-actions.ts';
import { tellByNpm } from '../terminal/which-lab.ts';
import { coursesFor } from './courses.ts';
import { machinesUp } from './machines-up.ts';
import { findAccelerator, mend, type Readiness, readiness } from './make-ready.ts';
import {
  aliasLine,
  declineCommand,
  installCommand,
  installed,
  offeredCommand,
} from './own-command.ts';
import { resetLesson, resetPlan } from './reset.ts';
import { openShell } from './shell.ts';
import { labToBringUp } from './up.ts';

/** The lab on which a guide, or the desk, is at work. */
interface Visit {
  readonly name: string;
  readonly tools: Tools;
  /** Tells, and notes it with the lab's events. */
  readonly told: (emit: Emit) => Emit;
  study: Study;
}

const silent: Emit = () => {};

/** What the guide and the desk do to a lab, by the functions that the single commands call too. */
export function actionsOn(name: string, study: Study, tools: Tools = realTools): GuideActions {
  const visit: Visit = { name, tools, study, told: (emit) => recorded(name, emit) };
  return { ...onComputer(name), ...onMachines(visit), ...onLessons(visit) };
}

const labOrNone = (name: string): Lab =>
  labExists(name) ? readLab(name) : createStubLab(name, { provider: usualProvider() });

/** What is done to this computer. */
function onComputer(name: string) {
  let proposed: Readiness | null = null;
  return {
    labPlan: () => ({
      folder: getHalabHome(),
      memoryMiB: labOrNone(name).record.memory,
      diskMiB: 4096,
    }),
    commandOffer() {
      const place = offeredCommand();
      if (place === null) return null;
      // From the answer on there is a command, or an alias.
      tellByNpm(false);
      return {
        files: [place.file, place.startFile, place.completion].filter((file) => file !== null),
        without: aliasLine(),
        accept() {
          installCommand(place);
          return installed(place);
        },
        decline: declineCommand,
      };
    },
    async doctor(): Promise<ComputerView> {
      proposed = await readiness(labOrNone(name));
      return {
        findings: proposed.findings,
        sentence: proposed.sentence,
        manual: proposed.plan.manual,
      };
    },
    async applyFix(emit, signal) {
      if (proposed === null) throw new Error('a fix before a diagnosis');
      return mend(labOrNone(name), proposed.plan, emit, signal);
    },
  } satisfies Partial<GuideActions>;
}

/** What is done to the lab and its machines. */
function onMachines(at: Visit) {
  const { name } = at;
  return {
    async lab(): Promise<LabStanding> {
      // There may be another lab since, with fewer machines.
      at.study = await openStudy(name);
      if (!labExists(name)) return { state: 'none' };
      const found = readLab(name);
      return {
        state: (await machinesUp(name, at.tools)) ? 'up' : 'down',
        name,
        machines: found.machines,
        provider: found.record.provider,
      };
    },
    courses: () => coursesFor(name),
    async createLab({ machines, course }) {
      labToBringUp(name, { machines, course });
      at.study = await openStudy(name);
    },
    async bringUp(emit, signal) {
      await withLock(name, 'bringing the machines up', () =>
        bringUp(readLab(name), { run: runLocally, emit: at.told(emit), signal, findAccelerator }),
      );
      // What cannot be put back keeps nobody from the shell, or from a reset.
      await warnOnFailure(openSession(name, at.told(emit), { tools: at.tools }), (text) =>
        emit({ type: 'note', code: 'not-put-back', text }),
      );
      at.study = await openStudy(name);
    },
    async openShell(machine) {
      await openShell(labOrNone(name), machine);
    },
    async shutDown(emit) {
      await withLock(name, 'shutting the machines down', () =>
        powerDown(readLab(name), { run: runLocally, emit: at.told(emit) }),
      );
    },
  } satisfies Partial<GuideActions>;
}

/** What is done in the course. */
function onLessons(at: Visit) {
  const { name, tools } = at;
  // Anew each time: a drill or the switch may have been killed since.
  const opened = (emit: Emit) => openBesideDrill(name, at.told(emit), { tools });
  return {
    course: () => at.study.course,
    progress: () => at.study.progress(),
    async enterLesson(lesson, signal, emit) {
      return enterLesson(await opened(emit), lesson, signal);
    },
    async beginLesson(lesson, start, emit) {
      if (start) await keepStart(await opened(emit), lesson, at.told(emit));
      at.study.update((progress) =>
        start ? lessonEntered(progress, lesson.id, new Date()) : lessonChosen(progress, lesson.id),
      );
    },
    resetPlan: async (lesson) =>
      resetPlan(await openAsItIs(name, at.told(silent), { tools }), lesson),
    async reset(lesson, forget, emit, signal) {
      const session = await openAsItIs(name, at.told(emit), { tools });
      await resetLesson(session, lesson, { emit: at.told(emit), signal, flavour: 'crmsh', forget });
    },
    async check(lesson, task, onWait, signal, emit) {
      return checkTask(await opened(emit), lesson, task, { onWait, signal });
    },
    missing: async (task, signal, emit) => firstMissing(await opened(emit), task, signal),
    hintsShown: (lesson, task) => hintsShown(at.study.progress(), lesson.id, task.id),
    nextHint: (lesson, task) => nextHint(at.study, lesson, task),
    async drill(lesson, drill, emit, signal) {
      const session = await openSession(name, at.told(emit), { tools });
      return takeDrill(session, lesson, drill, { emit: at.told(emit), signal });
    },
  } satisfies Partial<GuideActions>;
}
