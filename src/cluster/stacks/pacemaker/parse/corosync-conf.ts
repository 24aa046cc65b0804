import { createHash } from 'node:crypto';
import type { CorosyncConf, QuorumDevice } from '../state.ts';
import { refusal, type Values, withoutVotes } from './corosync-refusals.ts';
import { shown } from './unseen.ts';

/**
 * Reads /etc/corosync/corosync.conf as Corosync 3.1 does (exec/coroparse.c): by bytes, line by line, every section of
 * a name into one, the last value of a key counting.
 * @throws Error with Corosync's own words where it cannot parse the file.
 */
export function parseCorosyncConf(text: string): CorosyncConf {
  const { values, nodes } = parseLines(text);
  const ordered = nodes.map((node) => ({
    node,
    links: [...node.keys()].flatMap((key) => /^ring(\d+)_addr$/.exec(key)?.[1] ?? []).map(Number),
  }));
  return {
    clusterName: shown(values.get('totem.cluster_name') ?? ''),
    twoNode: Number(values.get('quorum.two_node') ?? 0) !== 0,
    device: deviceIn(values),
    nodes: ordered.map(({ node, links }) => {
      const addresses = links
        .sort((a, b) => a - b)
        .map((link) => shown(node.get(`ring${link}_addr`) ?? ''));
      return {
        // Without a name, a node goes by its address (corosync.conf(5), nodelist).
        name: shown(node.get('name') ?? node.get('ring0_addr') ?? addresses[0] ?? ''),
        nodeId: Number(node.get('nodeid') ?? 0),
        addresses,
      };
    }),
    flaw: refusal({ values, nodes }) ?? withoutVotes({ values, nodes }),
    sha256: createHash('sha256').update(text).digest('hex'),
  };
}

/** Without a model Corosync takes the section for none (exec/votequorum.c, votequorum_qdevice_is_configured). */
function deviceIn(values: Values): QuorumDevice | null {
  const model = values.get('quorum.device.model') ?? '';
  if (model === '') return null;
  return {
    model: shown(model),
    host: shown(values.get('quorum.device.net.host') ?? ''),
    syncTimeout: Number(values.get('quorum.device.sync_timeout') ?? 30_000) / 1000,
  };
}

interface Parsed {
  /** By the key with its sections: "quorum.two_node". */
  readonly values: Values;
  readonly nodes: readonly Values[];
}

/** Bytes that are blank to coroparse.c: 0xA0 is Latin-1's no-break space, and only the second half of UTF-8's. */
const blank = ' \t\u00A0';

const trimmed = (text: string, besides = ''): string =>
  text.replace(new RegExp(`^[${blank}]+`), '').replace(new RegExp(`[${blank}${besides}]+$`), '');

function parseLines(text: string): Parsed {
  const bytes = Buffer.from(text, 'utf8').toString('latin1');
  const values = new Map<string, string>();
  const nodes: Map<string, string>[] = [];
  const open: string[] = [];
  let nodeAt = 0;
  const lines = bytes.split('\n');
  if (lines.at(-1) === '') lines.pop();
  for (const [index, raw] of lines.entries()) {
    const wrong = (why: string): Error => {
      const unseen = /<(NBSP|BOM|INVISIBLE)>/.exec(shown(raw))?.[1];
      const what = { NBSP: 'a no-break space', BOM: 'a byte order mark' }[unseen ?? ''];
      const besides =
        unseen === undefined
          ? ''
          : ` (the line holds ${what ?? 'a character of no width'}, which nobody sees: type the line anew)`;
      return parserError(index + 1, `${why}${besides}`);
    };
    if (raw.length > 510) throw wrong('Line too long');
    const line = raw.replace(/\r$/, '').replace(new RegExp(`[${blank}]+$`), '');
    if (new RegExp(`^[${blank}]*(#|$)`).test(line)) continue;
    const path = open.join('.');
    const brace = line.indexOf('{');
    const colon = line.indexOf(':');
    if (brace !== -1) {
      const name = trimmed(line.slice(0, brace), ':{');
      if (name === '') throw wrong("Missing section name before opening bracket '{'");
      if (trimmed(line.slice(brace + 1)) !== '')
        throw wrong("Extra characters after opening bracket '{'");
      open.push(name);
      const needed = neededIn[open.join('.')];
      if (needed !== undefined) values.delete([...open, needed].join('.'));
      if (open.join('.') === 'nodelist') nodeAt = 0;
    } else if (colon !== -1) {
      const key = trimmed(line.slice(0, colon), ':{');
      const value = trimmed(line.slice(colon + 1));
      const whole = [...open, key].join('.');
      if (whole.length < 3 || !/^[\w./:-]*$/.test(whole))
        throw wrong(
          `Can't store key "${shown(whole)}" into icmap, returned error is CS_ERR_INVALID_PARAM`,
        );
      const problem = wrongValue(whole, value);
      if (problem !== null) throw wrong(problem);
      if (path === 'nodelist.node') {
        nodes[nodeAt] ??= new Map();
        nodes[nodeAt]?.set(key, value);
      } else values.set(whole, value);
    } else if (line.includes('}')) {
      if (trimmed(line) !== '}')
        throw wrong("Extra characters before or after closing bracket '}'");
      if (open.length === 0) throw wrong('Unexpected closing brace');
      if (path === 'nodelist.node') nodeAt += 1;
      const needed = neededIn[path];
      if (needed !== undefined && !values.has(`${path}.${needed}`))
        throw wrong(`No ${needed} key in ${open.at(-1)} directive`);
      open.pop();
    } else throw wrong('Line is not opening or closing section or key value');
  }
  if (open.length > 0) throw parserError(lines.length, 'Missing closing brace');
  return { values, nodes: nodes.filter((node) => node !== undefined) };
}

const parserError = (line: number, why: string): Error =>
  new Error(`parser error: /etc/corosync/corosync.conf:${line}: ${why}`);

/** Sections that mean nothing without a certain key. */
const neededIn: Readonly<Record<string, string>> = {
  'logging.logger_subsys': 'subsys',
  'logging.logging_daemon': 'name',
};

/** Keys whose value must be a number, by what holds it, and the largest that this takes (exec/coroparse.c, main_config_parser_cb). */
const numbers: readonly [keys: RegExp, most: number][] = [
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

/** Keys that take some words only, with Corosync's sentence for all others. */
const words: Readonly<Record<string, readonly [allowed: string, sentence: string]>> = {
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

function wrongValue(key: string, value: string): string | null {
  if (/^uidgid\.(?!(uid|gid)$)/.test(key)) return 'uidgid: Only uid and gid are allowed items';
  if (/^totem\.interface\.member\.(?!memberaddr$)/.test(key))
    return 'Only memberaddr is allowed in member section';
  const most = numbers.find(([keys]) => keys.test(key))?.[1];
  // As strtoll(3) reads it, to the end.
  const isNumber =
    /^\s*[+-]?\d+$/.test(value) && Number(value) >= 0 && Number(value) <= (most ?? 0);
  if (most !== undefined && !isNumber)
    return `Value of key "${key}" is expected to be integer in range (0..${most}), but "${shown(value)}" was given`;
  const [allowed, sentence] = words[key] ?? [];
  if (allowed === undefined || sentence === undefined) return null;
  return allowed.split(' ').includes(value) ? null : sentence;
}
