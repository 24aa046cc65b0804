import { useState } from 'preact/hooks';
import { ConfirmDialog } from '../../web/page/confirm-dialog.tsx';
import type { BoardRow, Catalog, Command } from '../protocol.ts';
import { Answer } from './answer.tsx';
import { type Action, listActions } from './board-actions.ts';

interface CommandDialogProps {
  /** The seat to act on, or null for the whole class. */
  readonly row: BoardRow | null;
  readonly catalog: Catalog;
  send(command: Command): void;
  onClose(): void;
}

export function CommandDialog({ row, catalog, send, onClose }: CommandDialogProps) {
  const seat = row?.id ?? null;
  const actions = listActions(catalog, row);
  const [[actionIndex, choiceIndex], select] = useState([0, 0]);
  const [text, setText] = useState('');
  const { title, effect, choices } = actions[actionIndex] as Action;
  const [startsOver, setStartsOver] = useState(false);
  // A request that arrives twice has the same seed, so the seats start over only once.
  const [seed] = useState(() => 1 + Math.floor(Math.random() * 999_999_999));
  const choice = choices[choiceIndex];
  const chosen = choice?.command ?? { kind: 'message', seat, text };
  const canStartOver = chosen.kind === 'assign' && chosen.assignment.kind !== 'return-to-course';
  const command = canStartOver && startsOver ? { ...chosen, seed } : chosen;
  return (
    <ConfirmDialog
      title={row === null ? 'The whole class' : `Seat ${row.number}: ${row.name ?? 'warm seat'}`}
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
      {choice?.hasImages === false && (
        <p class="note">
          A lab image for this is missing, so each seat would build its own, which takes many
          minutes. Run <code>halab image build</code> on the server before you start the hub. Add{' '}
          <code>--incidents</code> for incidents and exams.
        </p>
      )}
      {canStartOver && (
        <label class="checkbox">
          <input
            type="checkbox"
            checked={startsOver}
            onChange={({ currentTarget }) => setStartsOver(currentTarget.checked)}
          />
          Start over where this has begun already
        </label>
      )}
      {row !== null && <SeatDetails row={row} />}
    </ConfirmDialog>
  );
}

const SeatDetails = ({ row }: { row: BoardRow }) => (
  <>
    {row.returnCode !== null && (
      <p class="muted">Personal code of this learner: {row.returnCode}</p>
    )}
    {row.diskPercent !== null && <p class="muted">The seat's disk is {row.diskPercent}% full.</p>}
    {row.assignment?.kind === 'incident' && <Answer seat={row.id} />}
  </>
);

interface SelectProps {
  readonly label: string;
  readonly items: readonly { readonly title: string; readonly group?: string }[];
  readonly index: number;
  onSelect(index: number): void;
}

const Select = ({ label, items, index, onSelect }: SelectProps) => (
  <label>
    {label}
    <select value={index} onChange={({ currentTarget }) => onSelect(Number(currentTarget.value))}>
      <GroupedOptions items={items.map((item, value) => ({ ...item, value }))} />
    </select>
  </label>
);

type Option = SelectProps['items'][number] & { readonly value: string | number };

/** Renders the options of a select element below the labels of their groups. */
export const GroupedOptions = ({ items }: { items: readonly Option[] }) =>
  [...new Set(items.map(({ group }) => group))].map((group) => {
    const options = items
      .filter((item) => item.group === group)
      .map(({ title, value }) => (
        <option key={value} value={value}>
          {title}
        </option>
      ));
    return group ? (
      <optgroup key={group} label={group}>
        {options}
      </optgroup>
    ) : (
      options
    );
  });
