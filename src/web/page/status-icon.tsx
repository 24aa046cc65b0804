import type { JSX } from 'preact';
import type { SymbolName as Name } from '../../app/live/cells.ts';

/**
 * The icons, on a 16x16 grid. They differ in shape as well as colour. Each is a function because
 * Preact stores DOM references in a vnode, so a shared vnode would leak removed parts of the page.
 */
const SHAPES: Readonly<Record<Name | 'unknown', () => JSX.Element>> = {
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
  unknown: () => (
    <>
      <circle cx="8" cy="8" r="7" />
      <path class="inner" d="M5.9 6.2a2.1 2.1 0 1 1 3.1 1.9c-.6.3-1 .7-1 1.3M8 11.9v.1" />
    </>
  ),
  started: () => (
    <>
      <circle class="outline" cx="8" cy="8" r="6" />
      <path d="M8 2a6 6 0 0 0 0 12Z" />
    </>
  ),
  open: () => <circle class="outline" cx="8" cy="8" r="5.5" />,
  locked: () => <circle cx="8" cy="8" r="2" />,
  bullet: () => <circle cx="8" cy="8" r="5" />,
};

/**
 * A decorative status icon, hidden from screen readers. Pass `x` and `y` to place it inside an SVG.
 */
export function StatusIcon({
  name,
  x,
  y,
  size,
}: {
  name: Name | 'unknown';
  x?: number;
  y?: number;
  size?: number;
}) {
  const position = x === undefined ? {} : { x, y, width: size ?? 13, height: size ?? 13 };
  return (
    <svg class={`icon ${name}`} viewBox="0 0 16 16" aria-hidden="true" {...position}>
      {SHAPES[name]()}
    </svg>
  );
}
