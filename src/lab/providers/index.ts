import type { Runner } from '../../util/run.ts';
import { logged } from '../command-log.ts';
import type { Lab } from '../lab.ts';
import { runVagrant } from '../vagrant.ts';
import { ownArch, type ProviderName, providerNames, usualArch } from './names.ts';
import type { MachineProvider, ProviderKind } from './provider.ts';
import { qemu } from './qemu/kind.ts';
import { rootless } from './rootless/kind.ts';
import { libvirt, virtualbox, vmware } from './vagrant/kind.ts';

/** The list of all kinds of machines. */
export const kinds = { rootless, libvirt, virtualbox, vmware, qemu } as const satisfies Record<
  ProviderName,
  ProviderKind
>;

/** The kind of a lab's machines. */
export const kindOf = ({ record }: Pick<Lab, 'record'>): ProviderKind => kinds[record.provider];

/** The first kind of machines that can be had on a platform (process.platform) without emulating its processor (process.arch). */
export function usualProvider(
  platform: string = process.platform,
  arch: string = process.arch,
): ProviderName {
  const usual = providerNames.find((name) => {
    const { needs } = kinds[name];
    const isThere = needs.platform === 'any' || needs.platform === platform;
    return isThere && usualArch(name, arch) === ownArch(arch);
  });
  if (usual === undefined) throw new Error('no kind of machines for every platform');
  return usual;
}

/** The provider of a lab; what it runs is noted in the lab's log of commands. */
export const providerOf = (lab: Lab, run: Runner, vagrant = runVagrant): MachineProvider =>
  kindOf(lab).of(lab, { run: logged(lab, run), vagrant });
