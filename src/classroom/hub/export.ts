import { stringify } from 'csv-stringify/sync';
import type { ClassroomState } from './state.ts';

/** Lists each learner's results, without any secret. A removed learner has no seat number. */
export const listResults = ({ seats, removedLearners }: ClassroomState) => [
  ...seats
    .toSorted((a, b) => a.number - b.number)
    .flatMap(({ number, learner }) => {
      if (learner === null) return [];
      const { name, subject, joinedAt, results } = learner;
      return [{ seat: number, name, subject, joinedAt, results }];
    }),
  ...removedLearners.map((learner) => ({ seat: null, ...learner })),
];

const COLUMNS = [
  'seat',
  'name',
  'subject',
  'kind',
  'key',
  'title',
  'outcome',
  'score',
  'maxScore',
  'uncheckedScore',
  'hintsUsed',
  'seconds',
  { key: 'solved.alone', header: 'solvedAlone' },
  { key: 'solved.hints', header: 'solvedWithHints' },
  { key: 'solved.solution', header: 'solvedBySolution' },
  'challenge',
];

/** Formats one row for each result, and one for each learner without any. */
export const formatResultsCsv = (state: ClassroomState): string =>
  stringify(
    listResults(state).flatMap(({ results, ...learner }) =>
      results.length === 0 ? [learner] : results.map((result) => ({ ...learner, ...result })),
    ),
    {
      columns: COLUMNS,
      header: true,
      // Excel needs the byte order mark to read the file as UTF-8.
      bom: true,
      // A spreadsheet would run a name such as "=1+1" as a formula. Some also split at semicolons.
      escape_formulas: true,
      quoted_string: true,
    },
  );
