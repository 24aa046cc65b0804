import * as z from 'zod';
import { summarizeOutput } from '../util/excerpt.ts';
import { formatList } from '../util/format-list.ts';
import { defineCheck } from './check.ts';
import { machineSelectorSchema } from './machine-selector.ts';
import { checkEachName, resolveMachineNames } from './machines.ts';
import { defineMessages, type Strings } from './messages.ts';
import { loadScriptCommand } from './script-command.ts';
import { reportScriptError, requireScriptOutput } from './script-output.ts';
import { type CheckResult, failed, isCheckResult, passed } from './verdict.ts';

const text = z.string().min(1);

/** A URL that a VM requests. */
export const urlSchema = z
  .string()
  .regex(/^http:\/\/\S*$/, 'expected a URL that starts with http://');

const schema = z
  .strictObject({
    url: urlSchema,
    from: machineSelectorSchema,
    description: text.optional(),
    status: z.union([z.int().min(200).max(599), z.literal('none')]).default(200),
    contains: text.optional(),
    'served-by': z.array(text).min(1).optional(),
  })
  .refine(
    (spec) => spec.status !== 'none' || (spec.contains ?? spec['served-by']) === undefined,
    '"status: none" cannot be combined with "contains" or "served-by"',
  );

type Spec = z.infer<typeof schema>;
type Request = Strings<'machine' | 'url'>;
type Summary = Omit<Spec, 'from'> & { machines: string[] };

/** Explains the exit codes of curl(1). */
const CURL_ERRORS: Readonly<Record<number, string>> = {
  6: 'the host name does not resolve',
  7: 'the connection is refused, or the address is unreachable',
  28: 'the request times out',
  52: 'the server closes the connection',
  56: 'the server resets the connection',
};

function summarize({ machines, url, status, contains, 'served-by': servers }: Summary): string {
  const subject = `${formatList(machines)} ${machines.length === 1 ? 'gets' : 'get'}`;
  if (status === 'none') return `${subject} no response from ${url}`;
  const response = status === 200 ? 'a page' : `the status ${status}`;
  const content = contains === undefined ? '' : ` with "${contains}"`;
  const source = servers === undefined ? '' : `, served by ${formatList(servers)}`;
  return `${subject} ${response}${content} from ${url}${source}`;
}

const formatPage = (page: string): string =>
  page === '' ? 'The page is empty.' : `The page says "${page}".`;

const message = defineMessages({
  'http.expected': (summary: Summary) => summary.description ?? summarize(summary),
  'http.ok': (summary: Summary) => `${summarize(summary)}.`,
  'http.no-response': ({ machine, url, exitCode }: Request & { exitCode: number }) =>
    `${machine} cannot load ${url}: ${CURL_ERRORS[exitCode] ?? `curl exits with ${exitCode}`}.`,
  'http.unwanted-response': ({ machine, url }: Request) => `${url} still responds to ${machine}.`,
  'http.wrong-status': (data: Request & { status: number; wanted: number }) =>
    `${data.url} responds to ${data.machine} with the HTTP status ${data.status} instead of ${data.wanted}.`,
  'http.wrong-page': ({ machine, url, wanted, page }: Request & Strings<'wanted' | 'page'>) =>
    `${machine} gets a page without "${wanted}" from ${url}. ${formatPage(page)}`,
  'http.wrong-server': (data: Request & { servers: string[]; page: string }) =>
    `A request from ${data.machine} to ${data.url} was not served by ${data.servers.join(' or ')}. ${formatPage(data.page)}`,
  'http.unused-server': (data: Request & { server: string; count: number }) =>
    `None of ${data.count} requests from ${data.machine} to ${data.url} reached ${data.server}.`,
});

/** Six requests reach each of two servers even if their weights differ. */
const countRequests = ({ 'served-by': servers }: Spec): number =>
  servers === undefined ? 1 : Math.max(6, 3 * servers.length);

const getCommand = (spec: Spec): string =>
  loadScriptCommand('request-url.sh', {
    urls: Array(countRequests(spec)).fill(spec.url).join('\n'),
  });

/** Requests a URL from the selected machines, and checks the responses. */
export const httpCheck = defineCheck(schema, {
  describe: ({ from, ...spec }, machines) =>
    message('http.expected', { ...spec, machines: resolveMachineNames(from, machines) }),
  getMachines: ({ from }, machines) => resolveMachineNames(from, machines),
  getCommands: (spec, machines) => [
    { run: getCommand(spec), on: resolveMachineNames(spec.from, machines) },
  ],
  evaluate(spec, context) {
    const machines = resolveMachineNames(spec.from, context.machines);
    const problem = checkEachName(context, machines, (machine) => {
      const result = requireScriptOutput(context.state, machine, getCommand(spec));
      return isCheckResult(result) ? result : checkResponses(spec, machine, result.output);
    });
    return problem ?? passed(message('http.ok', { ...spec, machines }));
  },
});

function checkResponses(spec: Spec, machine: string, output: string): CheckResult | null {
  const { url, status: wanted, contains, 'served-by': servers } = spec;
  const request = { machine, url };
  const responses = [...output.matchAll(/(.*?)^--halab-response (\d+) (\d+)$/gmsy)].map(
    ([, body = '', exitCode, status]) => ({
      body,
      exitCode: Number(exitCode),
      status: Number(status),
    }),
  );
  if (responses.length === 0) return reportScriptError(machine, summarizeOutput(output));
  if (wanted === 'none')
    return responses[0]?.status === 0 ? null : failed(message('http.unwanted-response', request));
  for (const { body, exitCode, status } of responses) {
    const page = summarizeOutput(/<title>([^<]+)/i.exec(body)?.[1] ?? body);
    if (exitCode !== 0) return failed(message('http.no-response', { ...request, exitCode }));
    if (status !== wanted)
      return failed(message('http.wrong-status', { ...request, status, wanted }));
    if (contains !== undefined && !body.includes(contains))
      return failed(message('http.wrong-page', { ...request, wanted: contains, page }));
    if (servers?.every((server) => !body.includes(server)))
      return failed(message('http.wrong-server', { ...request, servers, page }));
  }
  const server = servers?.find((name) => responses.every(({ body }) => !body.includes(name)));
  if (server === undefined) return null;
  return failed(message('http.unused-server', { ...request, server, count: responses.length }));
}
