import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { parse, stringify } from 'yaml';
import { createStubLab, getLabFiles, newRecord, writeLab } from '../../src/lab/lab.ts';
import { cableFolder } from '../../src/lab/providers/lan/switch-process.ts';
import { monitorWord } from '../../src/lab/providers/qemu/monitor.ts';
import { writeVagrantConfig } from '../../src/lab/vagrant-config.ts';
import { vagrantDir } from '../../src/util/paths.ts';

type Provider = 'virtualbox' | 'libvirt' | 'vmware_desktop' | 'qemu';

const box = 'halab/debian13-abababababab';
const given = { prefix: 'halab-one', network: '192.168.57', memory: 640, cpus: 2, box };

/** RubyGems finds it without loading it, which would take ten times as long. */
const hasVagrant = spawnSync('ruby', ['-e', 'gem "vagrant"']).status === 0;

describe.skipIf(!hasVagrant)('what Vagrant makes of the Vagrantfile (needs its Ruby)', () => {
  let folder = '';
  /** What halab writes for a rootless lab. */
  let ofHalab: { rootless: { pool: string; boot: string; power: { node2: { uuid: string } } } };
  let made: Record<
    Exclude<Provider, 'qemu'> | 'amd64' | 'arm64' | 'rootless' | 'system' | 'byHand',
    Record<string, unknown>
  >;

  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'halab-vagrantfile-'));
    vi.stubEnv('HALAB_HOME', join(folder, 'home'));
    const ports = { node1: 2201, node2: 2202, storage: 2203 };
    const lab = writeLab(newRecord('one', { ports, box }));
    writeVagrantConfig(lab);
    ofHalab = parse(readFileSync(getLabFiles.vagrantConfig(lab), 'utf8'));
    writeFileSync(`${getLabFiles.key(lab)}.pub`, 'key');
    const other = writeLab(newRecord('two', { provider: 'libvirt', accelerator: 'qemu', box }));
    writeVagrantConfig(other);
    writeFileSync(`${getLabFiles.key(other)}.pub`, 'key');
    const byQemu = (['amd64', 'arm64'] as const).map((arch) => {
      const accelerator = arch === 'arm64' ? 'hvf' : 'qemu';
      const choices = { arch, accelerator, ports, box, memory: 640, cpus: 2 } as const;
      const own = writeLab(newRecord(arch, { provider: 'qemu', ...choices }));
      writeVagrantConfig(own);
      writeFileSync(`${getLabFiles.key(own)}.pub`, 'key');
      return ['qemu', parse(readFileSync(getLabFiles.vagrantConfig(own), 'utf8'))] as const;
    });
    const [
      virtualbox = {},
      libvirt = {},
      vmware_desktop = {},
      rootless = {},
      system = {},
      byHand = {},
      amd64 = {},
      arm64 = {},
    ] = evaluated([
      ['virtualbox', given],
      ['libvirt', given],
      ['vmware_desktop', given],
      ['libvirt', ofHalab],
      ['libvirt', parse(readFileSync(getLabFiles.vagrantConfig(other), 'utf8'))],
      ['virtualbox', {}],
      ...byQemu,
    ]);
    made = { virtualbox, libvirt, vmware_desktop, rootless, system, byHand, amd64, arm64 };
  });
  afterAll(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });

  /** What Vagrant would make of node2 with each of these configurations, by the Vagrantfile alone. */
  function evaluated(asked: readonly (readonly [Provider, object])[]): Record<string, unknown>[] {
    const words = asked.flatMap(([provider, config], at) => {
      const file = join(folder, `config${at}.yaml`);
      writeFileSync(file, stringify(config));
      return [provider, file];
    });
    const script = join(import.meta.dirname, 'evaluate.rb');
    const { status, stdout, stderr } = spawnSync('ruby', [script, vagrantDir, 'node2', ...words], {
      encoding: 'utf8',
      env: {
        PATH: process.env.PATH,
        HOME: folder,
        VAGRANT_HOME: join(folder, 'vagrant-home'),
        VAGRANT_DOTFILE_PATH: join(folder, 'dot'),
      },
    });
    if (status !== 0) throw new Error(stderr);
    return stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
  }

  it.each(['virtualbox', 'libvirt', 'vmware_desktop'] as const)('for %s', (provider) => {
    expect(made[provider]).toMatchObject({
      box,
      name: 'halab-one_node2',
      memory: 640,
      cpus: 2,
      // The first card is Vagrant's own.
      networks: [['private_network', { ip: '192.168.57.12', auto_config: false }]],
      // What a machine needs is in the box: nothing is installed from the internet.
      provisioners: ['machine'],
    });
  });

  it('for the rootless lab, in words that the plugin for libvirt knows', () => {
    const { rootless, networks } = made.rootless;
    expect(networks).toEqual([]);
    expect(rootless).toMatchObject({
      unknown: [],
      reached_by: 'HalabLoopback',
      asked: {
        uri: 'qemu:///session',
        system_uri: 'qemu:///session',
        qemu_use_session: true,
        mgmt_attach: false,
        qemu_use_agent: true,
        storage_pool_path: ofHalab.rootless.pool,
        kernel: join(ofHalab.rootless.boot, 'vmlinuz'),
        uuid: ofHalab.rootless.power.node2.uuid,
        driver: 'qemu',
        cpu_model: 'qemu64',
        watchdog_dev: { model: 'i6300esb', action: 'reset' },
        disks: [{ device: 'vdb', type: 'qcow2', size: '256M' }],
        channels: [{ target_name: 'org.qemu.guest_agent.0', target_type: 'virtio' }],
        serials: [{ type: 'file' }, { type: 'unix' }],
      },
    });
    const words = (rootless as { asked: { qemu_args: { value: string }[] } }).asked.qemu_args;
    expect(words.map(({ value }) => value).join(' ')).toMatch(
      /^-netdev user,\S+hostfwd=tcp:127\.0\.0\.1:2202-:22 -device \S+ -netdev stream,\S+\/node2 -device \S+$/,
    );
  });

  it.each([
    ['amd64', { arch: 'x86_64', machine: 'pc,accel=tcg', cpu: 'qemu64' }],
    ['arm64', { arch: 'aarch64', machine: 'virt,accel=hvf', cpu: 'host' }],
  ] as const)('for QEMU by itself and %s, in words that its plugin knows', (arch, hardware) => {
    expect(made[arch]).toMatchObject({
      box,
      name: `halab-${arch}_node2`,
      memory: '640M',
      cpus: '2',
      networks: [],
      provisioners: ['machine'],
      // No card of the plugin's, which is open to all, and no firmware of its, which cannot be saved.
      qemu: { ...hardware, unknown: [], ssh_port: 2202, net_device: null, firmware_format: null },
    });
    const words = (made[arch].qemu as { extra_qemu_args: string[] }).extra_qemu_args;
    const after = (option: string): string[] => words.filter((_, at) => words[at - 1] === option);
    const lab = createStubLab(arch);
    expect(after('-netdev')).toEqual([
      'user,id=m0,restrict=on,hostfwd=tcp:127.0.0.1:2202-:22',
      `stream,id=c0,server=on,addr.type=unix,addr.path=${join(cableFolder(lab), 'node2')}`,
    ]);
    expect(after('-device').join(' ')).toMatch(/i6300esb .*netdev=m0,.*netdev=c0,/);
    expect(after('-qmp')).toEqual([monitorWord(lab, 'node2')]);
    expect(after('-bios')).toHaveLength(arch === 'arm64' ? 1 : 0);
  });

  it("for the system's libvirt: without KVM where there is none, with a second disk, and halt cuts the power", () => {
    expect(made.system).toMatchObject({
      halt_waits: 0,
      rootless: {
        asked: { driver: 'qemu', disks: [{ device: 'vdb', size: '256M' }] },
      },
    });
  });

  it('by hand: KVM, and halt waits for a shutdown', () => {
    expect(made.libvirt).toMatchObject({ halt_waits: 60, rootless: { asked: { driver: 'kvm' } } });
  });

  it('by hand: the box that halab made for whichever provider', () => {
    expect(made.byHand).toMatchObject({ box: 'halab/debian13' });
  });
});
