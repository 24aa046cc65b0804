import { messages } from '../../app/live/messages.ts';
import { type Flavour, flavours } from '../../course/model/flavours.ts';
import { useAction } from './actions.ts';
import { ErrorPanel } from './error-panel.tsx';

/** Lets the learner choose the tool that the lessons show. */
export function FlavourButtons({ chosen }: { chosen: Flavour | null }) {
  const { run, error } = useAction('flavour');
  return (
    <fieldset class="flavours" aria-label={messages.flavourLabel}>
      {flavours.map((flavour) => (
        <button
          key={flavour}
          type="button"
          aria-pressed={flavour === chosen}
          onClick={() => run({ flavour })}
        >
          {flavour}
        </button>
      ))}
      {error !== null && <ErrorPanel error={error} isBusy={false} />}
    </fieldset>
  );
}
