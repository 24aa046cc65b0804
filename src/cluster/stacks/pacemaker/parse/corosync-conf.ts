import { createHash } from 'node:crypto';
import type { CorosyncConf, QuorumDevice } from '../../../pacemaker-state.ts';
import { type ConfValues, findQuorumDefect } from './corosync-validation.ts';
import { escapeInvisible } from './escape-invisible.ts';

/**
 * Parses corosync.conf with the same rules as Corosync 3.1 (exec/coroparse.c). Like Corosync, it
 * reads one line at a time and treats the text as bytes, not as Unicode. Sections with the same
 * name are merged, and the last value of a key wins. The values are left to `corosync -t`.
 * @throws With Corosync's own error message if a line or the nesting of the sections is invalid.
 */
export function parseCorosyncConf(text: string): Omit<CorosyncConf, 'rejection'> {
  const { values, nodes } = parseLines(text);
  return {
    clusterName: escapeInvisible(values.get('totem.cluster_name') ?? ''),
    twoNode: Number(values.get('quorum.two_node') ?? 0) !== 0,
    device: parseQuorumDevice(values),
    nodes: nodes.map(parseNode),
    defect: findQuorumDefect(values),
    sha256: createHash('sha256').update(text).digest('hex'),
  };
}

function parseNode(node: ConfValues): CorosyncConf['nodes'][number] {
  const addresses = [...node.keys()]
    .flatMap((key) => /^ring(\d+)_addr$/.exec(key)?.[1] ?? [])
    .map(Number)
    .sort((a, b) => a - b)
    .map((link) => escapeInvisible(node.get(`ring${link}_addr`) ?? ''));
  // A node without a name is identified by its address (corosync.conf(5), nodelist).
  const name = escapeInvisible(node.get('name') ?? node.get('ring0_addr') ?? addresses[0] ?? '');
  return { name, addresses };
}

/**
 * Returns the quorum device settings from corosync.conf. Like Corosync, it ignores a `device`
 * section that has no `model` key (votequorum_qdevice_is_configured in exec/votequorum.c).
 */
function parseQuorumDevice(values: ConfValues): QuorumDevice | null {
  const model = values.get('quorum.device.model') ?? '';
  if (model === '') return null;
  return {
    model: escapeInvisible(model),
    host: escapeInvisible(values.get('quorum.device.net.host') ?? ''),
    syncTimeoutSeconds: Number(values.get('quorum.device.sync_timeout') ?? 30_000) / 1000,
  };
}

interface Parsed {
  /** The values by dotted key, such as "quorum.two_node". */
  readonly values: ConfValues;
  readonly nodes: readonly ConfValues[];
}

/**
 * The bytes that coroparse.c treats as whitespace. 0xA0 is the no-break space in Latin-1, but only
 * the second byte of the one in UTF-8.
 */
const WHITESPACE = ' \t\u00A0';

const trimWhitespace = (text: string, extraTrailing = ''): string =>
  text
    .replace(new RegExp(`^[${WHITESPACE}]+`), '')
    .replace(new RegExp(`[${WHITESPACE}${extraTrailing}]+$`), '');

function parseLines(text: string): Parsed {
  const bytes = Buffer.from(text, 'utf8').toString('latin1');
  const values = new Map<string, string>();
  const nodes: Map<string, string>[] = [];
  const open: string[] = [];
  let nodeIndex = 0;
  const lines = bytes.split('\n');
  if (lines.at(-1) === '') lines.pop();
  for (const [index, raw] of lines.entries()) {
    const createLineError = (reason: string): Error => {
      const invisible = /<(NBSP|BOM|INVISIBLE)>/.exec(escapeInvisible(raw))?.[1];
      const characterName = { NBSP: 'a no-break space', BOM: 'a byte order mark' }[invisible ?? ''];
      const hint =
        invisible === undefined
          ? ''
          : ` (the line contains ${characterName ?? 'a zero-width character'}, which is invisible: retype the line)`;
      return createParserError(index + 1, `${reason}${hint}`);
    };
    const line = raw.replace(/\r$/, '').replace(new RegExp(`[${WHITESPACE}]+$`), '');
    if (new RegExp(`^[${WHITESPACE}]*(#|$)`).test(line)) continue;
    const path = open.join('.');
    const brace = line.indexOf('{');
    const colon = line.indexOf(':');
    if (brace !== -1) {
      const name = trimWhitespace(line.slice(0, brace), ':{');
      if (name === '') throw createLineError("Missing section name before opening bracket '{'");
      if (trimWhitespace(line.slice(brace + 1)) !== '')
        throw createLineError("Extra characters after opening bracket '{'");
      open.push(name);
      if (open.join('.') === 'nodelist') nodeIndex = 0;
    } else if (colon !== -1) {
      const key = trimWhitespace(line.slice(0, colon), ':{');
      const value = trimWhitespace(line.slice(colon + 1));
      const fullKey = [...open, key].join('.');
      if (fullKey.length < 3 || !/^[\w./:-]*$/.test(fullKey))
        throw createLineError(
          `Can't store key "${escapeInvisible(fullKey)}" into icmap, returned error is CS_ERR_NAME_TOO_LONG`,
        );
      if (path === 'nodelist.node') {
        nodes[nodeIndex] ??= new Map();
        nodes[nodeIndex]?.set(key, value);
      } else values.set(fullKey, value);
    } else if (line.includes('}')) {
      if (trimWhitespace(line) !== '}')
        throw createLineError("Extra characters before or after closing bracket '}'");
      if (open.length === 0) throw createLineError('Unexpected closing brace');
      if (path === 'nodelist.node') nodeIndex += 1;
      open.pop();
    } else throw createLineError('Line is not opening or closing section or key value');
  }
  if (open.length > 0) throw createParserError(lines.length, 'Missing closing brace');
  return { values, nodes: nodes.filter((node) => node !== undefined) };
}

const createParserError = (line: number, reason: string): Error =>
  new Error(`parser error: /etc/corosync/corosync.conf:${line}: ${reason}`);
