import { useId, useState } from 'preact/hooks';
import { text } from '../../app/live/text.ts';
import { Shell } from './shell.tsx';

/** The machines' terminals: one at a time behind tabs, or all at once. One that is not seen goes on. */
export function Terminals({ machines }: { machines: readonly string[] }) {
  const [shown, setShown] = useState(machines[0]);
  const [isSplit, setSplit] = useState(false);
  const [isReadAloud, setReadAloud] = useState(false);
  const id = useId();
  const onKey = (event: KeyboardEvent): void => {
    const step = { ArrowRight: 1, ArrowLeft: machines.length - 1 }[event.key];
    if (step === undefined) return;
    const next = machines[(machines.indexOf(shown ?? '') + step) % machines.length];
    setShown(next);
    document.getElementById(`${id}-${next}`)?.focus();
  };
  return (
    <section id="terminals" class="terminals" aria-label={text.terminals} tabIndex={-1}>
      <header>
        {isSplit ? (
          <strong>{text.terminals}</strong>
        ) : (
          <div role="tablist" aria-label={text.terminals} onKeyDown={onKey}>
            {machines.map((name) => (
              <button
                key={name}
                id={`${id}-${name}`}
                type="button"
                role="tab"
                aria-selected={name === shown}
                aria-controls={`${id}-panel-${name}`}
                tabIndex={name === shown ? 0 : -1}
                onClick={() => setShown(name)}
              >
                {name}
              </button>
            ))}
          </div>
        )}
        <button type="button" class="quiet" onClick={() => setSplit(!isSplit)}>
          {isSplit ? text.oneAtATime : text.sideBySide}
        </button>
        <label class="aloud">
          <input
            type="checkbox"
            checked={isReadAloud}
            onChange={({ currentTarget }) => setReadAloud(currentTarget.checked)}
          />
          {text.readAloud}
        </label>
      </header>
      <div class={isSplit ? 'shells split' : 'shells'}>
        {machines.map((name) => (
          <div
            key={name}
            id={`${id}-panel-${name}`}
            class="shell"
            hidden={!isSplit && name !== shown}
            {...(isSplit
              ? { role: 'group', 'aria-label': name }
              : { role: 'tabpanel', 'aria-labelledby': `${id}-${name}` })}
          >
            {isSplit && <h2>{name}</h2>}
            <Shell machine={name} isReadAloud={isReadAloud} />
          </div>
        ))}
      </div>
      <footer>{text.keys}</footer>
    </section>
  );
}
