import { isIP } from 'node:net';
import { shown } from './unseen.ts';

/** What Corosync 3.1 makes of a corosync.conf that it could parse, as far as the file alone decides. */

export type Values = ReadonlyMap<string, string>;

interface Conf {
  /** By the key with its sections: "quorum.two_node". */
  readonly values: Values;
  readonly nodes: readonly Values[];
}

/** Corosync's own sentence, and what it means where that needs telling. */
type Refusal = readonly [sentence: string, meaning?: string];

/** Why Corosync does not start with the file, to go on after its name; null when nothing is in the way. */
export function refusal(conf: Conf): string | null {
  for (const rule of rules) {
    const [sentence, meaning] = rule(conf) ?? [];
    if (sentence !== undefined)
      return `is refused by Corosync: "${sentence}"${meaning === undefined ? '' : ` (${meaning})`}`;
  }
  return null;
}

const number = ({ values }: Conf, key: string, usual = 0): number =>
  Number(values.get(key) ?? 0) || usual;
const transportOf = ({ values }: Conf): string => values.get('totem.transport') ?? 'knet';
const nodeId = (node: Values): number => Number(node.get('nodeid') ?? 0);
const nameOf = (node: Values): string =>
  shown(node.get('name') ?? node.get('ring0_addr') ?? 'a node without a name');
const linksOf = (node: Values): string[] =>
  [...node.keys()].filter((key) => /^ring\d+_addr$/.test(key));
const linksIn = ({ nodes }: Conf): string[] => [...new Set(nodes.flatMap(linksOf))];

/** In the order in which Corosync looks: its log, then what is read of the ring, then what is validated, then the votes. */
const rules: readonly ((conf: Conf) => Refusal | null)[] = [
  badLogging,
  badTransport,
  cipherWithoutHash,
  badLinkNumber,
  badNodeId,
  noInterface,
  badInterface,
  badVersion,
  badTimes,
  unevenLinks,
  mixedFamilies,
  sameNodeId,
  badLinkMode,
  onlyForKnet,
  badProvider,
  badQuorumDevice,
];

