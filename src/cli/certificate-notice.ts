/** Explains the browser's warning about a self-signed certificate, and shows its fingerprint. */
export function formatCertificateNotice(fingerprint: string): string {
  // Two lines of 16 bytes are easier to compare by eye.
  return `\
The browser will show a warning, because the certificate is self-signed. View the
certificate and continue only if it has this SHA-256 fingerprint:

    ${fingerprint.slice(0, 47)}
    ${fingerprint.slice(48)}
`;
}
