import { useState } from 'preact/hooks';
import { renderSVG } from 'uqr';
import { toSvgDataUrl } from '../../web/page/download.ts';
import type { Invitation, ProjectorView } from '../protocol.ts';
import { useHubSocket } from './hub.ts';
import { ConnectionNotice } from './notices.tsx';

/** Shows the whole room how to join and where each seat is, in large type. */
export function Projector() {
  const [view, setView] = useState<ProjectorView | null>(null);
  const connection = useHubSocket<ProjectorView>('api/class', setView);
  if (connection === 'refused')
    return <main class="card">This browser is not signed in. Open the projector's link.</main>;
  if (view === null) return <p class="connecting">Connecting …</p>;
  const { courseTitle, invitation, seats } = view;
  return (
    <main class="projector">
      <header>
        <h1>{courseTitle}</h1>
        {invitation !== null && <JoinCode invitation={invitation} />}
        {invitation !== null && (
          <img src={toSvgDataUrl(renderSVG(invitation.url))} alt="QR code of the join link" />
        )}
      </header>
      <ol aria-label="Seats">
        {seats.map(({ number, position, isHandRaised }) => (
          <li key={number} class={isHandRaised ? 'has-hand' : ''}>
            <strong>{number}</strong> <span>{isHandRaised ? 'Hand raised' : position}</span>
          </li>
        ))}
      </ol>
      <ConnectionNotice connection={connection} />
    </main>
  );
}

export const JoinCode = ({ invitation: { url, code } }: { invitation: Invitation }) => (
  <p class="join-code">
    Join at <a href={url}>{new URL(url).origin}</a>
    <strong>{code}</strong>
  </p>
);
