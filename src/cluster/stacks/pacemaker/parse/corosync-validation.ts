import { isIP } from 'node:net';
import { escapeInvisible } from './escape-invisible.ts';

/**
 * The validation that Corosync 3.1 applies to a parsed corosync.conf, limited to the rules that
 * depend only on the file.
 */

export type ConfValues = ReadonlyMap<string, string>;

interface Conf {
  /** The values by dotted key, such as "quorum.two_node". */
  readonly values: ConfValues;
  readonly nodes: readonly ConfValues[];
}

/** Corosync's own error message, and an explanation if the message is unclear. */
type Rejection = readonly [message: string, explanation?: string];

/**
 * Returns the reason why Corosync would refuse to start with this corosync.conf, or null if
 * Corosync would start. The reason is a sentence without a final full stop, such as
 * "corosync.conf is rejected by Corosync: …".
 */
export function findStartupError(conf: Conf): string | null {
  for (const rule of rules) {
    const [message, explanation] = rule(conf) ?? [];
    if (message !== undefined)
      return `corosync.conf is rejected by Corosync: "${message}"${explanation === undefined ? '' : ` (${explanation})`}`;
  }
  return null;
}

const getNumber = ({ values }: Conf, key: string, fallback = 0): number =>
  Number(values.get(key) ?? 0) || fallback;
const getTransport = ({ values }: Conf): string => values.get('totem.transport') ?? 'knet';
const getNodeId = (node: ConfValues): number => Number(node.get('nodeid') ?? 0);
const getNodeName = (node: ConfValues): string =>
  escapeInvisible(node.get('name') ?? node.get('ring0_addr') ?? 'a node without a name');
const getNodeLinks = (node: ConfValues): string[] =>
  [...node.keys()].filter((key) => /^ring\d+_addr$/.test(key));
const getAllLinks = ({ nodes }: Conf): string[] => [...new Set(nodes.flatMap(getNodeLinks))];

/**
 * The rules in the order in which Corosync applies them: logging, reading the totem section,
 * validating it, and quorum.
 */
const rules: readonly ((conf: Conf) => Rejection | null)[] = [
  checkLogging,
  checkTransport,
  checkCipherHasHash,
  checkLinkNumbers,
  checkNodeIds,
  checkHasInterface,
  checkInterface,
  checkVersion,
  checkTimeouts,
  checkLinkCounts,
  checkAddressFamilies,
  checkUniqueNodeIds,
  checkLinkMode,
  checkKnetOnlyOptions,
  checkProvider,
  checkQuorumDevice,
];

const priorities = 'alert crit debug emerg err error info notice warning';
/** The allowed values of keys in the logging section and its subsystems (exec/logconfig.c). */
const LOGGING_VALUES: Readonly<Record<string, string>> = {
  fileline: 'on off',
  function_name: 'on off',
  timestamp: 'on off hires',
  blackbox: 'on off',
  to_stderr: 'yes no on off',
  to_syslog: 'yes no on off',
  to_file: 'yes no on off',
  to_logfile: 'yes no on off',
  debug: 'on off trace',
  syslog_priority: priorities,
  logfile_priority: priorities,
};

function checkLogging({ values }: Conf): Rejection | null {
  for (const [key, value] of values) {
    const option = /^logging\.(?:logger_subsys\.)?(\w+)$/.exec(key)?.[1] ?? '';
    const allowed = Object.hasOwn(LOGGING_VALUES, option)
      ? LOGGING_VALUES[option]?.split(' ')
      : undefined;
    const isPriority = option.endsWith('_priority');
    if (allowed === undefined || allowed.includes(isPriority ? value.toLowerCase() : value))
      continue;
    const message = isPriority
      ? `unknown ${option.replace('_', ' ')} specified`
      : `unknown value for ${option}`;
    return [
      `parse error in config: ${message}`,
      `${key} is ${escapeInvisible(value)}; the allowed values are ${allowed.join(', ')}`,
    ];
  }
  return null;
}

function checkTransport(conf: Conf): Rejection | null {
  const transport = getTransport(conf);
  if (['udpu', 'udp', 'knet'].includes(transport)) return null;
  return [
    'Invalid transport type. Should be udpu, udp or knet',
    `the file has ${escapeInvisible(transport)}`,
  ];
}

/**
 * Returns the cipher and hash that Corosync would use with this corosync.conf. `secauth: on`
 * selects aes256 and sha256, and the keys `crypto_cipher` and `crypto_hash` override that choice.
 */
function getCrypto({ values }: Conf): { cipher: string; hash: string } {
  const isSecauthOn = values.get('totem.secauth') === 'on';
  return {
    cipher: values.get('totem.crypto_cipher') ?? (isSecauthOn ? 'aes256' : 'none'),
    hash: values.get('totem.crypto_hash') ?? (isSecauthOn ? 'sha256' : 'none'),
  };
}

