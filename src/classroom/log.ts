import { type Logger, pino } from 'pino';
import { appendToLog } from '../util/log-file.ts';

const MAX_LOG_BYTES = 16 * 1024 * 1024;

/**
 * Creates a logger that writes one JSON object per line.
 * @param file The file to append to, or null for standard error. A full disk loses log entries, but
 * does not stop the process.
 */
export const createLogger = (file: string | null): Logger =>
  pino(
    {
      base: null,
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: { level: (level) => ({ level }) },
    },
    file === null ? process.stderr : { write: (line) => appendToLog(file, line, MAX_LOG_BYTES) },
  );
