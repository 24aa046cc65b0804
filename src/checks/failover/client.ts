import { isIPv4 } from 'node:net';
import type { CibResource } from '../../cluster/pacemaker-state.ts';
import type { ReachableMachine } from '../../cluster/state.ts';
import { formatList } from '../../util/format-list.ts';
import { findAgent, getAgentUnits } from '../agents/index.ts';
import { getActiveNodes, isCloned } from '../cluster-view.ts';
import { defineMessages, type Strings } from '../messages.ts';
import { loadScriptCommand } from '../script-command.ts';
import { failed, misconfigured } from '../verdict.ts';
import {
  type Cluster,
  type Condition,
  type PacemakerCluster,
  splitLines,
  summarizeResult,
} from './condition.ts';
import { listActiveResources } from './resources.ts';

/** The protocols that connect-as-client.sh supports. */
type Protocol = 'ping' | 'HTTP' | 'IPP' | 'NFS';

/** The services that a client can test, by systemd unit. */
const services: Readonly<Record<string, { protocol: Protocol; port: number }>> = {
  'apache2.service': { protocol: 'HTTP', port: 80 },
  'cups.service': { protocol: 'IPP', port: 631 },
  'nfs-server.service': { protocol: 'NFS', port: 2049 },
};

const findService = ({ agent, parameters }: CibResource) =>
  services[getAgentUnits(agent, parameters)[0] ?? ''];

const message = defineMessages({
  'failover.port-blocked': ({
    node,
    port,
    client,
  }: Strings<'node' | 'client'> & { port: number }) =>
    `${node} drops connections from ${client} to port ${port}, so clients could not use the service after a failover. Check the firewall on ${node}.`,
  'failover.no-route': ({
    node,
    address,
    client,
    error,
  }: Strings<'node' | 'address' | 'client' | 'error'>) =>
    `After a failover, ${node} could not send replies from ${address} to ${client}: ${error}. Check "ip rule" and "ip route" on ${node}.`,
  'failover.port-in-use': ({ node, port }: Strings<'node'> & { port: number }) =>
    `Another process is listening on port ${port} on ${node}, so the service could not start there.`,
  'failover.client-not-served': ({
    client,
    protocol,
    addresses,
    error,
  }: Strings<'client' | 'error'> & { protocol: Protocol; addresses: readonly string[] }) =>
    `A new client on ${client} cannot use ${formatList(addresses)} with ${protocol}: ${error}.`,
});

/**
 * A client must be able to use each web, print or NFS server through a virtual IP address on the
 * server's node. If that node runs no such server, its addresses must respond to ping instead.
 */
export function listClientConditions(cluster: PacemakerCluster): Condition[] {
  return cluster.nodes.flatMap((server) => {
    const resources = listActiveResources(cluster.view).filter(({ id }) =>
      getActiveNodes(cluster.view.status, id).includes(server.name),
    );
    const addresses = resources
      .filter(({ agent }) => findAgent(agent)?.assignsAddress)
      .flatMap(({ parameters }) => parameters.ip ?? []);
    if (addresses.length === 0) return [];
    const standbys = cluster.nodes.filter((node) => node !== server);
    const serviceConditions = resources.flatMap((resource) => {
      const service = findService(resource);
      if (service === undefined) return [];
      return [
        createClientCondition(cluster, server, service.protocol, addresses),
        // A clone uses its port on every node.
        ...(isCloned(cluster.view.cib, resource.id) ? [] : standbys).map((standby) =>
          createPortCondition(cluster, server, standby, service.port),
        ),
      ];
    });
    return [
      ...(serviceConditions.length > 0
        ? serviceConditions
        : addresses.map((address) => createClientCondition(cluster, server, 'ping', [address]))),
      ...standbys.flatMap(({ name }) => listRouteConditions(cluster, name, addresses)),
    ];
  });
}

/** The standby node must have a route for replies from each virtual IPv4 address to the client. */
function listRouteConditions(
  { client, addresses: fixedAddresses }: Cluster,
  node: string,
  addresses: readonly string[],
): Condition[] {
  if (client === undefined) return [];
  return addresses.filter(isIPv4).map((address) => {
    const variables = { source_address: address, client_address: fixedAddresses[client] ?? '' };
    return {
      queries: [{ machine: node, run: loadScriptCommand('find-route-from.sh', variables) }],
      evaluate: (result) =>
        result.exitCode === 0
          ? null
          : failed(
              message('failover.no-route', {
                node,
                address,
                client,
                error: summarizeResult(result),
              }),
            ),
    };
  });
}

/**
 * The standby node must refuse connections to the service's port. If it accepts them, the port is
 * in use; if it does not reply, a firewall is in the way. The test only applies if the active node
 * accepts connections at its fixed address, and not just at the virtual IP address.
 */
function createPortCondition(
  cluster: Cluster,
  server: ReachableMachine,
  { name: node }: ReachableMachine,
  port: number,
): Condition {
  const client = cluster.client ?? server.name;
  const addresses = [server.name, node].map((name) => cluster.addresses[name]).join(' ');
  return {
    queries: [
      {
        machine: client,
        run: loadScriptCommand('probe-port.sh', { addresses, port: String(port) }),
      },
    ],
    evaluate({ output }) {
      const [onServer, onStandby] = splitLines(output);
      if (onServer !== 'open' || onStandby === 'closed') return null;
      return onStandby === 'open'
        ? misconfigured(message('failover.port-in-use', { node, port }))
        : failed(message('failover.port-blocked', { node, port, client }));
    },
  };
}

/** A VM outside the cluster, or else another node, must be able to use a service on `server`. */
export function createClientCondition(
  cluster: Cluster,
  server: ReachableMachine,
  protocol: Protocol,
  addresses: readonly string[],
): Condition {
  const client = cluster.client ?? (cluster.nodes.find((node) => node !== server) ?? server).name;
  const run = loadScriptCommand('connect-as-client.sh', {
    protocol: protocol.toLowerCase(),
    addresses: addresses.join(' '),
  });
  return {
    queries: [{ machine: client, run }],
    evaluate: (result) =>
      result.exitCode === 0
        ? null
        : failed(
            message('failover.client-not-served', {
              client,
              protocol,
              addresses,
              error: summarizeResult(result),
            }),
          ),
  };
}
