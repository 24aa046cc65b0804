import { decodeUtf8, InvalidUtf8Error, readRegularFile } from '../../util/read-file.ts';
import type { ReportProblem } from './diagnostic.ts';

/** Ten times the size of the longest lesson. Larger files would slow down every command. */
const MAX_FILE_BYTES = 256 * 1024;

/** Reads a course file as UTF-8. Reports the reason and returns null if the file cannot be read. */
export type ReadText = (path: string, report: ReportProblem) => string | null;

export const readText: ReadText = (path, report) => {
  try {
    return decodeUtf8(readRegularFile(path, MAX_FILE_BYTES));
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (error instanceof InvalidUtf8Error) report('the file is not valid UTF-8', error.line);
    else
      report(code === 'ENOENT' ? 'the file does not exist' : `the file cannot be read: ${message}`);
    return null;
  }
};
