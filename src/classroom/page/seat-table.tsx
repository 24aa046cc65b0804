import { formatSolvedCounts, type SolvedCounts } from '../../course/progress/help.ts';
import { StatusIcon } from '../../web/page/status-icon.tsx';
import type { BoardRow, Command, Phase } from '../protocol.ts';

const phaseIcons = {
  queued: 'open',
  working: 'started',
  suspended: 'locked',
  lost: 'bad',
  failed: 'bad',
} as const satisfies Record<Exclude<Phase, 'ready'>, string>;

export const NEARLY_FULL_PERCENT = 85;

interface SeatTableProps {
  readonly rows: readonly BoardRow[];
  send(command: Command): void;
  onAct(row: BoardRow): void;
}

/** The oldest raised hand comes first, then failed seats and stuck learners, and the warm pool last. */
const compareUrgency = (a: BoardRow, b: BoardRow): number =>
  Number(b.hand !== null) - Number(a.hand !== null) ||
  (a.hand?.at ?? '').localeCompare(b.hand?.at ?? '') ||
  Number(b.error !== null) - Number(a.error !== null) ||
  Number(b.isStuck) - Number(a.isStuck) ||
  Number(a.name === null) - Number(b.name === null) ||
  a.number - b.number;

export function SeatTable(props: SeatTableProps) {
  const { rows } = props;
  if (rows.length === 0) return <p class="muted">Nobody has joined yet.</p>;
  return (
    <table>
      <thead>
        <tr>
          <th>Seat</th>
          <th>Learner</th>
          <th>Lesson and task</th>
          <th>Time</th>
          <th>Hints</th>
          <SolvedHeader title="Tasks solved" />
          <SolvedHeader title="Challenges" />
          <th>Cluster and failing check</th>
          <th>Actions</th>
        </tr>
      </thead>
      <tbody>
        {rows.toSorted(compareUrgency).map((row) => (
          <SeatRow key={row.id} row={row} {...props} />
        ))}
      </tbody>
    </table>
  );
}

const SolvedHeader = ({ title }: { title: string }) => (
  <th>
    {title}
    <br />
    <small>alone/hints/solution</small>
  </th>
);

const SolvedCell = ({ counts }: { counts: SolvedCounts }) => (
  <td
    title={formatSolvedCounts(counts)}
  >{`${counts.alone} / ${counts.hints} / ${counts.solution}`}</td>
);

function SeatRow({ row, rows, send, onAct }: SeatTableProps & { row: BoardRow }) {
  const { id, number, name, activity, hand, isStuck } = row;
  const remarks = listRemarks(row, rows);
  return (
    <tr class={hand !== null ? 'has-hand' : isStuck ? 'is-stuck' : ''}>
      <th scope="row">{number}</th>
      <td class="learner">
        {name === null ? <span class="muted">Warm seat</span> : <bdi>{name}</bdi>}{' '}
        {remarks.length > 0 && <small>({remarks.join(', ')})</small>}
      </td>
      <td class="task-position">
        <span class="muted">{activity?.title}</span> <span>{describeTask(row)}</span>
      </td>
      <td>{describeTime(row)}</td>
      <td>{activity?.hintCount ? `${activity.hintsUsed} of ${activity.hintCount}` : ''}</td>
      <SolvedCell counts={row.solved} />
      <SolvedCell counts={row.challenges} />
      <td class="status">
        {hand !== null && (
          <p>
            <strong>Hand raised for {row.handMinutes} min</strong> <bdi>{hand.text}</bdi>
          </p>
        )}
        <SeatStatus row={row} />
      </td>
      <td>
        <button type="button" aria-label={`Act on seat ${number}`} onClick={() => onAct(row)}>
          Act
        </button>{' '}
        {name !== null && (
          <a href={`watch/${number}/`} aria-label={`Watch seat ${number}`}>
            Watch
          </a>
        )}
        {hand !== null && (
          <p>
            <button type="button" onClick={() => send({ kind: 'lower-hand', seat: id })}>
              Lower hand
            </button>
          </p>
        )}
      </td>
    </tr>
  );
}

function listRemarks(row: BoardRow, rows: readonly BoardRow[]): string[] {
  if (row.name === null) return [];
  const getNameKey = ({ name }: BoardRow) => name?.normalize('NFKC').toLowerCase();
  const hasNamesake = rows.some((other) => other !== row && getNameKey(other) === getNameKey(row));
  return [
    !row.isPresent && 'away',
    !row.isVerified && rows.some(({ isVerified }) => isVerified) && 'unverified',
    hasNamesake && 'duplicate name',
  ].filter((remark) => remark !== false);
}

function describeTask({ exam, activity, isReleased }: BoardRow): string {
  if (exam?.phase !== 'finished') return activity?.task ?? '';
  const { score, maxScore, uncheckedScore, outcome } = exam.result;
  const unchecked = uncheckedScore ? `, ${uncheckedScore} not checked` : '';
  return `${score} of ${maxScore} points${unchecked}: ${outcome}. Report ${isReleased ? 'released' : 'withheld'}.`;
}

function describeTime({ name, exam, taskMinutes }: BoardRow): string {
  if (exam === null) return name === null ? '' : `${taskMinutes} min`;
  return exam.minutesLeft === null ? '' : `${exam.minutesLeft} min left`;
}

function SeatStatus({ row }: { row: BoardRow }) {
  const { phase, detail, health, error, activity, diskPercent } = row;
  const isReady = phase === 'ready';
  return (
    <>
      {error !== null && error !== detail && <p class="error-text">{error}</p>}
      {(diskPercent ?? 0) >= NEARLY_FULL_PERCENT && (
        <p class="error-text">The seat's disk is {diskPercent}% full.</p>
      )}
      {row.isStuck && <strong>Seems stuck. </strong>}
      <StatusIcon name={isReady ? (health?.sign ?? 'unknown') : phaseIcons[phase]} /> {detail}{' '}
      {isReady && <span class="muted">{health?.text}</span>}
      {isReady && activity?.failingCheck && (
        <>
          {' '}
          · <strong>Check:</strong> {activity.failingCheck}
        </>
      )}
    </>
  );
}
