import { watchLab } from '../../app/session/open.ts';
import { whatStands } from '../../app/session/standing.ts';
import { currentLesson, currentTask } from '../../course/progress.ts';
import { accelerators } from '../../lab/accelerator.ts';
import { type Lab, labExists } from '../../lab/lab.ts';
import { kindOf } from '../../lab/providers/index.ts';
import { type Provider, switchedInWords } from '../../lab/providers/provider.ts';
import { timeOfDay } from '../../util/clock.ts';
import { sumOfFiles } from '../../util/disk-use.ts';
import { ExitCode, warnOnFailure } from '../../util/errors.ts';
import { renderStatus } from '../terminal/render.ts';
import { type GlobalOptions, labName, say, sayJson } from './context.ts';

/** Shows the machines, the lesson and the disk space of a lab. Mends nothing. */
export async function status(global: GlobalOptions, options: { json: boolean }): Promise<ExitCode> {
  const name = labName(global);
  if (!labExists(name)) {
    if (options.json) sayJson({ lab: name, exists: false });
    else say(`There is no lab named "${name}" yet. Make it: halab up`);
    return ExitCode.success;
  }
  const session = await watchLab(name);
  const { lab, provider } = session;
  const runsBy = kindOf(lab).byQemu ? accelerators[lab.record.accelerator].title : null;
  const problems: string[] = [];
  const ask = <T>(asked: Promise<T>) => warnOnFailure(asked, (text) => problems.push(text));
  const [states, seen] = await Promise.all([ask(provider.states()), session.observe()]);
  const machines = lab.machines.map((machine) => {
    const answer = seen.machines[machine.name];
    const power = states === null ? 'unknown' : (states[machine.name] ?? 'absent');
    const silent =
      (power === 'running' || power === 'unknown') && answer?.reachable === false
        ? `, does not answer: ${answer.reason}`
        : '';
    return { ...machine, power, answers: answer?.reachable === true, state: `${power}${silent}` };
  });
  const progress = session.progress();
  const lesson = currentLesson(session.course, progress);
  const task = lesson === null ? null : currentTask(lesson, progress);
  const bytes = sizeOf(lab);
  const checkpoints = (await ask(session.checkpoints())) ?? session.checkpointsOnRecord();
  const checkpointBytes = await ask(provider.checkpointBytes());
  if (options.json) {
    sayJson({
      lab: name,
      exists: true,
      provider: lab.record.provider,
      accelerator: lab.record.accelerator,
      machines: machines.map(({ state: _, ...machine }) => machine),
      lesson: lesson?.id ?? null,
      task: task?.id ?? null,
      standing: lab.record.standing,
      checkpointing: lab.record.checkpointing,
      checkpoints: checkpoints.map(({ name }) => name),
      checkpointBytes,
      noPowerSwitch: provider.noPowerSwitch,
      switchings: provider.switchings(),
      bytes,
      folder: lab.folder,
      problems,
    });
    return ExitCode.success;
  }
  const place =
    lesson === null
      ? 'none is left to do in this lab'
      : `${lesson.title}${task === null ? '' : `, next: ${task.title}`}`;
  const elsewhere = kindOf(lab).removesAlone ? '' : "; the machines' disks are the hypervisor's";
  say(
    renderStatus({
      lab: name,
      provider: `${lab.record.provider}${runsBy === null ? '' : ` (${runsBy})`}`,
      machines,
      facts: [
        ['Lesson', place],
        ['Disk', `${megabytes(bytes)} in ${lab.folder}${elsewhere}`],
        [
          'Checkpoints',
          `${checkpoints.length}${checkpointBytes === null ? '' : `, with ${megabytes(checkpointBytes)} of memory (part of the disk space)`}`,
        ],
        ['Power switch', powerSwitchInWords(provider)],
        ...whatStands(lab.record, new Date()).map((sentence) => ['Broken', sentence] as const),
        ...problems.map((sentence) => ['Problem', sentence] as const),
      ],
    }),
  );
  return ExitCode.success;
}

/** What the nodes' power switch did last, or why there is none. */
export function powerSwitchInWords({
  noPowerSwitch,
  switchings,
}: Pick<Provider, 'noPowerSwitch' | 'switchings'>): string {
  if (noPowerSwitch !== null) return noPowerSwitch;
  const last = switchings().at(-1);
  return last === undefined
    ? 'no node has used it'
    : `${switchedInWords(last)} at ${timeOfDay(last.at)}`;
}

const megabytes = (bytes: number): string => `${(bytes / 1e6).toFixed(0)} MB`;

/** Bytes that the lab's files take on disk: blocks, not lengths, since disk images are sparse. */
const sizeOf = (lab: Lab): number => sumOfFiles(lab.folder, ({ blocks }) => blocks * 512);
