import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { judgeOutage } from '../../../src/app/drills/client.ts';
import { readPingLog } from '../../../src/app/drills/outage.ts';
import { readProgress, writeProgress } from '../../../src/app/session/progress-file.ts';
import { nextHint } from '../../../src/app/session/study.ts';
import { runGuide } from '../../../src/cli/terminal/guide.ts';
import type { GuideActions } from '../../../src/cli/terminal/guide-actions.ts';
import { renderError } from '../../../src/cli/terminal/render.ts';
import { type CheckSpec, judge } from '../../../src/course/checks/index.ts';
import type { Verdict } from '../../../src/course/checks/verdict.ts';
import { loadCourse } from '../../../src/course/load.ts';
import {
  begunAfter,
  drillPassed,
  hintsShown,
  lessonEntered,
  lessonReset,
  type Progress,
  taskDone,
} from '../../../src/course/progress.ts';
import { defaultLayout, variablesOf } from '../../../src/lab/layout.ts';
import { ExitCode, HalabError } from '../../../src/util/errors.ts';
import { machines, recordedState } from '../../fixtures/load.ts';

/** What a test asks of the runner, in the variable GUIDE. */
export interface Scene {
  /** Where progress and the lab are kept. */
  readonly folder: string;
  /** Recorded states that the machines are in, one look after the other; the last one stays. */
  readonly states: readonly string[];
  readonly yes?: boolean;
  /** The bring-up goes on until it is interrupted or the file `enough` is in the folder; or it heeds nothing. */
  readonly endless?: 'orderly' | 'deaf';
  /** The titles of the courses that there are; one unless said otherwise. */
  readonly courses?: readonly string[];
  /** The folder of the course; a short one unless said otherwise. */
  readonly course?: string;
  /** MiB of each machine. */
  readonly memory?: number;
  /** No lesson can begin. */
  readonly busy?: boolean;
  /** The bring-up fails at its end. */
  readonly failing?: boolean;
  /** No shell finds the command halab. */
  readonly noCommand?: boolean;
  /** The computer lacks something that can be mended. */
  readonly lacking?: boolean;
}

const file = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

