import type { Connection } from './hub.ts';

export const ErrorText = ({ text }: { text: string | null }) =>
  text === null ? null : (
    <p class="error-text" role="alert">
      {text}
    </p>
  );

export const ConnectionNotice = ({ connection }: { connection: Connection }) =>
  connection !== 'lost' ? null : (
    <p class="connection-lost" role="status">
      The connection to the classroom is lost. This page reconnects by itself, and nothing is lost.
    </p>
  );
