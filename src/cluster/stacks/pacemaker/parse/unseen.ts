/** Bytes as text, with what nobody sees made visible. */
export function shown(bytes: string): string {
  return Buffer.from(bytes, 'latin1')
    .toString('utf8')
    .replaceAll(/[\u00A0\uFFFD]/g, '<NBSP>')
    .replaceAll('\uFEFF', '<BOM>')
    .replaceAll(/[\u200B-\u200F\u2060]/g, '<INVISIBLE>');
}
