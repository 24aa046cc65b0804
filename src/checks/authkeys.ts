import * as z from 'zod';
import { formatList } from '../util/format-list.ts';
import { defineCheck } from './check.ts';
import { nodesOrAllSchema } from './machine-selector.ts';
import { checkEachMachine, resolveNodeNames } from './machines.ts';
import { defineMessages, type Strings } from './messages.ts';
import { misconfigured, passed } from './verdict.ts';

const message = defineMessages({
  'authkeys.expected': ({ nodes }: { nodes: string[] }) =>
    `${formatList(nodes)} have the same key in authkeys, and only root can read it`,
  'authkeys.ok': ({ nodes }: { nodes: string[] }) => `authkeys is correct on ${formatList(nodes)}.`,
  'authkeys.missing': ({ node }: Strings<'node'>) => `${node} has no /etc/ha.d/authkeys.`,
  'authkeys.wrong-mode': ({ node, mode }: Strings<'node' | 'mode'>) =>
    `authkeys on ${node} has mode ${mode}, but only root should be able to read or write it, as with mode 600. Heartbeat refuses to start if other users can read the key.`,
  'authkeys.no-active-key': ({ node }: Strings<'node'>) =>
    `The authkeys file on ${node} has no "auth" line that refers to one of the keys in the file. Heartbeat therefore refuses to start.`,
  'authkeys.crc': ({ node }: Strings<'node'>) =>
    `authkeys on ${node} uses the method "crc", which is a checksum without a secret key. Anyone who can send a packet could impersonate a node. Use "sha1" instead.`,
  'authkeys.keys-differ': ({ nodes }: { nodes: string[] }) =>
    `${formatList(nodes)} select different keys in authkeys. The number, method and secret must all match. A node that lacks its peer's key rejects the peer's packets, declares the peer dead and takes over the resources.`,
});

/** Checks that Heartbeat's authkeys has the same secret key on each node and is private to root. */
export const authkeysCheck = defineCheck(z.strictObject({ nodes: nodesOrAllSchema }), {
  describe: ({ nodes }, machines) =>
    message('authkeys.expected', { nodes: resolveNodeNames(nodes, machines) }),
  evaluate(spec, context) {
    const nodes = resolveNodeNames(spec.nodes, context.machines);
    const checksums = new Set<string>();
    const problem = checkEachMachine(context, nodes, ({ name: node, heartbeat }) => {
      const authkeys = heartbeat?.authkeys ?? null;
      if (authkeys === null) return misconfigured(message('authkeys.missing', { node }));
      const { mode, method } = authkeys;
      if ((Number.parseInt(mode, 8) & 0o066) !== 0)
        return misconfigured(message('authkeys.wrong-mode', { node, mode }));
      if (method === null) return misconfigured(message('authkeys.no-active-key', { node }));
      if (method === 'crc') return misconfigured(message('authkeys.crc', { node }));
      checksums.add(authkeys.sha256);
      return null;
    });
    if (problem !== null) return problem;
    if (checksums.size > 1) return misconfigured(message('authkeys.keys-differ', { nodes }));
    return passed(message('authkeys.ok', { nodes }));
  },
});
