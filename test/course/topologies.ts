import type { Topology } from '../../src/lab/state/topology.ts';

/** Three nodes, each with two interfaces on its second network, and a storage machine. */
export const threeNodes: Topology = {
  networks: ['cluster', 'backup'],
  machines: [
    ...['node1', 'node2', 'node3'].map((name) => ({
      name,
      role: 'node' as const,
      networks: ['cluster', 'backup', 'backup'],
    })),
    { name: 'storage', role: 'storage' },
  ],
};

/** Two load balancers and a real server. */
export const balancers: Topology = {
  networks: ['front', 'back'],
  machines: [
    { name: 'lb1', role: 'node' },
    { name: 'lb2', role: 'node' },
    { name: 'web', role: 'server' },
  ],
};

/** Two gateways, and two machines that are not on the network of the virtual IP address. */
export const gateways: Topology = {
  networks: ['lan', 'wan'],
  machines: [
    { name: 'db', role: 'server', networks: ['wan'] },
    { name: 'gw1', role: 'node' },
    { name: 'gw2', role: 'node' },
    { name: 'pc', role: 'server', networks: ['lan'] },
    { name: 'storage', role: 'storage', networks: ['wan'] },
  ],
};
