import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { vagrantDir } from '../../../util/paths.ts';
import type { ImageFile, ImageMachine, ImageManifest } from '../../image/manifest.ts';
import { accelerators, formatLibvirtCpuXml } from '../../state/accelerator.ts';
import { getMachine, type Lab } from '../../state/lab.ts';
import { getSwitchSocket } from '../lan/switch-control.ts';
import { getXmlSafePath } from './dirs.ts';
import { getDomainUuid, getSerialChannels } from './fence-device.ts';
import { toDomainName } from './libvirt.ts';

// The libvirt domain of a cloned VM. halab generates the definition itself, so an image cannot add
// devices or QEMU arguments. Saved memory fits only this exact hardware: increase IMAGE_FORMAT when
// you change a device or its address.

/** The id of the QEMU memory backend that holds the guest's RAM. */
export const RAM_BLOCK = 'guest-ram';

/** The PCI slot of the system disk. The data disks use the slots after it. */
const FIRST_DISK_SLOT = 8;

/** Returns the guest's name for a disk: "vda" for index 0, "vdb" for index 1, and so on. */
const getDiskDevice = (index: number): string =>
  `vd${String.fromCharCode('a'.charCodeAt(0) + index)}`;

/** Returns the file name that Vagrant uses for a VM's writable disk. Index 0 is the system disk. */
export const getDiskName = (machine: string, index: number): string =>
  `${toDomainName(machine)}${index === 0 ? '.img' : `-${getDiskDevice(index)}.qcow2`}`;

interface DomainOptions {
  /** A QEMU machine type. "pc" selects the newest one. */
  readonly machineType: string;
  /** The file to map as the guest's RAM, copy-on-write. With null, the RAM starts empty. */
  readonly ramPath: string | null;
}

/** Returns the libvirt domain XML of a VM that is cloned from the lab's image. */
export function formatCloneDomain(
  lab: Lab,
  { kernel, initrd }: ImageManifest,
  machine: ImageMachine,
  { machineType, ramPath }: DomainOptions,
): string {
  const { accelerator, cpus } = lab.state;
  const { name } = machine;
  const { memoryMiB } = getMachine(lab, name);
  const cmdline = readFileSync(join(vagrantDir, 'box', 'cmdline'), 'utf8').trim();
  const fenceSocket = getSerialChannels(lab)[name]?.socket;
  const qemuArgs = [...getMemoryArgs(memoryMiB, ramPath), ...getNetworkArgs(lab, name)];
  // There is no balloon device, because a guest could use it to punch holes in the shared RAM file.
  return `<domain type='${accelerator}' xmlns:qemu='http://libvirt.org/schemas/domain/qemu/1.0'>
  <name>${toDomainName(name)}</name>
  <uuid>${getDomainUuid(name)}</uuid>
  <memory unit='MiB'>${memoryMiB}</memory>
  <vcpu>${cpus}</vcpu>
  <os>
    <type arch='x86_64' machine='${machineType}'>hvm</type>
    <kernel>${getImagePath(lab, kernel)}</kernel>
    <initrd>${getImagePath(lab, initrd)}</initrd>
    <cmdline>${cmdline}</cmdline>
  </os>
  <features><acpi/><apic/><pae/></features>
  ${formatLibvirtCpuXml(accelerators[accelerator].cpuModel).trim()}
  <clock offset='utc'/>
  <devices>
    <controller type='usb' model='none'/>
    <controller type='virtio-serial'>${formatPciAddress(2)}</controller>
    ${machine.disks.map((layers, index) => formatDisk(lab, name, index, layers)).join('\n    ')}
    <serial type='file'><source path='${getXmlSafePath(lab, 'lab', 'log', `console-${name}.log`)}'/></serial>
    ${fenceSocket === undefined ? '' : `<serial type='unix'><source mode='bind' path='${fenceSocket}'/></serial>`}
    <channel type='unix'><target type='virtio' name='org.qemu.guest_agent.0'/></channel>
    <rng model='virtio'><backend model='random'>/dev/urandom</backend>${formatPciAddress(6)}</rng>
    <watchdog model='i6300esb' action='reset'>${formatPciAddress(7)}</watchdog>
    <memballoon model='none'/>
  </devices>
  <qemu:commandline>
    ${qemuArgs.map((arg) => `<qemu:arg value='${arg}'/>`).join('\n    ')}
    <qemu:env name='GLIBC_TUNABLES' value='glibc.malloc.hugetlb=1'/>
  </qemu:commandline>
</domain>
`;
}

/** Returns the path by which a domain definition refers to a file of the lab's image. */
export const getImagePath = (lab: Lab, { sha256 }: ImageFile): string =>
  getXmlSafePath(lab, 'lab', 'image', sha256);

const formatPciAddress = (slot: number): string => `<address type='pci' slot='${slot}'/>`;

/**
 * Defines a writable disk on top of an image's layers. The qcow2 files name no backing files, so
 * this XML is the only place that links them, and libvirt opens no other file.
 */
function formatDisk(
  lab: Lab,
  machine: string,
  index: number,
  layers: readonly ImageFile[],
): string {
  const backingChain = layers.reduceRight(
    (inner, layer) =>
      `<backingStore type='file'><format type='qcow2'/><source file='${getImagePath(lab, layer)}'/>${inner}</backingStore>`,
    '<backingStore/>',
  );
  return `<disk type='file' device='disk'>
      <driver name='qemu' type='qcow2'/>
      <source file='${getXmlSafePath(lab, 'lab', 'images', getDiskName(machine, index))}'/>
      ${backingChain}
      <target dev='${getDiskDevice(index)}' bus='virtio'/>${formatPciAddress(FIRST_DISK_SLOT + index)}
    </disk>`;
}

/**
 * Replaces libvirt's memory backend. The id is the same with and without a file, so a checkpoint
 * can be loaded whether the VM was resumed from the image or booted.
 */
function getMemoryArgs(memoryMiB: number, ramPath: string | null): string[] {
  const backend =
    ramPath === null ? 'memory-backend-ram' : `memory-backend-file,mem-path=${ramPath},share=off`;
  const object = `${backend},id=${RAM_BLOCK},size=${memoryMiB}M`;
  return ['-object', object, '-machine', `memory-backend=${RAM_BLOCK}`];
}

/**
 * Returns the same NICs as `nic_args` in the Vagrantfile. They have no boot ROM, because its
 * size differs between distributions, and QEMU would then reject the saved memory.
 */
function getNetworkArgs(lab: Lab, machine: string): string[] {
  const { ip, links } = getMachine(lab, machine);
  const mac = Number(ip.split('.')[3]).toString(16).padStart(2, '0');
  return [
    '-netdev',
    `user,id=m0,restrict=on,hostfwd=tcp:127.0.0.1:${lab.state.ports[machine]}-:22`,
    '-device',
    `virtio-net-pci,netdev=m0,mac=52:54:00:68:00:${mac},addr=0x10,romfile=`,
    ...links.flatMap(({ device }, index) => [
      '-netdev',
      `stream,id=c${index},server=on,addr.type=unix,addr.path=${getSwitchSocket(lab, machine, device)}`,
      '-device',
      `virtio-net-pci,netdev=c${index},mac=52:54:00:68:0${index + 1}:${mac},addr=0x1${index + 1},romfile=`,
    ]),
  ];
}
