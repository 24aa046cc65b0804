import { useEffect, useRef, useState } from 'preact/hooks';
import { text } from '../../app/live/text.ts';
import type { Screen } from './screen.ts';

/** A machine's terminal, and a word while there is no shell in it. */
export function Shell({ machine, isReadAloud }: { machine: string; isReadAloud: boolean }) {
  const place = useRef<HTMLDivElement>(null);
  const [screen, setScreen] = useState<Screen | null>(null);
  const [why, setWhy] = useState<string | null>(text.opening(machine));
  useEffect(() => {
    let isGone = false;
    let opened: Screen | null = null;
    // The terminal is the page's largest part by far, and the lesson can be read without it.
    void import('./screen.ts').then(({ openScreen }) => {
      if (isGone) return;
      opened = openScreen(place.current as HTMLDivElement, machine, setWhy);
      setScreen(opened);
    });
    return () => {
      isGone = true;
      opened?.close();
    };
  }, [machine]);
  useEffect(() => screen?.readAloud(isReadAloud), [screen, isReadAloud]);
  return (
    <>
      {why !== null && <p class="away">{why}</p>}
      <div class="screen" ref={place} />
    </>
  );
}
