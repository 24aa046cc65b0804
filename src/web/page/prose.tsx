import { useMemo } from 'preact/hooks';
import { renderMarkdown } from './markdown.ts';

/** Renders a lesson's Markdown as sanitised HTML. */
export function Prose({ markdown }: { markdown: string }) {
  const html = useMemo(() => renderMarkdown(markdown), [markdown]);
  return <div class="prose" dangerouslySetInnerHTML={{ __html: html }} />;
}
