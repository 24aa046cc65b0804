import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type { IncidentActions } from '../../../src/app/actions/incident-actions.ts';
import type { LabActions } from '../../../src/app/actions/lab-actions.ts';
import { revealNextHint } from '../../../src/app/course/course-state.ts';
import { readProgress, writeProgress } from '../../../src/app/course/progress-file.ts';
import { evaluateOutage } from '../../../src/app/drills/client.ts';
import type { AttemptView } from '../../../src/app/incidents/views.ts';
import { type CheckSpec, evaluateCheck } from '../../../src/checks/index.ts';
import { type FormattedVerdict, formatVerdict, isPassed } from '../../../src/checks/verdict.ts';
import { runGuide, runIncidentGuide } from '../../../src/cli/terminal/guide/index.ts';
import { renderError } from '../../../src/cli/terminal/render/error.ts';
import { parseObservation } from '../../../src/cluster/parse-observation.ts';
import { loadCourse } from '../../../src/course/load/load.ts';
import {
  countHintsShown,
  getStartedDependents,
  markDrillPassed,
  markLessonEntered,
  markTaskDone,
  type Progress,
  resetLessonProgress,
} from '../../../src/course/progress/progress.ts';
import { defaultLayout, defaultTopology } from '../../../src/lab/state/topology.ts';
import { getLabVariables } from '../../../src/lab/state/variables.ts';
import { ExitCode, HalabError } from '../../../src/util/errors.ts';
import { openAttempt, solvedAttempt } from '../../fixtures/attempt-views.ts';
import { machines, recordedRaw } from '../../fixtures/load.ts';
import { simulateCommands } from '../../fixtures/outage.ts';

/** The scenario that a test passes as JSON in $GUIDE. */
export interface Scenario {
  /** The directory for the progress file and the fake lab's state. */
  readonly dir: string;
  /** The recorded states that successive polls return. The last one repeats. */
  readonly states: readonly string[];
  readonly yes?: boolean;
  /** Makes the bring-up run until the file `enough` exists. `interruptible` also stops on abort. */
  readonly endless?: 'interruptible' | 'uninterruptible';
  /** The titles of the available courses. The default is a single course. */
  readonly courses?: readonly string[];
  /** The directory of the course. The default is the short test course. */
  readonly course?: string;
  /** The memory of each machine in MiB. */
  readonly memory?: number;
  /** Makes starting a lesson fail. */
  readonly busy?: boolean;
  /** Makes the bring-up fail at its end. */
  readonly failing?: boolean;
  /** Pretends that `halab` is not on the PATH. */
  readonly missingCli?: boolean;
  /** Pretends that Vagrant is missing and can be installed. */
  readonly missingVagrant?: boolean;
  /** Pretends that each drill leaves a failed cold start. */
  readonly canInspect?: boolean;
  /** Pretends that an earlier run ended during an inspection. */
  readonly isInspecting?: boolean;
  /** Pretends that the lab is used for incidents. */
  readonly isForIncidents?: boolean;
}

const resolvePath = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

