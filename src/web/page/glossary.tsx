import { createContext } from 'preact';
import { useContext, useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { TermView } from '../protocol.ts';
import { renderMarkdown } from './markdown.ts';

export const Glossary = createContext<readonly TermView[]>([]);

const TOOLTIP_ID = 'definition';

/** Marks the first use of each glossary term in rendered prose. */
export function markTerms(root: Node, terms: readonly TermView[]): void {
  // "quorum device" must be marked before "quorum".
  for (const entry of terms.toSorted((a, b) => b.term.length - a.term.length)) {
    const range = findFirstUse(root, entry);
    if (range === null) continue;
    const mark = Object.assign(document.createElement('span'), { className: 'term', tabIndex: 0 });
    mark.dataset.term = entry.term;
    mark.setAttribute('aria-describedby', TOOLTIP_ID);
    range.surroundContents(mark);
  }
}

function findFirstUse(root: Node, { pattern, isAmbiguous }: TermView): Range | null {
  const expression = new RegExp(pattern);
  const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
  for (let node = walker.nextNode(); node !== null; node = walker.nextNode()) {
    const match = expression.exec(node.textContent ?? '');
    if (match === null || node.parentElement?.closest('code,a,h1,h2,h3,h4,th,summary,.term'))
      continue;
    if (isAmbiguous && node.parentElement?.closest('strong')?.textContent !== match[0]) continue;
    const range = new Range();
    range.setStart(node, match.index);
    range.setEnd(node, match.index + match[0].length);
    return range;
  }
  return null;
}

/** Shows the definition of the term that is under the pointer or has the focus. */
export function DefinitionTooltip() {
  const mark = useActiveMark();
  const entry = useContext(Glossary).find(({ term }) => term === mark?.dataset.term);
  const ref = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const tooltip = ref.current;
    if (tooltip === null || mark === null || entry === undefined) return;
    tooltip.lastElementChild?.replaceChildren(renderMarkdown(entry.definition));
    const place = (): void => {
      const { left, top, bottom } = mark.getBoundingClientRect();
      const { offsetWidth, offsetHeight } = tooltip;
      tooltip.style.left = `${Math.max(0, Math.min(left, innerWidth - offsetWidth))}px`;
      tooltip.style.top = `${bottom + offsetHeight > innerHeight ? top - offsetHeight : bottom}px`;
    };
    place();
    addEventListener('scroll', place, { capture: true });
    return () => removeEventListener('scroll', place, { capture: true });
  }, [mark, entry]);
  return (
    <div id={TOOLTIP_ID} role="tooltip" hidden={entry === undefined} ref={ref}>
      <strong>{entry?.term}</strong>
      <div />
    </div>
  );
}

function useActiveMark(): HTMLElement | null {
  const [mark, setMark] = useState<HTMLElement | null>(null);
  useEffect(() => {
    const listening = new AbortController();
    // A terminal stops the propagation of its key events.
    const options = { capture: true, signal: listening.signal };
    const follow = ({ target }: Event): void => {
      if (target instanceof Element && target.closest(`#${TOOLTIP_ID}`) === null)
        setMark(target.closest<HTMLElement>('.term'));
    };
    addEventListener('mouseover', follow, options);
    addEventListener('focusin', follow, options);
    addEventListener('keydown', ({ key }) => key === 'Escape' && setMark(null), options);
    return () => listening.abort();
  }, []);
  return mark;
}
