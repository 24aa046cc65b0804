import DOMPurify from 'dompurify';
import { marked } from 'marked';

const tags =
  'p br hr h1 h2 h3 h4 ul ol li blockquote pre code strong em del a table thead tbody tr th td';

// A course may be a stranger's. What may stay of a text is what lessons are made of; no forms, no styles, no pictures from elsewhere.
const allowed = {
  ALLOWED_TAGS: tags.split(' '),
  ALLOWED_ATTR: ['href', 'start', 'align'],
  // Else these stay whatever the list says, and a text could tell a screen reader other words than it shows, or claim the page's parts.
  ALLOW_ARIA_ATTR: false,
  ALLOW_DATA_ATTR: false,
  ALLOWED_URI_REGEXP: /^(?:https?|mailto):/i,
  // Else their values are taken for addresses, and refused.
  ADD_URI_SAFE_ATTR: ['start', 'align'],
};

DOMPurify.addHook('afterSanitizeAttributes', (node) => {
  if (node.tagName === 'A') {
    node.setAttribute('target', '_blank');
    node.setAttribute('rel', 'noopener noreferrer');
  }
  // What is wider than the text can be scrolled, by keys too.
  if (node.tagName === 'PRE') node.setAttribute('tabindex', '0');
});

/** Markdown as HTML that can do nothing. */
export const htmlOf = (markdown: string): string =>
  DOMPurify.sanitize(marked.parse(markdown, { async: false }), allowed);