function checkCipherHasHash(conf: Conf): Rejection | null {
  const { cipher, hash } = getCrypto(conf);
  return cipher !== 'none' && hash === 'none'
    ? ['crypto_cipher requires crypto_hash with value other than none']
    : null;
}

function checkLinkNumbers(conf: Conf): Rejection | null {
  const numbers = getAllLinks(conf).map((link) => Number.parseInt(link.slice('ring'.length), 10));
  const highest = Math.max(getNumber(conf, 'totem.interface.linknumber'), ...numbers);
  return highest < 8
    ? null
    : [`parse error in config: interface ring number ${highest} is bigger than allowed maximum 7`];
}

function checkNodeIds(conf: Conf): Rejection | null {
  if (getTransport(conf) !== 'knet') return null;
  const { nodes } = conf;
  const invalid = nodes.find(
    (node) =>
      getNodeLinks(node).length > 0 && (getNodeId(node) === 0 || getNodeId(node) >= 2 ** 16),
  );
  if (invalid === undefined) return null;
  const address = escapeInvisible(invalid.get(getNodeLinks(invalid)[0] ?? '') ?? '');
  if (getNodeId(invalid) !== 0)
    return [`Knet requires nodeid to be less than 65536 for address '${address}'`];
  return [
    `Knet requires an explicit nodeid to be specified for address '${address}'`,
    `the node ${getNodeName(invalid)} needs a line such as "nodeid: ${nodes.indexOf(invalid) + 1}"`,
  ];
}

function checkHasInterface(conf: Conf): Rejection | null {
  if (getAllLinks(conf).length > 0) return null;
  return ['parse error in config: No interfaces defined', 'no node has a ring0_addr'];
}

function checkInterface(conf: Conf): Rejection | null {
  const { values } = conf;
  const link = getNumber(conf, 'totem.interface.linknumber');
  const getOption = (key: string): string | undefined => values.get(`totem.interface.${key}`);
  if (!['udp', 'sctp'].includes(getOption('knet_transport') ?? 'udp'))
    return ["Unrecognised knet_transport. expected 'udp' or 'sctp'"];
  if (getOption('mcastport') !== undefined && Number(getOption('mcastport')) === 0)
    return [`parse error in config: No multicast port specified for interface ${link}`];
  if (getTransport(conf) !== 'udp' && Number(getOption('ttl') ?? 1) !== 1)
    return [
      `parse error in config: Can only set ttl on multicast transport types for interface ${link}`,
    ];
  return null;
}

function checkVersion(conf: Conf): Rejection | null {
  if (getNumber(conf, 'totem.version') === 2) return null;
  return [
    'This totem parser can only parse version 2 configurations',
    'the totem section needs the line "version: 2"',
  ];
}

/** The shortest timeout that Corosync accepts (MINIMUM_TIMEOUT, with a 100 Hz clock). */
const MIN_TIMEOUT_MS = 30;

function checkTimeouts(conf: Conf): Rejection | null {
  const getTotemValue = (key: string, fallback: number): number =>
    getNumber(conf, `totem.${key}`, fallback);
  const links = conf.nodes.filter((node) => node.has('ring0_addr')).length;
  const token =
    getTotemValue('token', 3000) + Math.max(links - 2, 0) * getTotemValue('token_coefficient', 650);
  const consensus = getTotemValue('consensus', Math.trunc(1.2 * token));
  const join = getTotemValue('join', 50);
  const checkMinimum = (parameter: string, valueMs: number): Rejection | null =>
    valueMs >= MIN_TIMEOUT_MS
      ? null
      : [
          `parse error in config: The ${parameter} parameter (${valueMs} ms) may not be less than (${MIN_TIMEOUT_MS} ms).`,
          'times in the totem section are in milliseconds',
        ];
  const retransmits = getTotemValue('token_retransmits_before_loss_const', 4);
  const warning = Number(conf.values.get('totem.token_warning') ?? 75);
  return (
    checkMinimum('max_network_delay', getTotemValue('max_network_delay', 50)) ??
    checkMinimum('token timeout', token) ??
    (warning > 100
      ? [
          `parse error in config: The token warning parameter (${warning}%) must be between 0 (disabled) and 100.`,
        ]
      : null) ??
    (conf.values.has('totem.token_retransmit')
      ? checkMinimum('token retransmit timeout', getTotemValue('token_retransmit', MIN_TIMEOUT_MS))
      : Math.trunc(token / (retransmits + 0.2)) < MIN_TIMEOUT_MS
        ? [
            'parse error in config: Not appropriate token or token_retransmits_before_loss_const value set',
            `the token timeout is ${token} ms; times are in milliseconds`,
          ]
        : null) ??
    checkMinimum('join timeout', join) ??
    checkMinimum('consensus timeout', consensus) ??
    (consensus < join
      ? [
          `parse error in config: The consensus timeout parameter (${consensus} ms) may not be less than join timeout (${join} ms).`,
        ]
      : null) ??
    checkMinimum('merge timeout', getTotemValue('merge', 200)) ??
    checkMinimum('downcheck timeout', getTotemValue('downcheck', 1000))
  );
}

