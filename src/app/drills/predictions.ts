import type { VerdictStatus } from '../../checks/verdict.ts';
import type { Drill } from '../../course/model/lesson.ts';

// The web page imports this module, so it must not depend on Node.

export const QUESTIONS = {
  placement: {
    text: 'Where will the service run once the cluster has reacted?',
    choices: {
      same: 'On the same node',
      other: 'On another node',
      several: 'On several nodes at once',
      nowhere: 'Nowhere',
    },
  },
  outage: {
    text: 'How long will the outage be for a client?',
    choices: {
      brief: 'None, or under 3 seconds',
      short: '3 to 15 seconds',
      medium: '15 to 60 seconds',
      long: 'Over a minute',
      unending: 'As long as the fault lasts',
    },
  },
  data: { text: 'Will the service lose data?', choices: { kept: 'No', lost: 'Yes' } },
} as const;

export type QuestionId = keyof typeof QUESTIONS;

/** The key of the learner's choice, for each question that the learner has answered. */
export type Prediction = { readonly [Id in QuestionId]?: string };

/** What a drill measured. An answer is absent if there is no evidence for it. */
export type MeasuredAnswers = {
  readonly [Id in QuestionId]?:
    | { readonly choice: keyof (typeof QUESTIONS)[Id]['choices']; readonly evidence: string }
    | undefined;
};

/** Lists the questions whose answers a drill measures. A cold-start trial measures none. */
export function listQuestions({ fault, active, outage, then, after }: Drill): QuestionId[] {
  if (fault === undefined) return [];
  const ids: QuestionId[] = [];
  // If the outage persists, the cluster may still report a dead service as started.
  if (active !== undefined && outage?.maxSeconds !== null) ids.push('placement');
  if (outage !== undefined) ids.push('outage');
  if ([...then, ...after].some(({ proves }) => proves !== undefined)) ids.push('data');
  return ids;
}

export interface Comparison {
  readonly question: string;
  readonly predicted: string;
  readonly measured: string;
  /** "passed" if the prediction was right. */
  readonly status: VerdictStatus;
}

/** Puts each answer of the learner beside the measurement. */
export const comparePrediction = (prediction: Prediction, answers: MeasuredAnswers): Comparison[] =>
  (Object.keys(QUESTIONS) as QuestionId[]).flatMap((id): Comparison[] => {
    const labels: Readonly<Record<string, string>> = QUESTIONS[id].choices;
    const predicted = labels[prediction[id] ?? ''];
    if (predicted === undefined) return [];
    const question = QUESTIONS[id].text;
    const answer = answers[id];
    if (answer === undefined)
      return [{ question, predicted, measured: 'Unknown', status: 'unknown' }];
    const measured = `${labels[answer.choice]} (${answer.evidence})`;
    return [
      {
        question,
        predicted,
        measured,
        status: answer.choice === prediction[id] ? 'passed' : 'failed',
      },
    ];
  });
