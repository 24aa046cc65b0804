import { useEffect, useId, useState } from 'preact/hooks';
import { messages } from '../../app/live/messages.ts';
import type { TerminalTab } from '../protocol.ts';
import { Shell } from './shell.tsx';

/** Lets one page follow the selected terminal of another. */
export interface TabSharing {
  /** The pane selects this terminal whenever it changes. */
  readonly followedTab?: TerminalTab | null;
  readonly onSelectTab?: (tab: TerminalTab) => void;
}

/**
 * Renders the pane that contains one or two terminals for each VM. The terminals are either all
 * visible or arranged in tabs. A terminal stays connected while its tab is hidden.
 */
export function TerminalPane({
  machines,
  followedTab,
  onSelectTab,
}: TabSharing & { machines: readonly string[] }) {
  const [chosen, setChosen] = useState('');
  const [doubled, setDoubled] = useState<readonly string[]>([]);
  const [isSplit, setSplit] = useState(false);
  const [isScreenReaderMode, setScreenReaderMode] = useState(false);
  const prefix = useId();
  const createTab = (machine: string, isSecond: boolean) => ({
    machine,
    isSecond,
    id: `${prefix}-${machine}-${isSecond ? 2 : 1}`,
    name: isSecond ? messages.secondTerminal(machine) : machine,
  });
  const tabs = machines.flatMap((machine) => [
    createTab(machine, false),
    ...(doubled.includes(machine) ? [createTab(machine, true)] : []),
  ]);
  // An incident of another course replaces the machines.
  const selected = tabs.find(({ id }) => id === chosen) ?? tabs[0];
  useEffect(() => {
    if (selected !== undefined)
      onSelectTab?.({ machine: selected.machine, isSecond: selected.isSecond });
  }, [selected?.id]);
  useEffect(() => {
    if (followedTab == null) return;
    const { machine, isSecond } = followedTab;
    if (isSecond) setDoubled([...doubled, machine]);
    setChosen(createTab(machine, isSecond).id);
  }, [followedTab?.machine, followedTab?.isSecond]);
  if (selected === undefined) return null;
  const onKey = (event: KeyboardEvent): void => {
    const step = { ArrowRight: 1, ArrowLeft: tabs.length - 1 }[event.key];
    if (step === undefined) return;
    const { id } = tabs[(tabs.indexOf(selected) + step) % tabs.length] ?? selected;
    setChosen(id);
    document.getElementById(id)?.focus();
  };
  const toggleSecond = (): void => {
    const { machine, isSecond } = selected;
    setDoubled(isSecond ? doubled.filter((name) => name !== machine) : [...doubled, machine]);
    setChosen(createTab(machine, !isSecond).id);
  };
  return (
    <section id="terminals" class="terminals" aria-label={messages.terminals} tabIndex={-1}>
      <header>
        {isSplit ? (
          <strong>{messages.terminals}</strong>
        ) : (
          <>
            <div role="tablist" aria-label={messages.terminals} onKeyDown={onKey}>
              {tabs.map(({ id, name }) => (
                <button
                  key={id}
                  id={id}
                  type="button"
                  role="tab"
                  aria-selected={id === selected.id}
                  aria-controls={`${id}-panel`}
                  tabIndex={id === selected.id ? 0 : -1}
                  onClick={() => setChosen(id)}
                >
                  {name}
                </button>
              ))}
            </div>
            <button type="button" class="link-button" onClick={toggleSecond}>
              {selected.isSecond ? messages.closeSecondTerminal : messages.openSecondTerminal}
            </button>
          </>
        )}
        <button type="button" class="link-button" onClick={() => setSplit(!isSplit)}>
          {isSplit ? messages.showOneTerminal : messages.showAllTerminals}
        </button>
        <label class="screen-reader-toggle">
          <input
            type="checkbox"
            checked={isScreenReaderMode}
            onChange={({ currentTarget }) => setScreenReaderMode(currentTarget.checked)}
          />
          {messages.screenReaderMode}
        </label>
      </header>
      <div class={isSplit ? 'shells split' : 'shells'}>
        {tabs.map(({ id, name, machine, isSecond }) => (
          <div
            key={id}
            id={`${id}-panel`}
            class="shell"
            hidden={!isSplit && id !== selected.id}
            {...(isSplit
              ? { role: 'group', 'aria-label': name }
              : { role: 'tabpanel', 'aria-labelledby': id })}
          >
            {isSplit && <h2>{name}</h2>}
            <Shell machine={machine} isSecond={isSecond} isScreenReaderMode={isScreenReaderMode} />
          </div>
        ))}
      </div>
      <footer>{messages.terminalKeys}</footer>
    </section>
  );
}
