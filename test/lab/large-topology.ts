import type { Topology } from '../../src/lab/state/topology.ts';

/** A topology that uses every feature: several networks, a second interface, disks and memory. */
export const largeTopology: Topology = {
  networks: ['front', 'back'],
  machines: [
    { name: 'node1', role: 'node' },
    {
      name: 'node2',
      role: 'node',
      memory: 1024,
      disks: [64, 128],
      networks: ['front', 'back', 'back'],
    },
    { name: 'user', role: 'client', disks: [], networks: ['front'] },
    { name: 'db', role: 'server', networks: ['back'], optional: true },
  ],
};
