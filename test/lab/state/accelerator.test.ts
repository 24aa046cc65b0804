import { readFileSync } from 'node:fs';
import { XMLParser } from 'fast-xml-parser';
import { describe, expect, test } from 'vitest';
import { accelerators, formatLibvirtCpuXml } from '../../../src/lab/state/accelerator.ts';

/** Reads the domain XML that was recorded after a real `vagrant up`. */
const readRecordedXml = (accelerator: string): string =>
  readFileSync(new URL(`../../fixtures/vagrant/node1-${accelerator}.xml`, import.meta.url), 'utf8');
const parser = new XMLParser({ ignoreAttributes: false, attributeNamePrefix: '' });
const parseDomain = (accelerator: string) => parser.parse(readRecordedXml(accelerator)).domain;
/** The accelerators that libvirt supports. */
const names = ['kvm', 'qemu'] as const;

describe.each(names)("the domain that Vagrant creates with '%s'", (accelerator) => {
  const domain = parseDomain(accelerator);

  test('uses that accelerator and the CPU model that the doctor tests', () => {
    expect(domain.type).toBe(accelerator);
    // libvirt adds `check`. Everything else must match.
    const { check, ...cpu } = domain.cpu;
    expect(check).toMatch(/^(partial|none)$/);
    expect(cpu).toEqual(parser.parse(formatLibvirtCpuXml(accelerators[accelerator].cpuModel)).cpu);
  });

  test('has the machine type and devices that lessons and checkpoints need', () => {
    expect(domain.os.type.machine).toMatch(/^pc-i440fx-/);
    expect(Object.keys(domain.features)).toEqual(['acpi', 'apic', 'pae']);
    expect(domain.devices.disk.map(({ target }: never) => target)).toEqual([
      { dev: 'vda', bus: 'virtio' },
      { dev: 'vdb', bus: 'virtio' },
    ]);
    // Internal snapshots need qcow2 on every disk.
    expect(domain.devices.disk.map(({ driver }: never) => driver)).toEqual([
      { name: 'qemu', type: 'qcow2' },
      { name: 'qemu', type: 'qcow2' },
    ]);
    expect(domain.devices.watchdog).toMatchObject({ model: 'i6300esb', action: 'reset' });
    expect(domain.devices.channel.target.name).toBe('org.qemu.guest_agent.0');
    const [consolePort, fencePort] = domain.devices.serial;
    expect(consolePort.source.path).toBe('/RUN/l/log/console-node1.log');
    // fence_virtd looks for a serial port in bind mode, and the guest kernel must enable a second
    // port.
    expect(fencePort).toMatchObject({
      type: 'unix',
      source: { mode: 'bind', path: '/RUN/fence/node1' },
      target: { port: '1' },
    });
    expect(domain.os.cmdline).toContain(' 8250.nr_uarts=2 ');
    // The NICs are passed directly to QEMU, so libvirt has no network to set up.
    expect(domain.devices).not.toHaveProperty('interface');
    const qemuArgs = domain['qemu:commandline']['qemu:arg'].map(({ value }: never) => value);
    expect(qemuArgs).toContain('user,id=m0,restrict=on,hostfwd=tcp:127.0.0.1:PORT-:22');
    // QEMU listens and the virtual switch connects, so the machine can start without the switch.
    expect(qemuArgs).toContain('stream,id=c0,server=on,addr.type=unix,addr.path=/RUN/sw/node1');
    expect(qemuArgs.filter((arg: string) => arg.startsWith('virtio-net-pci,'))).toHaveLength(2);
  });
});

test('the domains for KVM and emulation differ only in type and CPU', () => {
  const normalise = (accelerator: string): string =>
    readRecordedXml(accelerator)
      .replace(/<domain type='\w+'/, '<domain')
      .replace(/<cpu .*<\/cpu>/s, '');
  expect(normalise('kvm')).toBe(normalise('qemu'));
});

/** libvirt's catalogue of CPU models. */
const catalogue = '/usr/share/libvirt/cpu_map';
const readFeatures = (model: string): string[] => {
  const text = readFileSync(`${catalogue}/x86_${model}.xml`, 'utf8').replace(/<!--.*?-->/gs, '');
  return [...text.matchAll(/<feature name='([^']+)'/g)].map(([, name]) => name ?? '');
};
const hasCatalogue = (() => {
  try {
    return readFeatures('qemu64').length > 0;
  } catch {
    return false;
  }
})();

test.skipIf(!hasCatalogue)(
  'the KVM CPU model equals the emulated one without svm, according to libvirt',
  () => {
    expect(readFeatures(accelerators.kvm.cpuModel)).toEqual(
      readFeatures(accelerators.qemu.cpuModel).filter((feature) => feature !== 'svm'),
    );
  },
);
