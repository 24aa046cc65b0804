import { levels } from '../../course/model/levels.ts';
import type { Assignment, BoardRow, Catalog, Command } from '../protocol.ts';

interface Choice {
  readonly title: string;
  readonly group?: string;
  readonly command: Command;
  readonly hasImages?: boolean;
}

export interface Action {
  readonly title: string;
  readonly group?: string;
  /** What the action does to the learners. */
  readonly effect: string;
  /** If the choices have titles, the dialog shows a list. A message has no choices. */
  readonly choices: readonly Choice[];
}

/** The id of a seat, or null for the whole class. */
type Target = string | null;

const ENDS_EXAM =
  "An open exam is collected and graded first. The learner then no longer sees that exam's report.";
const DELETES_EXAM =
  'The VMs of the last exam are deleted, including work that halab has not graded.';
const EXTRA_MINUTES = [5, 10, 15, 20, 30, 45, 60, 90, 120, 180];

/** Lists what the instructor can do with one seat, or with the whole class if `row` is null. */
export function listActions(catalog: Catalog, row: BoardRow | null): Action[] {
  const seat = row?.id ?? null;
  if (row?.name === null)
    return [
      describeRestart(row.id),
      createAction('Replace the seat', 'The seat is deleted, and the warm pool gets a new one.', {
        kind: 'remove',
        seat: row.id,
      }),
    ];
  const groups = {
    Work: listWorkActions(catalog, seat),
    'Exams and reports': listExamActions(row),
    Seats: listSeatActions(seat),
    Access: listAccessActions(seat),
  };
  return [
    { title: 'Send a message', effect: 'It appears above the desk.', choices: [] },
    ...Object.entries(groups).flatMap(([group, actions]) =>
      actions.filter(({ choices }) => choices.length > 0).map((action) => ({ ...action, group })),
    ),
  ];
}

const createAction = (title: string, effect: string, command: Command): Action => ({
  title,
  effect,
  choices: [{ title: '', command }],
});

function listWorkActions({ lessons, incidents, exams }: Catalog, seat: Target): Action[] {
  const numbered = lessons.map((lesson, index) => ({
    ...lesson,
    title: `${index + 1}. ${lesson.title}`,
  }));
  return [
    {
      title: 'Reset to a lesson',
      effect: `The VMs return to the start of the lesson, and the progress from that lesson on is cleared. ${ENDS_EXAM}`,
      choices: numbered.map(({ id, title, part, hasImages }) => ({
        title,
        group: part,
        hasImages,
        command: { kind: 'assign', seat, assignment: { kind: 'reset', lesson: id } },
      })),
    },
    {
      title: 'Run a drill',
      effect: 'The drill runs for each learner who has begun its lesson.',
      choices: numbered.flatMap(({ id: lesson, title: lessonTitle, part, drills }) =>
        drills.map(({ id: drill, title }) => ({
          title,
          group: part === '' ? lessonTitle : `${part}: ${lessonTitle}`,
          command: { kind: 'drill', seat, lesson, drill },
        })),
      ),
    },
    {
      title: 'Start an incident',
      effect: `The lab of the course is saved to disk. Everybody gets the same cause. ${ENDS_EXAM} ${DELETES_EXAM}`,
      choices: listIncidentChoices(incidents, seat),
    },
    {
      title: 'Start an exam',
      effect: `The lab of the course is saved to disk. Each learner gets other values, and their clock starts when their lab is ready. ${DELETES_EXAM}${seat === null ? ' Joining closes.' : ''}`,
      choices: exams.map(({ id, title, hasImages }) => ({
        title,
        hasImages,
        command: { kind: 'assign', seat, assignment: { kind: 'exam', exam: id } },
      })),
    },
    createAction(
      'Return to the course',
      `The lab of the course continues where it was. ${ENDS_EXAM}`,
      { kind: 'assign', seat, assignment: { kind: 'return-to-course' } },
    ),
  ];
}

function listIncidentChoices(incidents: Catalog['incidents'], seat: Target): Choice[] {
  const offer = (
    group: string,
    title: string,
    filter: Omit<Extract<Assignment, { kind: 'incident' }>, 'kind'>,
    matches: Catalog['incidents'],
  ): Choice[] => {
    const hasImages = matches.every((incident) => incident.hasImages);
    const command = { kind: 'assign', seat, assignment: { kind: 'incident', ...filter } } as const;
    return matches.length === 0 ? [] : [{ group, title, hasImages, command }];
  };
  const tickets = new Map(incidents.map(({ ticket }) => [ticket.id, ticket.title]));
  return [
    ...levels.flatMap((level) =>
      offer(
        'By level',
        `Any ${level} incident`,
        { level },
        incidents.filter((incident) => incident.level === level),
      ),
    ),
    ...[...tickets].flatMap(([name, title]) =>
      offer(
        'By ticket',
        title,
        { name },
        incidents.filter(({ ticket }) => ticket.id === name),
      ),
    ),
    ...incidents.flatMap((incident) =>
      offer('By cause', `${incident.title} (${incident.level})`, { name: incident.id }, [incident]),
    ),
  ];
}

