import { escapeInvisible } from './escape-invisible.ts';

// Corosync validates its own configuration with `corosync -t`. That test ends before Corosync reads
// the quorum section (main in exec/main.c), so halab has its own rules for that section only.

/** The values of corosync.conf by dotted key, such as "quorum.two_node". */
export type ConfValues = ReadonlyMap<string, string>;

/** The exit codes with which Corosync rejects its configuration (e_corosync_done in exec/util.h). */
export const REJECTION_EXIT_CODES: readonly number[] = [7, 8];

/** Explanations for those of Corosync's error messages that do not say what to change. */
const explanations: readonly (readonly [message: RegExp, explanation: string])[] = [
  [/<(NBSP|BOM|INVISIBLE)>/, 'the line contains an invisible character: retype the line'],
  [/version 2 configurations/, 'the totem section needs the line "version: 2"'],
  [/may not be less than|Not appropriate token/, 'times in the totem section are in milliseconds'],
  [/No interfaces defined/, 'no node has a ring0_addr'],
  [/appears twice|explicit nodeid/, 'each node needs its own nodeid line, with a number from 1'],
  [/failed to parse node address/, 'use an IP address, or a name from /etc/hosts'],
  [/unknown value for|priority specified/, 'corosync.conf(5) lists the allowed values'],
];

const formatRejection = (message: string, explanation?: string): string =>
  `corosync.conf is rejected by Corosync: "${message}"${explanation === undefined ? '' : ` (${explanation})`}`;

/**
 * Returns the reason why `corosync -t` has rejected corosync.conf, as a sentence without a final
 * full stop, such as "corosync.conf is rejected by Corosync: …".
 * @param output The command's standard error. Errors that occur before logging is set up have no
 * prefix. Later ones follow a prefix such as "Jan 04 08:18:12 error   [MAIN  ] ".
 */
export function describeRejection(output: string): string {
  const [, logged, early] =
    /\berror +\[\w+ *\] (.*)|^(parser? error\b.*)/m.exec(
      escapeInvisible(Buffer.from(output).toString('latin1')),
    ) ?? [];
  const message = (logged ?? early)?.replace(/\.$/, '');
  // With "to_stderr: no", Corosync prints nothing.
  if (message === undefined)
    return 'corosync.conf is rejected by Corosync. To see why, run "corosync -t" and read the log of Corosync';
  return formatRejection(message, explanations.find(([known]) => known.test(message))?.[1]);
}

/**
 * Describes a mistake in the quorum section that `corosync -t` accepts, although it keeps Corosync
 * from starting or breaks quorum. Returns null if there is no such mistake. The description is a
 * sentence without a final full stop, such as "corosync.conf sets no quorum provider, …". Sources:
 * exec/vsf_quorum.c, exec/votequorum.c and Pacemaker's lib/cluster/corosync.c.
 */
export function findQuorumDefect(values: ConfValues): string | null {
  const provider = values.get('quorum.provider');
  if (provider === undefined)
    return 'corosync.conf sets no quorum provider, so Corosync counts no votes and Pacemaker does not start ("Corosync quorum is not configured"). Add the line "provider: corosync_votequorum" to the quorum section';
  if (provider === 'corosync_ykd')
    return 'corosync.conf sets the quorum provider "corosync_ykd", which does not support the two_node option. Use "corosync_votequorum" instead';
  if (provider !== 'corosync_votequorum')
    return formatRejection(
      'Invalid quorum provider',
      `the file has ${escapeInvisible(provider)}; use corosync_votequorum`,
    );
  return findOptionConflict(values);
}

/** Describes two quorum options that exclude each other (votequorum_readconfig), or returns null. */
function findOptionConflict(values: ConfValues): string | null {
  const isOn = (option: string): boolean => Number(values.get(`quorum.${option}`) ?? 0) > 0;
  if (values.get('quorum.device.model')) {
    if (isOn('two_node'))
      return formatRejection('two_node and quorum device cannot be configured at the same time!');
    const option = ['last_man_standing', 'auto_tie_breaker', 'allow_downscale'].find(isOn);
    if (option !== undefined)
      return formatRejection(`configuration error: quorum.device is not compatible with ${option}`);
  }
  return isOn('two_node') && isOn('auto_tie_breaker')
    ? 'corosync.conf sets both two_node and auto_tie_breaker, so Corosync disables two_node: keep only one of them'
    : null;
}
