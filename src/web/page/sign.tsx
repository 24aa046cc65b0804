import type { JSX } from 'preact';
import type { Sign as Name } from '../../app/live/cells.ts';

/**
 * Each differs in its form, not in its colour alone. Drawn in a field of 16 by 16, and made anew each time: preact notes in an element
 * where it stands, so one that is kept holds on to parts of the page that have long gone.
 */
const forms: Readonly<Record<Name, () => JSX.Element>> = {
  good: () => (
    <>
      <circle cx="8" cy="8" r="7" />
      <path class="inner" d="m4.8 8.3 2.2 2.3 4.3-4.8" />
    </>
  ),
  bad: () => (
    <>
      <rect x="1.2" y="1.2" width="13.6" height="13.6" rx="2.5" />
      <path class="inner" d="m5.2 5.2 5.6 5.6m0-5.6-5.6 5.6" />
    </>
  ),
  warning: () => (
    <>
      <path d="M8 .9 15.6 14.6H.4Z" />
      <path class="inner" d="M8 5.6v4M8 11.9v.3" />
    </>
  ),
  started: () => (
    <>
      <circle class="ring" cx="8" cy="8" r="6" />
      <path d="M8 2a6 6 0 0 0 0 12Z" />
    </>
  ),
  open: () => <circle class="ring" cx="8" cy="8" r="5.5" />,
  locked: () => <circle cx="8" cy="8" r="2" />,
  bullet: () => <circle cx="8" cy="8" r="5" />,
};

/** A sign beside words that say the same: nobody needs to hear it. In a picture it has a place. */
export function Sign({ name, x, y, size }: { name: Name; x?: number; y?: number; size?: number }) {
  const place = x === undefined ? {} : { x, y, width: size ?? 13, height: size ?? 13 };
  return (
    <svg class={`sign ${name}`} viewBox="0 0 16 16" aria-hidden="true" {...place}>
      {forms[name]()}
    </svg>
  );
}
