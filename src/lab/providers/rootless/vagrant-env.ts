import { getRootlessVagrantHome } from '../../../util/paths.ts';
import type { Lab } from '../../state/lab.ts';
import type { VagrantInvocation } from '../vagrant-cli.ts';
import { getLibvirtEnvironment, wrapAsSessionUser } from './libvirt.ts';

/**
 * Returns the settings for running Vagrant without root privileges (the "rootless" provider). With
 * these settings, Vagrant uses the lab's own libvirt daemon and halab's private VAGRANT_HOME.
 */
export const getRootlessInvocation = (lab: Lab): VagrantInvocation => ({
  provider: 'libvirt',
  environment: { ...getLibvirtEnvironment(lab), VAGRANT_HOME: getRootlessVagrantHome() },
  wrap: wrapAsSessionUser,
});
