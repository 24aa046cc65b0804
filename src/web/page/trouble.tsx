import { text } from '../../app/live/text.ts';
import type { ErrorView } from '../protocol.ts';
import { useDeed } from './deeds.ts';
import { Sign } from './sign.tsx';

/** What went wrong, why, and what to do next. When the lab is broken its machines may be down: they can be brought up from here. */
export function Trouble({ error, isBusy }: { error: ErrorView; isBusy: boolean }) {
  const { message, why, next, exitCode } = error;
  return (
    <div class="trouble" role="alert">
      <p>
        <Sign name={exitCode === 130 ? 'open' : 'warning'} />
        <strong>{message}</strong>
      </p>
      {why !== null && <p class="why">{why}</p>}
      {next !== null && <p>{text.next(next)}</p>}
      {exitCode === 3 && error !== text.noAnswer && <BringUp isBusy={isBusy} />}
    </div>
  );
}

/** Brings the machines up, from whatever state they are in. */
export function BringUp({ isBusy }: { isBusy: boolean }) {
  const { error, run } = useDeed('up');
  return (
    <>
      <button type="button" class="main" disabled={isBusy} onClick={() => run({})}>
        {text.up}
      </button>
      {error !== null && <Trouble error={error} isBusy={isBusy} />}
    </>
  );
}
