import { useReducer, useState } from 'preact/hooks';
import { renderSVG } from 'uqr';
import { toSvgDataUrl } from '../../web/page/download.ts';
import type { BoardMessage, BoardRow, Catalog, ClassView, Command } from '../protocol.ts';
import { CommandDialog } from './command-dialog.tsx';
import { useHubRequest, useHubSocket } from './hub.ts';
import { ConnectionNotice, ErrorText } from './notices.tsx';
import { SeatTable } from './seat-table.tsx';

interface BoardState {
  readonly catalog: Catalog | null;
  readonly view: ClassView | null;
  readonly rows: Readonly<Record<number, BoardRow | null>>;
}

function applyMessage(state: BoardState, message: BoardMessage): BoardState {
  switch (message.kind) {
    case 'catalog':
      // This is the first message of a connection. Seats may have gone since the previous one.
      return { ...state, catalog: message.catalog, rows: {} };
    case 'class':
      return { ...state, view: message.view };
    case 'seat':
      return { ...state, rows: { ...state.rows, [message.number]: message.row } };
  }
}

/** The instructor's view of the whole class. `?projector` hides what only the instructor may see. */
export function Board() {
  const [state, dispatch] = useReducer(applyMessage, { catalog: null, view: null, rows: {} });
  const connection = useHubSocket<BoardMessage>('api/board', dispatch);
  const { error, post } = useHubRequest();
  const [target, setTarget] = useState<BoardRow | 'class' | null>(null);
  const { catalog, view } = state;
  if (connection === 'refused')
    return <main class="card">This browser is not signed in. Open the instructor's link.</main>;
  if (catalog === null || view === null) return <p class="connecting">Connecting …</p>;
  const send = (command: Command): void => void post('api/commands', command);
  const isProjector = location.search === '?projector';
  const rows = Object.values(state.rows).filter((row) => row !== null);
  const learners = rows.filter(({ name }) => name !== null);
  return (
    <main class={isProjector ? 'board projector' : 'board'}>
      <header>
        <div>
          <h1>{catalog.courseTitle}</h1>
          <p>{describeClass(rows, view)}</p>
        </div>
        {view.isJoiningOpen && <JoinCode view={view} hasQrCode={isProjector} />}
      </header>
      {!isProjector && (
        <Toolbar catalog={catalog} view={view} send={send} onAct={() => setTarget('class')} />
      )}
      <ErrorText text={error} />
      <SeatTable rows={learners} isProjector={isProjector} send={send} onAct={setTarget} />
      {target !== null && (
        <CommandDialog
          row={target === 'class' ? null : target}
          catalog={catalog}
          send={send}
          onClose={() => setTarget(null)}
        />
      )}
      <ConnectionNotice connection={connection} />
    </main>
  );
}

function describeClass(rows: readonly BoardRow[], { maxSeats }: ClassView): string {
  const count = (matches: (row: BoardRow) => boolean): number => rows.filter(matches).length;
  const failure = rows.find(({ name, phase }) => name === null && phase === 'failed');
  return [
    `Learners: ${count(({ name }) => name !== null)} of ${maxSeats}`,
    `Raised hands: ${count(({ hand }) => hand !== null)}`,
    `Stuck: ${count(({ isStuck }) => isStuck)}`,
    `Warm seats: ${count(({ name, phase }) => name === null && phase === 'ready')} of ${count(({ name }) => name === null)} ready`,
    ...(failure === undefined ? [] : [`A warm seat has failed: ${failure.detail}`]),
  ].join(' · ');
}

const JoinCode = ({ view, hasQrCode }: { view: ClassView; hasQrCode: boolean }) => (
  <div class="join-code">
    <p>
      Join at {new URL(view.joinUrl).origin}
      <strong>{view.joinCode}</strong>
    </p>
    {hasQrCode && (
      <img src={toSvgDataUrl(renderSVG(view.joinUrl))} alt="QR code of the join link" />
    )}
  </div>
);

interface ToolbarProps {
  readonly catalog: Catalog;
  readonly view: ClassView;
  send(command: Command): void;
  onAct(): void;
}

const Toolbar = ({ catalog, view, send, onAct }: ToolbarProps) => (
  <div class="buttons">
    <button type="button" class="primary" onClick={onAct}>
      Act on the whole class
    </button>
    <label>
      The class may work up to{' '}
      <select
        value={view.lastLesson ?? ''}
        onChange={({ currentTarget }) =>
          send({ kind: 'limit', lastLesson: currentTarget.value || null })
        }
      >
        <option value="">the end of the course</option>
        {catalog.lessons.map(({ id, title }, index) => (
          <option key={id} value={id}>
            {index + 1}. {title}
          </option>
        ))}
      </select>
    </label>
    <button type="button" onClick={() => send({ kind: 'joining', isOpen: !view.isJoiningOpen })}>
      {view.isJoiningOpen ? 'Close joining' : 'Open joining'}
    </button>
    <a href="?projector" target="_blank" rel="noopener">
      Projector view
    </a>
    <a href="results.csv">Export CSV</a>
    <a href="results.json">Export JSON</a>
  </div>
);
