import { wrapAsSessionUser } from '../../providers/rootless/libvirt.ts';
import type { Fix } from '../findings.ts';
import { formatContainerRun } from '../remedies.ts';
import { getFirstLine, type HostContext, type RequirementCheck } from '../requirement.ts';

/**
 * Checks that the root user can create a user namespace. This matters only when halab runs as root.
 * halab's rootless provider needs libvirt's per-user session daemon, but libvirt always connects
 * the root user to the system daemon. halab therefore runs libvirt in a user namespace, where root
 * appears as an ordinary user.
 */
export const checkUserNamespace: RequirementCheck = async (host) => {
  const result = await host.run(wrapAsSessionUser(['true']));
  const isAllowed = result.exitCode === 0;
  return {
    id: 'user-namespace',
    title: 'User namespace',
    status: isAllowed ? 'ok' : 'missing',
    needed:
      'root must be allowed to create a user namespace, because you are running halab as root',
    found: isAllowed
      ? 'root can create user namespaces'
      : `cannot create a user namespace: ${getFirstLine(result)}`,
    fix: isAllowed ? null : createNamespaceFix(host, getFirstLine(result)),
  };
};

/**
 * Creates the advice for allowing user namespaces on this host. The advice depends on the error
 * message of unshare(1) and on whether halab runs in a container.
 */
function createNamespaceFix({ facts }: HostContext, errorMessage: string): Fix {
  const { container } = facts.environment;
  // ENOSPC means that the limit is reached, and a limit of 0 forbids them (user_namespaces(7)).
  if (/No space left on device/.test(errorMessage))
    return {
      explanation:
        'The kernel allows no more user namespaces, because its limit is set to 0 or has been reached. Raise the limit.',
      packages: [],
      commands: ['sudo sysctl user.max_user_namespaces=10000'],
    };
  if (container !== null)
    return {
      explanation:
        "The container's seccomp profile forbids user namespaces. Docker's default profile forbids them, but Podman's allows them. Start the container with another profile, or run halab as an ordinary user instead of root. An ordinary user needs user namespaces only to build the Vagrant box.",
      packages: [],
      commands: [formatContainerRun(container, '--init', '--security-opt seccomp=unconfined')],
    };
  return {
    explanation: 'Run the following command to see which kernel setting forbids user namespaces.',
    packages: [],
    commands: [
      'sysctl user.max_user_namespaces kernel.unprivileged_userns_clone kernel.apparmor_restrict_unprivileged_userns',
    ],
  };
}