const priorities = 'alert crit debug emerg err error info notice warning';
/** Keys of the section logging and its subsystems that take some words only (exec/logconfig.c). */
const logWords: Readonly<Record<string, string>> = {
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

function badLogging({ values }: Conf): Refusal | null {
  for (const [key, value] of values) {
    const word = /^logging\.(?:logger_subsys\.)?(\w+)$/.exec(key)?.[1] ?? '';
    const allowed = Object.hasOwn(logWords, word) ? logWords[word]?.split(' ') : undefined;
    const isPriority = word.endsWith('_priority');
    if (allowed === undefined || allowed.includes(isPriority ? value.toLowerCase() : value))
      continue;
    const sentence = isPriority
      ? `unknown ${word.replace('_', ' ')} specified`
      : `unknown value for ${word}`;
    return [
      `parse error in config: ${sentence}`,
      `${key} is ${shown(value)}; it may be ${allowed.join(', ')}`,
    ];
  }
  return null;
}

function badTransport(conf: Conf): Refusal | null {
  const transport = transportOf(conf);
  if (['udpu', 'udp', 'knet'].includes(transport)) return null;
  return ['Invalid transport type. Should be udpu, udp or knet', `it is ${shown(transport)} there`];
}

/** What is in force: secauth stands for both, and each has a key of its own, which wins. */
function cryptoOf({ values }: Conf): { cipher: string; hash: string } {
  const both = values.get('totem.secauth') === 'on';
  return {
    cipher: values.get('totem.crypto_cipher') ?? (both ? 'aes256' : 'none'),
    hash: values.get('totem.crypto_hash') ?? (both ? 'sha256' : 'none'),
  };
}

function cipherWithoutHash(conf: Conf): Refusal | null {
  const { cipher, hash } = cryptoOf(conf);
  return cipher !== 'none' && hash === 'none'
    ? ['crypto_cipher requires crypto_hash with value other than none']
    : null;
}

function badLinkNumber(conf: Conf): Refusal | null {
  const numbers = linksIn(conf).map((link) => Number.parseInt(link.slice('ring'.length), 10));
  const high = Math.max(number(conf, 'totem.interface.linknumber'), ...numbers);
  return high < 8
    ? null
    : [`parse error in config: interface ring number ${high} is bigger than allowed maximum 7`];
}

function badNodeId(conf: Conf): Refusal | null {
  if (transportOf(conf) !== 'knet') return null;
  const { nodes } = conf;
  const wrong = nodes.find(
    (node) => linksOf(node).length > 0 && (nodeId(node) === 0 || nodeId(node) >= 2 ** 16),
  );
  if (wrong === undefined) return null;
  const address = shown(wrong.get(linksOf(wrong)[0] ?? '') ?? '');
  if (nodeId(wrong) !== 0)
    return [`Knet requires nodeid to be less than 65536 for address '${address}'`];
  return [
    `Knet requires an explicit nodeid to be specified for address '${address}'`,
    `the node ${nameOf(wrong)} needs a line such as nodeid: ${nodes.indexOf(wrong) + 1}`,
  ];
}

function noInterface(conf: Conf): Refusal | null {
  if (linksIn(conf).length > 0) return null;
  return ['parse error in config: No interfaces defined', 'no node has a ring0_addr'];
}

function badInterface(conf: Conf): Refusal | null {
  const { values } = conf;
  const link = number(conf, 'totem.interface.linknumber');
  const given = (key: string): string | undefined => values.get(`totem.interface.${key}`);
  if (!['udp', 'sctp'].includes(given('knet_transport') ?? 'udp'))
    return ["Unrecognised knet_transport. expected 'udp' or 'sctp'"];
  if (given('mcastport') !== undefined && Number(given('mcastport')) === 0)
    return [`parse error in config: No multicast port specified for interface ${link}`];
  if (transportOf(conf) !== 'udp' && Number(given('ttl') ?? 1) !== 1)
    return [
      `parse error in config: Can only set ttl on multicast transport types for interface ${link}`,
    ];
  return null;
}

function badVersion(conf: Conf): Refusal | null {
  if (number(conf, 'totem.version') === 2) return null;
  return [
    'This totem parser can only parse version 2 configurations',
    'the totem section needs the line version: 2',
  ];
}

/** Milliseconds below which Corosync takes no time (MINIMUM_TIMEOUT, for a clock of 100 Hz). */
const leastTime = 30;

function badTimes(conf: Conf): Refusal | null {
  const own = (key: string, usual: number): number => number(conf, `totem.${key}`, usual);
  const links = conf.nodes.filter((node) => node.has('ring0_addr')).length;
  const token = own('token', 3000) + Math.max(links - 2, 0) * own('token_coefficient', 650);
  const consensus = own('consensus', Math.trunc(1.2 * token));
  const join = own('join', 50);
  const tooShort = (what: string, time: number): Refusal | null =>
    time >= leastTime
      ? null
      : [
          `parse error in config: The ${what} parameter (${time} ms) may not be less than (${leastTime} ms).`,
          'times in the totem section are milliseconds',
        ];
  const retransmits = own('token_retransmits_before_loss_const', 4);
  const warning = Number(conf.values.get('totem.token_warning') ?? 75);
  return (
    tooShort('max_network_delay', own('max_network_delay', 50)) ??
    tooShort('token timeout', token) ??
    (warning > 100
      ? [
          `parse error in config: The token warning parameter (${warning}%) must be between 0 (disabled) and 100.`,
        ]
      : null) ??
    (conf.values.has('totem.token_retransmit')
      ? tooShort('token retransmit timeout', own('token_retransmit', leastTime))
      : Math.trunc(token / (retransmits + 0.2)) < leastTime
        ? [
            'parse error in config: Not appropriate token or token_retransmits_before_loss_const value set',
            `the token is lost after ${token} ms; times are milliseconds`,
          ]
        : null) ??
    tooShort('join timeout', join) ??
    tooShort('consensus timeout', consensus) ??
    (consensus < join
      ? [
          `parse error in config: The consensus timeout parameter (${consensus} ms) may not be less than join timeout (${join} ms).`,
        ]
      : null) ??
    tooShort('merge timeout', own('merge', 200)) ??
    tooShort('downcheck timeout', own('downcheck', 1000))
  );
}

function unevenLinks(conf: Conf): Refusal | null {
  const { length } = linksIn(conf);
  if (length < 2) return null;
  if (conf.nodes.some((node) => !node.has('name')))
    return ["for a multi-link configuration, all nodes must have a 'name' attribute"];
  return conf.nodes.some((node) => linksOf(node).length !== length)
    ? ['Not all nodes have the same number of links']
    : null;
}

function mixedFamilies(conf: Conf): Refusal | null {
  for (const link of linksIn(conf)) {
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

function sameNodeId({ nodes }: Conf): Refusal | null {
  const twin = nodes.find(
    (node, at) =>
      nodeId(node) !== 0 && nodes.slice(0, at).some((other) => nodeId(other) === nodeId(node)),
  );
  if (twin === undefined) return null;
  const both = nodes.filter((node) => nodeId(node) === nodeId(twin)).map(nameOf);
  return [
    `Nodeid ${nodeId(twin)} appears twice in corosync.conf`,
    `${both.join(' and ')} have it: each node needs a number of its own`,
  ];
}

function badLinkMode({ values }: Conf): Refusal | null {
  const mode = values.get('totem.link_mode') ?? 'passive';
  return ['active', 'passive', 'rr'].includes(mode)
    ? null
    : [
        `The Knet link mode "${shown(mode)}" specified is invalid.  It must be active, passive or rr`,
      ];
}

function onlyForKnet(conf: Conf): Refusal | null {
  if (transportOf(conf) === 'knet') return null;
  const { length } = linksIn(conf);
  if (length > 1)
    return [
      `parse error in config: ${length} is too many configured interfaces for non-Knet transport.`,
    ];
  const { cipher, hash } = cryptoOf(conf);
  return cipher === 'none' && hash === 'none'
    ? null
    : ['parse error in config: crypto_cipher & crypto_hash are only valid for the Knet transport.'];
}

function badProvider({ values }: Conf): Refusal | null {
  const provider = values.get('quorum.provider');
  if (provider === undefined || ['corosync_votequorum', 'corosync_ykd'].includes(provider))
    return null;
  return [
    'Invalid quorum provider',
    `it is ${shown(provider)} there; corosync_votequorum is the one that counts votes`,
  ];
}

/** exec/votequorum.c, votequorum_readconfig */
function badQuorumDevice(conf: Conf): Refusal | null {
  if (!conf.values.get('quorum.device.model')) return null;
  if (number(conf, 'quorum.two_node') !== 0)
    return ['two_node and quorum device cannot be configured at the same time!'];
  const rival = ['last_man_standing', 'auto_tie_breaker', 'allow_downscale'].find(
    (key) => number(conf, `quorum.${key}`) !== 0,
  );
  return rival === undefined
    ? null
    : [`configuration error: quorum.device is not compatible with ${rival}`];
}

/**
 * Why Corosync starts with the file and yet counts no votes as it should, to go on after the file's name (exec/vsf_quorum.c,
 * exec/votequorum.c, Pacemaker's lib/cluster/corosync.c); null when it does.
 */
export function withoutVotes(conf: Conf): string | null {
  const { values } = conf;
  const provider = values.get('quorum.provider');
  if (provider === undefined)
    return 'names no quorum provider: Corosync counts no votes then, and Pacemaker does not start ("Corosync quorum is not configured"). The quorum section needs the line provider: corosync_votequorum';
  if (provider !== 'corosync_votequorum')
    return `names the quorum provider ${shown(provider)}, which knows nothing of two_node: corosync_votequorum is the one that counts votes`;
  const ties =
    number(conf, 'quorum.two_node') !== 0 && number(conf, 'quorum.auto_tie_breaker') !== 0;
  return ties
    ? 'sets two_node and auto_tie_breaker, and Corosync disables two_node then: keep one of them'
    : null;
}
