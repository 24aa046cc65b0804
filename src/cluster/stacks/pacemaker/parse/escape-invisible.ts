/**
 * Decodes UTF-8 text and replaces invisible characters with placeholders such as `<NBSP>`. This
 * makes those characters visible in error messages.
 * @param bytes The undecoded text, with one character per byte (Latin-1).
 */
export function escapeInvisible(bytes: string): string {
  return Buffer.from(bytes, 'latin1')
    .toString('utf8')
    .replaceAll(/[\u00A0\uFFFD]/g, '<NBSP>')
    .replaceAll('\uFEFF', '<BOM>')
    .replaceAll(/[\u200B-\u200F\u2060]/g, '<INVISIBLE>');
}
