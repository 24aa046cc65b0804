import { vagrantHome } from '../../../util/paths.ts';
import type { Lab } from '../../lab.ts';
import type { VagrantWay } from '../../vagrant.ts';
import { asSessionUser, libvirtEnvironment } from './libvirt.ts';

/** How Vagrant is called for a rootless lab: with the lab's own libvirt, and halab's own home of Vagrant's. */
export const rootlessWay = (lab: Lab): VagrantWay => ({
  provider: 'libvirt',
  environment: { ...libvirtEnvironment(lab), VAGRANT_HOME: vagrantHome() },
  wrap: asSessionUser,
});
