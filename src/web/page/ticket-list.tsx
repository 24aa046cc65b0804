import { useState } from 'preact/hooks';
import type { TicketSummary } from '../../app/incidents/views.ts';
import { messages } from '../../app/live/messages.ts';
import { type Level, levels } from '../../course/model/levels.ts';
import type { Actions } from '../protocol.ts';
import { ConfirmDialog } from './confirm-dialog.tsx';
import { StatusIcon } from './status-icon.tsx';

type StartRequest = Actions['incident-start']['request'];

interface TicketListProps {
  readonly tickets: readonly TicketSummary[];
  readonly discardQuestion: string | null;
  readonly isBusy: boolean;
  readonly onStart: (request: StartRequest) => void;
}

const getIcon = ({ solved, incidents }: TicketSummary) =>
  solved === incidents ? 'good' : solved > 0 ? 'started' : 'open';

/** Lists the tickets of the chosen level, each with the learner's progress and a Start button. */
export function TicketList({ tickets, discardQuestion, isBusy, onStart }: TicketListProps) {
  const [level, setLevel] = useState<Level | undefined>(undefined);
  const [unconfirmed, setUnconfirmed] = useState<StartRequest | null>(null);
  const start = (ticket?: StartRequest['ticket']): void =>
    (discardQuestion === null ? onStart : setUnconfirmed)({ ticket, level });
  const listed = tickets.filter((ticket) => level === undefined || ticket.levels.includes(level));
  const text = messages.incidents;
  return (
    <article>
      <h1>{text.title}</h1>
      <p>{text.intro}</p>
      <div class="buttons">
        <label>
          {text.level}{' '}
          <select
            value={level ?? ''}
            onChange={({ currentTarget }) =>
              setLevel(levels.find((name) => name === currentTarget.value))
            }
          >
            <option value="">{text.anyLevel}</option>
            {levels.map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        </label>
        <button
          type="button"
          class="primary"
          disabled={isBusy || listed.length === 0}
          onClick={() => start()}
        >
          {text.startAny}
        </button>
      </div>
      <ul class="tickets">
        {listed.map((ticket) => (
          <li key={`${ticket.course}/${ticket.name}`}>
            <StatusIcon name={getIcon(ticket)} />
            <span>
              {ticket.title}
              <small>{text.ticketProgress(ticket)}</small>
            </span>
            <button
              type="button"
              aria-label={text.startTicket(ticket.title)}
              disabled={isBusy}
              onClick={() => start({ course: ticket.course, name: ticket.name })}
            >
              {text.start}
            </button>
          </li>
        ))}
      </ul>
      <p class="muted">{text.severalCauses}</p>
      {unconfirmed !== null && (
        <ConfirmDialog
          title={discardQuestion ?? text.startAnother}
          choices={[{ label: text.confirmDiscardButton, onSelect: () => onStart(unconfirmed) }]}
          onClose={() => setUnconfirmed(null)}
        >
          <p>{text.confirmDiscardDetail}</p>
        </ConfirmDialog>
      )}
    </article>
  );
}
