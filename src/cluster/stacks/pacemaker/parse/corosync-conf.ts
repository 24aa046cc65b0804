import { createHash } from 'node:crypto';
import type { CorosyncConf, QuorumDevice } from '../../../pacemaker-state.ts';
import { type ConfValues, findQuorumDefect, findStartupError } from './corosync-validation.ts';
import { escapeInvisible } from './escape-invisible.ts';

/**
 * Parses corosync.conf with the same rules as Corosync 3.1 (exec/coroparse.c). Like Corosync, it
 * reads one line at a time and treats the text as bytes, not as Unicode. Sections with the same
 * name are merged, and the last value of a key wins.
 * @throws With Corosync's own error message if Corosync could not parse the file.
 */
export function parseCorosyncConf(text: string): CorosyncConf {
  const { values, nodes } = parseLines(text);
  const nodesWithLinks = nodes.map((node) => ({
    node,
    links: [...node.keys()].flatMap((key) => /^ring(\d+)_addr$/.exec(key)?.[1] ?? []).map(Number),
  }));
  return {
    clusterName: escapeInvisible(values.get('totem.cluster_name') ?? ''),
    twoNode: Number(values.get('quorum.two_node') ?? 0) !== 0,
    device: parseQuorumDevice(values),
    nodes: nodesWithLinks.map(({ node, links }) => {
      const addresses = links
        .sort((a, b) => a - b)
        .map((link) => escapeInvisible(node.get(`ring${link}_addr`) ?? ''));
      return {
        // A node without a name is identified by its address (corosync.conf(5), nodelist).
        name: escapeInvisible(node.get('name') ?? node.get('ring0_addr') ?? addresses[0] ?? ''),
        nodeId: Number(node.get('nodeid') ?? 0),
        addresses,
      };
    }),
    defect: findStartupError({ values, nodes }) ?? findQuorumDefect({ values, nodes }),
    sha256: createHash('sha256').update(text).digest('hex'),
  };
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
    if (raw.length > 510) throw createLineError('Line too long');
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
      const requiredKey = REQUIRED_KEYS[open.join('.')];
      if (requiredKey !== undefined) values.delete([...open, requiredKey].join('.'));
      if (open.join('.') === 'nodelist') nodeIndex = 0;
    } else if (colon !== -1) {
      const key = trimWhitespace(line.slice(0, colon), ':{');
      const value = trimWhitespace(line.slice(colon + 1));
      const fullKey = [...open, key].join('.');
      if (fullKey.length < 3 || !/^[\w./:-]*$/.test(fullKey))
        throw createLineError(
          `Can't store key "${escapeInvisible(fullKey)}" into icmap, returned error is CS_ERR_INVALID_PARAM`,
        );
      const problem = validateValue(fullKey, value);
      if (problem !== null) throw createLineError(problem);
      if (path === 'nodelist.node') {
        nodes[nodeIndex] ??= new Map();
        nodes[nodeIndex]?.set(key, value);
      } else values.set(fullKey, value);
    } else if (line.includes('}')) {
      if (trimWhitespace(line) !== '}')
        throw createLineError("Extra characters before or after closing bracket '}'");
      if (open.length === 0) throw createLineError('Unexpected closing brace');
      if (path === 'nodelist.node') nodeIndex += 1;
      const requiredKey = REQUIRED_KEYS[path];
      if (requiredKey !== undefined && !values.has(`${path}.${requiredKey}`))
        throw createLineError(`No ${requiredKey} key in ${open.at(-1)} directive`);
      open.pop();
    } else throw createLineError('Line is not opening or closing section or key value');
  }
  if (open.length > 0) throw createParserError(lines.length, 'Missing closing brace');
  return { values, nodes: nodes.filter((node) => node !== undefined) };
}

const createParserError = (line: number, reason: string): Error =>
  new Error(`parser error: /etc/corosync/corosync.conf:${line}: ${reason}`);

