import { createHash } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { REPORT_FILES } from '../../../course/scenario/files.ts';
import { writeFileDurably } from '../../../util/durable-file.ts';
import { tryParseJson, tryReadText } from '../../../util/read-file.ts';
import { formatHtml } from './html.ts';
import { formatJunit } from './junit.ts';
import { formatMarkdown } from './markdown.ts';
import type { Report } from './report.ts';

const hashReport = (report: object): string =>
  createHash('sha256').update(JSON.stringify(report)).digest('hex');

const formats: Record<(typeof REPORT_FILES)[number], (report: Report) => string> = {
  'report.json': (report) =>
    `${JSON.stringify({ ...report, checksum: hashReport(report) }, null, 2)}\n`,
  'report.html': formatHtml,
  'junit.xml': formatJunit,
  'summary.md': formatMarkdown,
};

/** Writes a report in all formats. Each file is replaced atomically. */
export function writeReports(dir: string, report: Report): void {
  mkdirSync(dir, { recursive: true });
  for (const [name, format] of Object.entries(formats))
    writeFileDurably(join(dir, name), format(report), { mode: 0o644 });
}

/** Returns the report in a directory, or null if it is missing or is not as halab wrote it. */
export function readReport(dir: string): Report | null {
  const content = tryParseJson(tryReadText(join(dir, 'report.json')) ?? '') ?? {};
  const { checksum, ...report } = content as Report & { checksum?: string };
  return report.format === 1 && checksum === hashReport(report) ? report : null;
}
