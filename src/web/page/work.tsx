import { text } from '../../app/live/text.ts';
import { clock } from '../../util/clock.ts';
import type { WorkView } from '../protocol.ts';
import { ask } from './deeds.ts';
import { Sign } from './sign.tsx';

const signs = { running: 'started', done: 'good', failed: 'bad' } as const;

/** What halab is doing at the page's word, with its clock, and a way to stop it. */
export function Work({ work, at }: { work: WorkView; at: number }) {
  return (
    <section class="work" aria-label={work.what}>
      <header>
        <strong>{work.what}</strong>
        <time>{clock((at - Date.parse(work.since)) / 1000)}</time>
        {/* Machines that shut down cannot be held back. */}
        {work.deed !== 'down' && (
          <button type="button" onClick={() => ask('stop', {})}>
            {text.stop}
          </button>
        )}
      </header>
      <ul>
        {work.steps.slice(-5).map(({ step, title, text: how, state }) => (
          <li key={step}>
            <Sign name={signs[state]} />
            <span>{text.step(title, how)}</span>
          </li>
        ))}
      </ul>
      {work.notes.slice(-2).map((note) => (
        <p key={note} class="aside">
          {note}
        </p>
      ))}
    </section>
  );
}