/** The key that each of these sections must contain. */
const REQUIRED_KEYS: Readonly<Record<string, string>> = {
  'logging.logger_subsys': 'subsys',
  'logging.logging_daemon': 'name',
};

/**
 * The numeric keys and the maximum of each one's integer type (main_config_parser_cb in
 * exec/coroparse.c).
 */
const NUMERIC_KEYS: readonly [keys: RegExp, max: number][] = [
  [
    /^quorum\.(two_node|expected_votes_tracking|allow_downscale|wait_for_all|auto_tie_breaker|last_man_standing)$/,
    2 ** 8 - 1,
  ],
  [/^quorum\.(expected_votes|votes|last_man_standing_window|leaving_timeout)$/, 2 ** 32 - 1],
  [/^quorum\.device\.(timeout|sync_timeout|votes)$/, 2 ** 32 - 1],
  [/^quorum\.device\.master_wins$/, 2 ** 8 - 1],
  [/^nodelist\.node\.(nodeid|quorum_votes)$/, 2 ** 32 - 1],
  [
    /^totem\.(version|nodeid|threads|token|token_coefficient|token_retransmit|token_warning|hold|token_retransmits_before_loss_const|join|send_join|consensus|merge|downcheck|fail_recv_const|seqno_unchanged_const|heartbeat_failures_allowed|max_network_delay|window_size|max_messages|miss_count_const|knet_pmtud_interval|knet_mtu|knet_compression_threshold|netmtu|rrp_\w+)$/,
    2 ** 32 - 1,
  ],
  [/^totem\.interface\.(linknumber|ttl|knet_link_priority)$/, 2 ** 8 - 1],
  [/^totem\.interface\.mcastport$/, 2 ** 16 - 1],
  [
    /^totem\.interface\.(knet_ping_interval|knet_ping_timeout|knet_ping_precision|knet_pong_count)$/,
    2 ** 32 - 1,
  ],
];

/** The keys that accept only certain values, with Corosync's error message for any other value. */
const ENUM_KEYS: Readonly<Record<string, readonly [allowed: string, message: string]>> = {
  'totem.ip_version': ['ipv4 ipv6 ipv6-4 ipv4-6', 'Invalid ip_version type'],
  'totem.crypto_cipher': [
    'none aes256 aes192 aes128',
    'Invalid cipher type. Should be none, aes256, aes192 or aes128',
  ],
  'totem.crypto_hash': [
    'none md5 sha1 sha256 sha384 sha512',
    'Invalid hash type. Should be none, md5, sha1, sha256, sha384 or sha512',
  ],
  'totem.crypto_model': ['nss openssl gcrypt', 'Invalid crypto model.'],
  'system.qb_ipc_type': ['native shm socket', 'Invalid system.qb_ipc_type'],
  'system.sched_rr': ['yes no', 'Invalid system.sched_rr value'],
  'system.move_to_root_cgroup': ['yes no auto', 'Invalid system.move_to_root_cgroup'],
  'system.allow_knet_handle_fallback': ['yes no', 'Invalid system.allow_knet_handle_fallback'],
};

function validateValue(key: string, value: string): string | null {
  if (/^uidgid\.(?!(uid|gid)$)/.test(key)) return 'uidgid: Only uid and gid are allowed items';
  if (/^totem\.interface\.member\.(?!memberaddr$)/.test(key))
    return 'Only memberaddr is allowed in member section';
  const max = NUMERIC_KEYS.find(([keys]) => keys.test(key))?.[1];
  // strtoll(3) must consume the entire value.
  const isNumber = /^\s*[+-]?\d+$/.test(value) && Number(value) >= 0 && Number(value) <= (max ?? 0);
  if (max !== undefined && !isNumber)
    return `Value of key "${key}" is expected to be integer in range (0..${max}), but "${escapeInvisible(value)}" was given`;
  const [allowed, message] = (Object.hasOwn(ENUM_KEYS, key) ? ENUM_KEYS[key] : undefined) ?? [];
  if (allowed === undefined || message === undefined) return null;
  return allowed.split(' ').includes(value) ? null : message;
}