/** The guide over a lab without machines: each look at them sees a state that was recorded from real ones. */
function recordedActions(scene: Scene): GuideActions {
  const labFile = join(scene.folder, 'lab');
  const progressFile = join(scene.folder, 'progress.json');
  const commandFile = join(scene.folder, 'command');
  const read = loadCourse(scene.course ?? file('course'), {
    machines,
    variables: variablesOf(defaultLayout),
  });
  const course = { ...read, memory: scene.memory };
  let looks = 0;
  let lacking = scene.lacking === true;
  const progress = (): Progress => readProgress(progressFile).progress;
  const update = (change: (progress: Progress) => Progress): Progress => {
    const changed = change(progress());
    writeProgress(progressFile, changed);
    return changed;
  };
  const look = (checks: readonly CheckSpec[]): Verdict[] => {
    const name = scene.states[Math.min(looks, scene.states.length - 1)] ?? '';
    looks += 1;
    return checks.map((spec) => judge(spec, recordedState(name), machines));
  };
  const findings = () => [
    {
      id: 'ssh',
      title: 'OpenSSH client',
      status: 'ok' as const,
      found: 'OpenSSH_9.2p1',
      needed: 'ssh',
      fix: null,
    },
    {
      id: 'vagrant',
      title: 'Vagrant',
      status: lacking ? ('missing' as const) : ('ok' as const),
      found: lacking ? 'no Vagrant' : 'Vagrant 2.3.4',
      needed: 'Vagrant 2.3 or newer',
      fix: lacking
        ? {
            explain: 'Install the package.',
            packages: ['vagrant'],
            commands: ['sudo apt-get install vagrant'],
          }
        : null,
    },
  ];
  return {
    labPlan: () => ({ folder: '~/.local/share/halab', memoryMiB: 928, diskMiB: 4096 }),
    commandOffer: () =>
      scene.noCommand === true && !existsSync(commandFile)
        ? {
            files: ['~/.local/bin/halab', '~/.bashrc'],
            without: "alias halab='node dist/main.js'",
            accept() {
              writeFileSync(commandFile, 'accepted');
              return 'The command is ~/.local/bin/halab. Every shell finds it now.';
            },
            decline: () => writeFileSync(commandFile, 'declined'),
          }
        : null,
    doctor: async () => ({
      findings: findings(),
      sentence: lacking ? 'Install this package with apt, as root: vagrant.' : null,
      manual: [],
    }),
    async applyFix(emit) {
      emit({ type: 'step-started', step: 'install', title: 'Installing vagrant' });
      lacking = false;
      emit({ type: 'step-done', step: 'install', seconds: 1 });
      return findings();
    },
    async lab() {
      if (!existsSync(labFile)) return { state: 'none' };
      return {
        state: readFileSync(labFile, 'utf8') === 'up' ? 'up' : 'down',
        name: 'default',
        machines,
        provider: 'rootless',
      };
    },
    courses: async () =>
      (scene.courses ?? [course.title]).map((title, at) => ({ name: `course${at + 1}`, title })),
    async createLab(choice) {
      writeFileSync(join(scene.folder, 'course'), choice.course);
      writeFileSync(labFile, `down, ${choice.machines}`);
    },
    async bringUp(emit, signal) {
      for (const { name } of machines)
        emit({ type: 'step-started', step: name, title: `Making ${name}`, estimateSeconds: 80 });
      emit({
        type: 'step-progress',
        step: 'node2',
        text: 'waiting for ssh, which takes the longest of all that is done here',
      });
      for (;;) {
        await sleep(700);
        if (signal.aborted && scene.endless !== 'deaf')
          throw new HalabError('Interrupted. Nothing is lost: the machines stay as they are.', {
            exitCode: ExitCode.interrupted,
          });
        if (scene.endless === undefined || existsSync(join(scene.folder, 'enough'))) break;
      }
      if (scene.failing === true)
        throw new HalabError('Vagrant could not make the machines.', { next: 'halab up' });
      for (const { name } of machines) emit({ type: 'step-done', step: name, seconds: 0.7 });
      writeFileSync(labFile, 'up');
    },
    course: () => course,
    progress,
    async enterLesson(lesson) {
      return lesson.entry.length === 0 ? [] : look(lesson.entry);
    },
    async beginLesson(lesson) {
      if (scene.busy === true) throw new HalabError('Another halab is at work on this lab.');
      update((progress) => lessonEntered(progress, lesson.id, new Date()));
    },
    async resetPlan(lesson) {
      const { progress } = readProgress(progressFile);
      return {
        sentence: `All machines go back to the start of "${lesson.title}".`,
        later: begunAfter(course, progress, lesson),
      };
    },
    async reset(lesson, forget) {
      update((progress) => lessonReset(course, progress, lesson, { forget, at: new Date() }));
    },
    async check(lesson, task, onWait) {
      onWait('no state yet');
      const verdicts = look(task.checks);
      const passed = verdicts.every((verdict) => verdict.passed);
      if (passed) update((progress) => taskDone(progress, lesson.id, task.id, 'seen', new Date()));
      return { passed, verdicts, noticed: [] };
    },
    missing: async (task) => look(task.checks).find(({ passed }) => !passed) ?? null,
    hintsShown: (lesson, task) => hintsShown(progress(), lesson.id, task.id),
    nextHint: (lesson, task) => nextHint({ progress, update }, lesson, task),
    async openShell(machine) {
      process.stdout.write(`this is ${machine}\n`);
    },
    async drill(lesson, drill, emit) {
      emit({ type: 'note', code: 'a-test', text: 'The client asks ten times a second.' });
      const outage = readPingLog(readFileSync(file('../fixtures/outage/link-back.txt'), 'utf8'));
      if (drill.outage === undefined) throw new Error(`${drill.id} measures no outage`);
      const verdict = judgeOutage(outage, drill.outage, 'storage');
      const verdicts = look([...drill.then, ...drill.after]);
      const passed = verdict.passed && verdicts.every((one) => one.passed);
      if (passed)
        update((progress) =>
          drillPassed(
            progress,
            lesson.id,
            drill.id,
            { ...outage, client: 'storage', parts: null },
            new Date(),
          ),
        );
      return {
        drill: drill.id,
        title: drill.title,
        passed,
        fault: 'The power of node1 was cut.',
        overload: null,
        outage: {
          ...outage,
          client: 'storage',
          limitSeconds: drill.outage.below,
          verdict,
          parts: null,
        },
        verdicts,
      };
    },
    async shutDown(emit) {
      emit({ type: 'note', code: 'a-test', text: 'All machines are off.' });
      writeFileSync(labFile, 'down');
    },
  };
}

/** Runs the guide as `halab` does. @returns its exit code. */
async function main(): Promise<number> {
  const scene = JSON.parse(process.env.GUIDE ?? '') as Scene;
  try {
    return await runGuide(recordedActions(scene), { yes: scene.yes ?? false, command: 'halab' });
  } catch (error) {
    process.stderr.write(`${renderError(error)}\n`);
    return error instanceof HalabError ? error.exitCode : ExitCode.error;
  }
}

process.exitCode = await main();
