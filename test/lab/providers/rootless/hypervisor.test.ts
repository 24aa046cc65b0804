import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { createHypervisor } from '../../../../src/lab/providers/rootless/hypervisor.ts';
import { toDomainName } from '../../../../src/lab/providers/rootless/libvirt.ts';
import { makeDir } from '../../../../src/util/paths.ts';
import { createFakeHost, type FakeHost } from './fake-libvirt.ts';

let host: FakeHost;
beforeEach(async () => {
  host = await createFakeHost();
});
afterEach(() => host.remove());

it('waits until libvirt has noticed that the QEMU process of a machine is gone', async () => {
  const domain = toDomainName('node1');
  makeDir(join(host.lab.runDir, 'libvirt', 'qemu', 'run'));
  host.domains.set(domain, 'running');
  host.onPoint = (point) => {
    if (point.startsWith('after')) host.domains.set(domain, 'shut off');
  };
  const states = await createHypervisor(host.lab, host.run).getStates();
  expect(states).toEqual({ node1: 'off', node2: 'absent' });
});
