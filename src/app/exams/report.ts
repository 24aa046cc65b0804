import type { Lesson } from '../../course/model/lesson.ts';
import { formatDuration } from '../../util/time-format.ts';
import { type ExamAttempt, type ExamPart, getRemainingSeconds } from '../attempts/exam-attempt.ts';

/** The time after the deadline in which a submission still counts as punctual. */
const GRACE_SECONDS = 120;

export interface CriterionReport {
  readonly description: string;
  readonly points: number;
  readonly maxPoints: number;
  /** `unknown` means that it could not be checked. Only `passed` earns points. */
  readonly status: 'passed' | 'failed' | 'unknown' | 'not-graded';
  /** Why the criterion earned no points, or "" after a pass. */
  readonly explanation: string;
}

export interface ObjectiveReport {
  readonly title: string;
  readonly points: number;
  readonly maxPoints: number;
  /** The id of the lesson that teaches the objective. Null if its part never began. */
  readonly lesson: string | null;
  readonly criteria: readonly CriterionReport[];
}

/** The result of a finished exam. */
export interface ExamReport {
  readonly title: string;
  /** The arguments of `halab exam start` that select the same exam again. */
  readonly startArgs: string;
  readonly endedAt: string;
  readonly points: number;
  readonly maxPoints: number;
  /** Rounded down. */
  readonly percent: number;
  readonly passPercent: number;
  readonly usedSeconds: number;
  readonly allowedSeconds: number;
  /**
   * `over-time` means that the score reaches the pass mark only with a part that was late.
   * `undecided` means that the outcome depends on criteria that could not be checked.
   */
  readonly outcome: 'passed' | 'failed' | 'over-time' | 'undecided';
  /** The outcome, the score and the time, in complete sentences. */
  readonly summary: string;
  readonly objectives: readonly ObjectiveReport[];
  /** The lessons that teach the objectives with missing points, in the order of the course. */
  readonly review: readonly Pick<Lesson, 'id' | 'title' | 'takeaways'>[];
}

/** Scores an exam. Returns null while it is open, because the learner gets no results until then. */
export function buildExamReport(
  attempt: ExamAttempt,
  lessons: ExamReport['review'],
): ExamReport | null {
  const { title, exam, course, seed, passPercent, endedAt } = attempt;
  if (endedAt === null) return null;
  const objectives = attempt.parts.flatMap(scoreObjectives);
  const { points, maxPoints } = sumPoints(objectives);
  const percent = Math.floor((100 * points) / maxPoints);
  const allowedSeconds = attempt.minutes * 60;
  const punctual = attempt.parts.filter(
    (_, index, parts) =>
      getRemainingSeconds({ ...attempt, parts: parts.slice(0, index + 1) }) >= -GRACE_SECONDS,
  );
  const punctualPoints = sumPoints(punctual.flatMap(scoreObjectives)).points;
  const isLate = 100 * punctualPoints < passPercent * maxPoints;
  const missed = objectives.filter(
    (objective) => objective.points + sumUncheckedPoints([objective]) < objective.maxPoints,
  );
  const possiblePoints = punctualPoints + sumUncheckedPoints(punctual.flatMap(scoreObjectives));
  const isUndecided = isLate && 100 * possiblePoints >= passPercent * maxPoints;
  const decided = percent < passPercent ? 'failed' : isLate ? 'over-time' : 'passed';
  const outcome = isUndecided ? 'undecided' : decided;
  const uncheckedPoints = sumUncheckedPoints(objectives);
  const unchecked =
    uncheckedPoints === 0
      ? ''
      : ` halab could not check ${uncheckedPoints} of the ${maxPoints} points.`;
  const usedSeconds = Math.round(allowedSeconds - getRemainingSeconds(attempt));
  return {
    title,
    startArgs: `${exam} --course ${course} --seed ${seed}`,
    endedAt,
    points,
    maxPoints,
    percent,
    passPercent,
    usedSeconds,
    allowedSeconds,
    outcome,
    summary: `${VERDICTS[outcome]} You scored ${points} of ${maxPoints} points (${percent}%), and the pass mark is ${passPercent}%.${unchecked} You used ${formatDuration(usedSeconds)} of ${formatDuration(allowedSeconds)}.`,
    objectives,
    review: lessons
      .filter(({ id }) => missed.some(({ lesson }) => lesson === id))
      .map(({ id, title, takeaways }) => ({ id, title, takeaways })),
  };
}

const scoreObjectives = (
  { objectives, results, startedAt }: ExamPart,
  index: number,
): ObjectiveReport[] =>
  objectives.map(({ title, lesson, criteria }) => {
    const scored = criteria.map(({ id, description, points }): CriterionReport => {
      const result = results !== null && Object.hasOwn(results, id) ? results[id] : undefined;
      const status = result?.status ?? 'not-graded';
      const explanation = {
        passed: '',
        failed: result?.evidence ?? '',
        unknown: `This could not be checked. ${result?.evidence}`,
        'not-graded': results === null ? 'This part was not graded.' : 'This was not tested.',
      }[status];
      const earned = status === 'passed' ? points : 0;
      return { description, points: earned, maxPoints: points, status, explanation };
    });
    const fate = results === null ? 'you did not reach' : 'was skipped';
    // An incident's title and lesson reveal its cause, and the learner may repeat the exam.
    const subject =
      startedAt === null
        ? { title: `Part ${index + 1}: an incident that ${fate}`, lesson: null }
        : { title, lesson };
    return { ...subject, ...sumPoints(scored), criteria: scored };
  });

const sumPoints = (items: readonly Pick<CriterionReport, 'points' | 'maxPoints'>[]) => ({
  points: items.reduce((sum, { points }) => sum + points, 0),
  maxPoints: items.reduce((sum, { maxPoints }) => sum + maxPoints, 0),
});

export const sumUncheckedPoints = (objectives: readonly ObjectiveReport[]): number =>
  sumPoints(
    objectives.flatMap(({ criteria }) => criteria).filter(({ status }) => status === 'unknown'),
  ).maxPoints;

const VERDICTS: Readonly<Record<ExamReport['outcome'], string>> = {
  passed: 'You passed.',
  failed: 'You did not pass.',
  undecided: 'halab cannot tell whether you passed.',
  'over-time': 'You did not pass, because you exceeded the time limit.',
};
