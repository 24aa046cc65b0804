import DOMPurify from 'dompurify';
import { renderHtml } from '../../course/text/render-html.ts';

const ALLOWED_TAGS =
  'p br hr h1 h2 h3 h4 ul ol li blockquote pre code span strong em del a table thead tbody tr th td img details summary';

// A course may be untrusted. `renderHtml` escapes its markup, and this is the second defence.
const sanitizerConfig = {
  ALLOWED_TAGS: ALLOWED_TAGS.split(' '),
  ALLOWED_ATTR: ['href', 'class', 'start', 'align', 'src', 'alt'],
  // DOMPurify keeps these by default, whatever ALLOWED_ATTR says. A lesson could use them to
  // mislead a screen reader or to pose as part of the page.
  ALLOW_ARIA_ATTR: false,
  ALLOW_DATA_ATTR: false,
  ALLOWED_URI_REGEXP: /^(?:https?|mailto):/i,
  // Otherwise their values are checked against ALLOWED_URI_REGEXP and removed.
  ADD_URI_SAFE_ATTR: ['start', 'align'],
};

DOMPurify.addHook('afterSanitizeAttributes', (node) => {
  if (node.tagName === 'A') {
    node.setAttribute('target', '_blank');
    node.setAttribute('rel', 'noopener noreferrer');
  }
  // The only images are diagrams, which load nothing.
  if (!node.getAttribute('src')?.startsWith('data:image/svg+xml,')) node.removeAttribute('src');
  // Make wide code blocks and diagrams scrollable with the keyboard.
  if (node.matches('pre:not(.session), .picture')) node.setAttribute('tabindex', '0');
});

/** Renders Markdown as sanitised elements that cannot run scripts or load resources. */
export const renderMarkdown = (markdown: string): DocumentFragment =>
  DOMPurify.sanitize(renderHtml(markdown), { ...sanitizerConfig, RETURN_DOM_FRAGMENT: true }) ??
  new DocumentFragment();
