import { halabCommand } from '../../../util/halab-command.ts';
import { type HostContext, isInstalled, type RequirementCheck } from '../requirement.ts';

/**
 * Warns if systemd would kill the VMs when the user logs out. That depends on where the user runs
 * halab, because the VMs inherit the shell's cgroup. In a desktop terminal (user@UID.service),
 * systemd kills the VMs when the user's last session ends, unless lingering is enabled. In an SSH
 * or console session, systemd kills the VMs only if KillUserProcesses is set in logind.conf.
 */
export const checkLogout: RequirementCheck = async (host) => {
  const { systemd, cgroup, lingers } = host.facts.environment;
  if (!systemd || !cgroup.includes('/user.slice/')) return null;
  const base = {
    id: 'logout',
    title: 'Logging out',
    status: 'warning',
    needed: `systemd should keep the VMs running after you log out (optional, because you can restart the VMs with "${halabCommand(host.options.labName, 'up')}")`,
  } as const;
  if (/\/user@\d+\.service\//.test(cgroup)) {
    return lingers
      ? null
      : {
          ...base,
          found: 'the VMs will be powered off when you log out of this desktop',
          fix: {
            explanation:
              'Enable systemd lingering, so that your processes keep running after you log out.',
            packages: [],
            commands: ['loginctl enable-linger'],
          },
        };
  }
  return (await killsUserProcesses(host))
    ? {
        ...base,
        found: 'the VMs will be powered off when you log out (KillUserProcesses=yes)',
        fix: {
          explanation:
            'Enable systemd lingering and start halab in a separate systemd scope, so that the VMs keep running after you log out.',
          packages: [],
          commands: [
            'loginctl enable-linger',
            `systemd-run --user --scope ${halabCommand(host.options.labName, 'up')}`,
          ],
        },
      }
    : null;
};

async function killsUserProcesses({ run }: HostContext): Promise<boolean> {
  const result = await run([
    'busctl',
    'get-property',
    'org.freedesktop.login1',
    '/org/freedesktop/login1',
    'org.freedesktop.login1.Manager',
    'KillUserProcesses',
  ]);
  return isInstalled(result) && result.stdout.trim() === 'b true';
}