/** Creates lab actions without VMs. Each poll returns a state that was recorded from real VMs. */
function createRecordedActions(scenario: Scenario): LabActions {
  const labFile = join(scenario.dir, 'lab');
  const progressFile = join(scenario.dir, 'progress.json');
  const commandFile = join(scenario.dir, 'command');
  const loaded = loadCourse(scenario.course ?? resolvePath('course'), {
    machines,
    variables: getLabVariables(defaultLayout),
  });
  const course = { ...loaded, memory: scenario.memory };
  let pollCount = 0;
  let isVagrantMissing = scenario.missingVagrant === true;
  const progress = (): Progress => readProgress(progressFile, () => {});
  const update = (change: (progress: Progress) => Progress): Progress => {
    const changed = change(progress());
    writeProgress(progressFile, changed);
    return changed;
  };
  const poll = (checks: readonly CheckSpec[]): FormattedVerdict[] => {
    const name = scenario.states[Math.min(pollCount, scenario.states.length - 1)] ?? '';
    pollCount += 1;
    // The fake lab has no hypervisor, so an unreachable VM is not known to be off.
    const state = parseObservation(recordedRaw(name));
    return checks.map((spec) => formatVerdict(evaluateCheck(spec, state, machines), 'default'));
  };
  const results = () => [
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
      status: isVagrantMissing ? ('missing' as const) : ('ok' as const),
      found: isVagrantMissing ? 'no Vagrant' : 'Vagrant 2.3.4',
      needed: 'Vagrant 2.3 or newer',
      fix: isVagrantMissing
        ? {
            explanation: 'Install the package.',
            packages: ['vagrant'],
            commands: ['sudo apt-get install vagrant'],
          }
        : null,
    },
  ];
  return {
    labName: 'default',
    getLabPlan: () => ({ dataDir: '~/.local/share/halab', memoryMiB: 928, diskMiB: 4096 }),
    getCliInstallOffer: () =>
      scenario.missingCli === true && !existsSync(commandFile)
        ? {
            files: ['~/.local/bin/halab', '~/.bashrc'],
            aliasCommand: "alias halab='node dist/main.js'",
            accept() {
              writeFileSync(commandFile, 'accepted');
              return 'Installed ~/.local/bin/halab.';
            },
            decline: () => writeFileSync(commandFile, 'declined'),
          }
        : null,
    diagnoseHost: async () => ({
      results: results(),
      fixSummary: isVagrantMissing ? 'Install this package with apt, as root: vagrant.' : null,
    }),
    async applyFix(emit) {
      emit({ type: 'step-started', step: 'install', title: 'Installing vagrant' });
      isVagrantMissing = false;
      emit({ type: 'step-done', step: 'install', seconds: 1 });
      const warning = { id: 'acceleration', title: 'KVM', needed: '', fix: null };
      return [...results(), { ...warning, status: 'warning', found: 'it crashes guests' }];
    },
    async getLabStatus() {
      if (!existsSync(labFile)) return { state: 'none' };
      return {
        state: readFileSync(labFile, 'utf8') === 'up' ? 'up' : 'down',
        name: 'default',
        machines,
      };
    },
    listCourses: async () =>
      (scenario.courses ?? [course.title]).map((title, index) => ({
        name: `course${index + 1}`,
        title,
        topology: defaultTopology,
      })),
    estimateCreation: async () => 'about 5 minutes on this host',
    async createLab(choice) {
      writeFileSync(join(scenario.dir, 'course'), choice.course);
      writeFileSync(labFile, `down, ${choice.machines}`);
    },
    async bringUp(emit, signal) {
      emit({ type: 'plan', text: 'This takes about 5 minutes on this host.', stages: [] });
      for (const { name } of machines)
        emit({ type: 'step-started', step: name, title: `Creating ${name}`, estimateSeconds: 80 });
      emit({
        type: 'step-progress',
        step: 'node2',
        text: 'waiting for ssh, which takes the longest of all that is done here',
      });
      for (;;) {
        await sleep(700);
        if (signal.aborted && scenario.endless !== 'uninterruptible')
          throw new HalabError('Interrupted. The machines were left as they are.', {
            exitCode: ExitCode.interrupted,
          });
        if (scenario.endless === undefined || existsSync(join(scenario.dir, 'enough'))) break;
      }
      if (scenario.failing === true)
        throw new HalabError('Vagrant could not create the machines.', { next: 'halab up' });
      for (const { name } of machines) emit({ type: 'step-done', step: name, seconds: 0.7 });
      writeFileSync(labFile, 'up');
    },
    course: () => course,
    readProgress: progress,
    updateProgress: update,
    startChallenge: () => Promise.reject(new Error('This course has no challenge.')),
    endChallenge: () => Promise.reject(new Error('This course has no challenge.')),
    async checkPrerequisites(lesson) {
      return lesson.entry.length === 0 ? [] : poll(lesson.entry);
    },
    async beginLesson(lesson) {
      if (scenario.busy === true) throw new HalabError('Another halab process is using this lab.');
      update((progress) => markLessonEntered(progress, lesson.id, new Date()));
    },
    async planReset(lesson) {
      const progress = readProgress(progressFile, () => {});
      return {
        summary: `All machines will be reset to the start of "${lesson.title}".`,
        laterLessons: getStartedDependents(course, progress, lesson),
      };
    },
    async resetLesson(lesson, forget) {
      update((progress) =>
        resetLessonProgress(course, progress, lesson, { forget, at: new Date() }),
      );
    },
    async checkTask(lesson, task, onWait) {
      onWait('no state yet');
      const verdicts = poll(task.checks);
      const passed = verdicts.every(isPassed);
      if (passed)
        update((progress) => markTaskDone(progress, lesson.id, task.id, 'seen', new Date()));
      return { passed, verdicts, commonMistakes: [] };
    },
    countHintsShown: (lesson, task) => countHintsShown(progress(), lesson.id, task.id),
    revealNextHint: (lesson, task) => revealNextHint({ update }, lesson, task),
    async openShell(machine) {
      process.stdout.write(`this is ${machine}\n`);
    },
    isInspecting: () => scenario.isInspecting === true,
    async setInspecting(isInspecting, emit) {
      emit({ type: 'note', code: 'a-test', text: `Inspecting: ${isInspecting}` });
    },
    async runDrill(lesson, drill, emit) {
      emit({ type: 'note', code: 'a-test', text: 'The client pings ten times a second.' });
      const outage = {
        ...simulateCommands([
          [true, 0],
          [true, 4.6],
        ]),
        causes: {},
        lines: [],
      };
      if (drill.outage === undefined) throw new Error(`${drill.id} measures no outage`);
      const verdict = formatVerdict(evaluateOutage(outage, drill.outage, 'storage'), 'default');
      const verdicts = poll([...drill.then, ...drill.after]);
      const passed = isPassed(verdict) && verdicts.every(isPassed);
      if (passed)
        update((progress) =>
          markDrillPassed(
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
        status: passed ? 'passed' : 'failed',
        fault: 'The power to node1 was cut.',
        overload: null,
        ...(scenario.canInspect && {
          failure: {
            canInspect: true,
            logs: [{ machine: 'node1', text: 'ERROR: [findif] failed' }],
          },
        }),
        outage: {
          ...outage,
          client: 'storage',
          limitSeconds: drill.outage.maxSeconds,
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

/** Creates incident actions without VMs. The repair counts as correct once a hint has been read. */
function createFakeIncidents(): Omit<IncidentActions, 'exams'> {
  let attempt: AttemptView | null = null;
  const change = async (view: AttemptView): Promise<AttemptView> => {
    attempt = view;
    return view;
  };
  const { name, title } = openAttempt;
  return {
    labName: 'incident',
    readRevision: () => JSON.stringify(attempt),
    listTickets: async () => [
      { course: 'pacemaker', name, title, levels: ['easy', 'hard'], incidents: 2, solved: 0 },
    ],
    getDiscardQuestion: () => (attempt?.result === null ? 'Discard the incident?' : null),
    readAttempt: async () => attempt,
    start: ({ level = 'easy' }) => change({ ...openAttempt, level }),
    revealHint: () => change({ ...openAttempt, hints: ['Read the scores.'] }),
    async check(mayDisturb) {
      if (attempt?.hints.length === 0) return { status: 'failed', message: 'It is still down.' };
      if (!mayDisturb) return { status: 'unconfirmed', message: 'A node may lose power.' };
      await change(solvedAttempt);
      return { status: 'passed' };
    },
    giveUp: () => change(solvedAttempt),
  };
}

/** Runs the guided course as `halab` does, and returns the exit code. */
async function main(): Promise<number> {
  const scenario = JSON.parse(process.env.GUIDE ?? '') as Scenario;
  try {
    const lab = createRecordedActions(scenario);
    const options = { yes: scenario.yes ?? false };
    const context = { incidents: createFakeIncidents(), lab, options };
    if (scenario.isForIncidents === true) return await runIncidentGuide(context);
    return await runGuide(lab, options, async () => context);
  } catch (error) {
    process.stderr.write(`${renderError(error)}\n`);
    return error instanceof HalabError ? error.exitCode : ExitCode.error;
  }
}

process.exitCode = await main();
