import { useMemo } from 'preact/hooks';
import { htmlOf } from './markdown.ts';

/** A lesson's text. */
export function Prose({ markdown }: { markdown: string }) {
  const html = useMemo(() => htmlOf(markdown), [markdown]);
  return <div class="prose" dangerouslySetInnerHTML={{ __html: html }} />;
}
