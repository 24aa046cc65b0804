import { useState } from 'preact/hooks';
import { levels } from '../../course/model/levels.ts';
import { ConfirmDialog } from '../../web/page/confirm-dialog.tsx';
import type { BoardRow, Catalog, Command } from '../protocol.ts';
import type { Work } from '../seat/protocol.ts';

interface Choice {
  readonly title: string;
  readonly command: Command;
}

interface Action {
  readonly title: string;
  /** What the action does to the learners. */
  readonly effect: string;
  /** With more than one choice, the dialog shows a list. A message has none. */
  readonly choices: readonly Choice[];
}

const ENDS_EXAM = 'An exam in progress ends, and its current part is not graded.';

/** Lists what the instructor can do with one seat, or with the whole class if `seat` is null. */
function listActions({ lessons, tickets, exams }: Catalog, seat: number | null): Action[] {
  const run = (title: string, work: Work): Choice => ({
    title,
    command: { kind: 'run', seat, work },
  });
  const numbered = lessons.map((lesson, index) => ({
    ...lesson,
    title: `${index + 1}. ${lesson.title}`,
  }));
  const actions: Action[] = [
    {
      title: 'Reset to a lesson',
      effect: `The VMs return to the start of the lesson, and the progress from that lesson on is cleared. ${ENDS_EXAM}`,
      choices: numbered.map(({ id, title }) => run(title, { kind: 'reset', lesson: id })),
    },
    {
      title: 'Run a drill',
      effect: 'The drill runs for each learner who has begun its lesson.',
      choices: numbered.flatMap(({ id: lesson, title, drills }) =>
        drills.map((drill) =>
          run(`${title}: ${drill.title}`, { kind: 'drill', lesson, drill: drill.id }),
        ),
      ),
    },
    {
      title: 'Start an incident',
      effect: `The lab of the course is saved to disk. Everybody gets the same cause. ${ENDS_EXAM}`,
      choices: [
        ...tickets.map(({ id, title }) => run(title, { kind: 'incident', ticket: id })),
        ...(tickets.length === 0 ? [] : levels).map((level) =>
          run(`Any ${level} incident`, { kind: 'incident', level }),
        ),
      ],
    },
    {
      title: 'Start an exam',
      effect: `The lab of the course is saved to disk. Each learner gets other values, and their clock starts when their lab is ready. ${ENDS_EXAM}`,
      choices: exams.map(({ id, title }) => run(title, { kind: 'exam', exam: id })),
    },
    {
      title: 'Return to the course',
      effect: `The lab of the course continues where it was. ${ENDS_EXAM}`,
      choices: [run('', { kind: 'return-to-course' })],
    },
    {
      title: 'Suspend',
      effect: 'The VMs are saved to disk. A learner can resume them at any time.',
      choices: [run('', { kind: 'suspend' })],
    },
    { title: 'Resume', effect: 'Suspended VMs continue.', choices: [run('', { kind: 'start' })] },
    {
      title: 'Remove the learner',
      effect:
        "The learner's VMs and results are deleted. They can join again while joining is open.",
      choices: seat === null ? [] : [{ title: '', command: { kind: 'remove', seat } }],
    },
  ];
  const message = { title: 'Send a message', effect: 'It appears above the desk.', choices: [] };
  return [message, ...actions.filter(({ choices }) => choices.length > 0)];
}

interface CommandDialogProps {
  /** The seat to act on, or null for the whole class. */
  readonly row: BoardRow | null;
  readonly catalog: Catalog;
  send(command: Command): void;
  onClose(): void;
}

export function CommandDialog({ row, catalog, send, onClose }: CommandDialogProps) {
  const seat = row?.number ?? null;
  const actions = listActions(catalog, seat);
  const [[actionIndex, choiceIndex], select] = useState([0, 0]);
  const [text, setText] = useState('');
  const { title, effect, choices } = actions[actionIndex] as Action;
  const command = choices[choiceIndex]?.command ?? { kind: 'message', seat, text };
  return (
    <ConfirmDialog
      title={row === null ? 'The whole class' : `Seat ${row.number}: ${row.name}`}
      choices={[{ label: title, onSelect: () => send(command) }]}
      onClose={onClose}
    >
      <Select label="Action" items={actions} index={actionIndex} onSelect={(i) => select([i, 0])} />
      {choices.length === 0 && (
        <label>
          Message
          <textarea maxLength={1000} onInput={(event) => setText(event.currentTarget.value)} />
        </label>
      )}
      {choices[0]?.title && (
        <Select
          label="Which one"
          items={choices}
          index={choiceIndex}
          onSelect={(i) => select([actionIndex, i])}
        />
      )}
      <p>{effect}</p>
      {row !== null && <p class="muted">Personal code of this learner: {row.returnCode}</p>}
    </ConfirmDialog>
  );
}

interface SelectProps {
  readonly label: string;
  readonly items: readonly { readonly title: string }[];
  readonly index: number;
  onSelect(index: number): void;
}

const Select = ({ label, items, index, onSelect }: SelectProps) => (
  <label>
    {label}
    <select value={index} onChange={({ currentTarget }) => onSelect(currentTarget.selectedIndex)}>
      {items.map(({ title }, position) => (
        <option key={title} value={position}>
          {title}
        </option>
      ))}
    </select>
  </label>
);
