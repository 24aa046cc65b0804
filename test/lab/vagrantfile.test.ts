import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { parse, stringify } from 'yaml';
import { labFiles, newRecord, writeLab } from '../../src/lab/lab.ts';
import { writeVagrantConfig } from '../../src/lab/vagrant-config.ts';
import { vagrantFolder } from '../../src/system/paths.ts';

type Provider = 'virtualbox' | 'libvirt' | 'vmware_desktop';

const box = 'halab/debian13-abababababab';
const given = { prefix: 'halab-one', network: '192.168.57', memory: 640, cpus: 2, box };

/** RubyGems finds it without loading it, which would take ten times as long. */
const hasVagrant = spawnSync('ruby', ['-e', 'gem "vagrant"']).status === 0;

describe.skipIf(!hasVagrant)('what Vagrant makes of the Vagrantfile (needs its Ruby)', () => {
  let folder = '';
  /** What halab writes for a rootless lab. */
  let ofHalab: { rootless: { pool: string; boot: string; power: { node2: { uuid: string } } } };
  let made: Record<Provider | 'rootless' | 'system' | 'byHand', Record<string, unknown>>;

  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'halab-vagrantfile-'));
    vi.stubEnv('HALAB_HOME', join(folder, 'home'));
    const ports = { node1: 2201, node2: 2202, storage: 2203 };
    const lab = writeLab(newRecord('one', { ports, box }));
    writeVagrantConfig(lab);
    ofHalab = parse(readFileSync(labFiles.vagrantConfig(lab), 'utf8'));
    writeFileSync(`${labFiles.key(lab)}.pub`, 'key');
    const other = writeLab(newRecord('two', { provider: 'libvirt', accelerator: 'qemu', box }));
    writeVagrantConfig(other);
    writeFileSync(`${labFiles.key(other)}.pub`, 'key');
    const [
      virtualbox = {},
      libvirt = {},
      vmware_desktop = {},
      rootless = {},
      system = {},
      byHand = {},
    ] = evaluated([
      ['virtualbox', given],
      ['libvirt', given],
      ['vmware_desktop', given],
      ['libvirt', ofHalab],
      ['libvirt', parse(readFileSync(labFiles.vagrantConfig(other), 'utf8'))],
      ['virtualbox', {}],
    ]);
    made = { virtualbox, libvirt, vmware_desktop, rootless, system, byHand };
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
    const { status, stdout, stderr } = spawnSync(
      'ruby',
      [script, vagrantFolder, 'node2', ...words],
      {
        encoding: 'utf8',
        env: {
          PATH: process.env.PATH,
          HOME: folder,
          VAGRANT_HOME: join(folder, 'vagrant-home'),
          VAGRANT_DOTFILE_PATH: join(folder, 'dot'),
        },
      },
    );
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