function checkLinkCounts(conf: Conf): Rejection | null {
  const { length } = getAllLinks(conf);
  if (length < 2) return null;
  if (conf.nodes.some((node) => !node.has('name')))
    return ["for a multi-link configuration, all nodes must have a 'name' attribute"];
  return conf.nodes.some((node) => getNodeLinks(node).length !== length)
    ? ['Not all nodes have the same number of links']
    : null;
}

function checkAddressFamilies(conf: Conf): Rejection | null {
  for (const link of getAllLinks(conf)) {
    const addresses = conf.nodes.flatMap((node) => node.get(link) ?? []).filter(isIP);
    const [first = ''] = addresses;
    const other = addresses.find((address) => isIP(address) !== isIP(first));
    if (other !== undefined)
      return [
        `parse error in config: Nodes for link ${link.replace(/\D/g, '')} have different IP families (compared ${other} with ${first})`,
      ];
  }
  return null;
}

function checkUniqueNodeIds({ nodes }: Conf): Rejection | null {
  const duplicate = nodes.find(
    (node, index) =>
      getNodeId(node) !== 0 &&
      nodes.slice(0, index).some((other) => getNodeId(other) === getNodeId(node)),
  );
  if (duplicate === undefined) return null;
  const names = nodes.filter((node) => getNodeId(node) === getNodeId(duplicate)).map(getNodeName);
  return [
    `Nodeid ${getNodeId(duplicate)} appears twice in corosync.conf`,
    `${names.join(' and ')} share this node ID, but each node needs a unique one`,
  ];
}

function checkLinkMode({ values }: Conf): Rejection | null {
  const mode = values.get('totem.link_mode') ?? 'passive';
  return ['active', 'passive', 'rr'].includes(mode)
    ? null
    : [
        `The Knet link mode "${escapeInvisible(mode)}" specified is invalid.  It must be active, passive or rr`,
      ];
}

function checkKnetOnlyOptions(conf: Conf): Rejection | null {
  if (getTransport(conf) === 'knet') return null;
  const { length } = getAllLinks(conf);
  if (length > 1)
    return [
      `parse error in config: ${length} is too many configured interfaces for non-Knet transport.`,
    ];
  const { cipher, hash } = getCrypto(conf);
  return cipher === 'none' && hash === 'none'
    ? null
    : ['parse error in config: crypto_cipher & crypto_hash are only valid for the Knet transport.'];
}

function checkProvider({ values }: Conf): Rejection | null {
  const provider = values.get('quorum.provider');
  if (provider === undefined || ['corosync_votequorum', 'corosync_ykd'].includes(provider))
    return null;
  return [
    'Invalid quorum provider',
    `the file has ${escapeInvisible(provider)}; use corosync_votequorum`,
  ];
}

/**
 * Returns Corosync's error message if corosync.conf combines a quorum device with an incompatible
 * option such as `two_node`, and null otherwise (votequorum_readconfig in exec/votequorum.c).
 */
function checkQuorumDevice(conf: Conf): Rejection | null {
  if (!conf.values.get('quorum.device.model')) return null;
  if (getNumber(conf, 'quorum.two_node') !== 0)
    return ['two_node and quorum device cannot be configured at the same time!'];
  const conflicting = ['last_man_standing', 'auto_tie_breaker', 'allow_downscale'].find(
    (key) => getNumber(conf, `quorum.${key}`) !== 0,
  );
  return conflicting === undefined
    ? null
    : [`configuration error: quorum.device is not compatible with ${conflicting}`];
}

/**
 * Describes a mistake in corosync.conf that lets Corosync start but breaks quorum. Returns null if
 * there is no such mistake. The description is a sentence without a final full stop, such as
 * "corosync.conf sets no quorum provider, …". Sources: exec/vsf_quorum.c, exec/votequorum.c
 * and Pacemaker's lib/cluster/corosync.c.
 */
export function findQuorumDefect(conf: Conf): string | null {
  const { values } = conf;
  const provider = values.get('quorum.provider');
  if (provider === undefined)
    return 'corosync.conf sets no quorum provider, so Corosync counts no votes and Pacemaker does not start ("Corosync quorum is not configured"). Add the line "provider: corosync_votequorum" to the quorum section';
  if (provider !== 'corosync_votequorum')
    return `corosync.conf sets the quorum provider "${escapeInvisible(provider)}", which does not support the two_node option. Use "corosync_votequorum" instead`;
  const hasConflict =
    getNumber(conf, 'quorum.two_node') !== 0 && getNumber(conf, 'quorum.auto_tie_breaker') !== 0;
  return hasConflict
    ? 'corosync.conf sets both two_node and auto_tie_breaker, so Corosync disables two_node: keep only one of them'
    : null;
}