function listExamActions(row: BoardRow | null): Action[] {
  const seat = row?.id ?? null;
  return [
    {
      title: 'Give extra time',
      effect:
        'This raises the total extra time of the current exam. A learner who has that much already gets no more. Give it before the clock runs out.',
      choices: EXTRA_MINUTES.map((extraMinutes) => ({
        title: `${extraMinutes} minutes`,
        command: { kind: 'extend', seat, extraMinutes },
      })),
    },
    createAction(
      'Collect the exam',
      'The terminals close at once. The current part is saved and graded, and no further part begins.',
      { kind: 'collect', seat },
    ),
    createAction(
      'Release the reports',
      "Learners see their exam's report and model answers, or the cause of an incident that they gave up. Wait until everybody has finished: an exam that is still open or being graded is left out.",
      { kind: 'release', seat },
    ),
    ...(row?.hasGradingFailed
      ? [
          createAction(
            'Skip what could not be checked',
            'The exam continues, and halab no longer tries to grade or prepare this part. The result lists its unchecked points separately. halab keeps the submitted VMs. If even their disks cannot be saved, this ungraded work is deleted.',
            { kind: 'skip-unchecked', seat: row.id },
          ),
        ]
      : []),
  ];
}

const describeRestart = (seat: string): Action =>
  createAction(
    'Restart the seat',
    'The seat gets a new process, and keeps its work. The terminals start new shells.',
    { kind: 'restart', seat },
  );

const listSeatActions = (seat: Target): Action[] => [
  createAction(
    'Retry failed jobs',
    'Each job that has failed is queued again, with the same incident or exam. A drill is repeated only if you act on one seat.',
    { kind: 'retry', seat },
  ),
  createAction(
    'Cancel jobs',
    'Waiting and running jobs end, except starts and gradings. A cold start or a test that a learner has asked for ends only if it is running. A reset that has begun may have replaced the VMs already.',
    { kind: 'cancel', seat },
  ),
  ...(seat === null ? [] : [describeRestart(seat)]),
  createAction(
    'Suspend',
    'The VMs are saved to disk, except in an exam. A learner can resume them at any time.',
    { kind: 'suspend', seat },
  ),
  createAction('Resume', 'Suspended VMs continue.', { kind: 'resume', seat }),
];

const listAccessActions = (seat: Target): Action[] =>
  seat === null
    ? [
        createAction(
          'Replace the class code',
          'The old code and join link stop working. Learners who have joined keep their seats.',
          { kind: 'replace-link', link: 'join' },
        ),
        createAction(
          'Replace your link',
          'Every open board and projector view is signed out, and this page shows the new link. If somebody else has seen the board, also replace the class code and all personal codes.',
          { kind: 'replace-link', link: 'instructor' },
        ),
        createAction("Replace the projector's link", 'Every open projector view is signed out.', {
          kind: 'replace-link',
          link: 'projector',
        }),
        createAction(
          'Replace all personal codes',
          'All learners are signed out, and keep their work. Each needs their new code from you, unless they use an account.',
          { kind: 'replace-code', seat },
        ),
      ]
    : [
        createAction(
          'Replace the personal code',
          'The learner is signed out in all browsers, and keeps their work. Open this dialog again to read the new code.',
          { kind: 'replace-code', seat },
        ),
        createAction(
          'Remove the learner',
          "The learner's VMs are deleted, and an open exam is not graded. Their results stay in the export.",
          { kind: 'remove', seat },
        ),
      ];

/** Names an assignment without revealing the cause of an incident. */
export function describeAssignment(assignment: Assignment, { lessons, exams }: Catalog): string {
  switch (assignment.kind) {
    case 'reset':
      return `the course, from "${lessons.find(({ id }) => id === assignment.lesson)?.title}"`;
    case 'return-to-course':
      return 'the course';
    case 'incident':
      return 'an incident';
    case 'exam':
      return `the exam "${exams.find(({ id }) => id === assignment.exam)?.title}"`;
  }
}
