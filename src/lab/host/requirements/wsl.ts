import { formatList } from '../../../util/format-list.ts';
import type { RequirementCheck } from '../requirement.ts';

/**
 * Checks that the Windows Subsystem for Linux (WSL) is version 2 and provides systemd and /dev/kvm.
 * Returns null if these requirements are met, or if halab is not running in WSL.
 */
export const checkWsl: RequirementCheck = ({ facts }) => {
  const { wsl: wslVersion, systemd } = facts.environment;
  if (wslVersion === null) return null;
  const base = { id: 'wsl', title: 'Windows Subsystem for Linux' };
  if (wslVersion === 1)
    return {
      ...base,
      status: 'missing',
      found: 'halab cannot run in WSL 1, because WSL 1 has no Linux kernel',
      needed: 'WSL 2',
      fix: {
        explanation:
          'Convert the distribution to WSL 2 with the following PowerShell command. Replace NAME with the distribution name that `wsl --list` shows.',
        packages: [],
        commands: ['wsl --set-version NAME 2'],
      },
    };
  const noKvm = facts.kvm === 'absent';
  if (systemd && !noKvm) return null;
  return {
    ...base,
    status: 'warning',
    found: `WSL 2 without ${formatList([...(systemd ? [] : ['systemd']), ...(noKvm ? ['/dev/kvm'] : [])])}`,
    needed:
      'WSL should provide /dev/kvm (optional, for speed) and systemd (which lets the kvm group access /dev/kvm)',
    fix: {
      explanation: [
        ...(noKvm
          ? [
              'To get /dev/kvm on Windows 11, add the line "nestedVirtualization=true" to the [wsl2] section of .wslconfig in your Windows user directory.',
            ]
          : []),
        ...(systemd ? [] : ['Enable systemd in /etc/wsl.conf with the command below.']),
        'Then apply the change by running this command in PowerShell: wsl --shutdown',
      ].join(' '),
      packages: [],
      commands: systemd ? [] : ["printf '[boot]\\nsystemd=true\\n' | sudo tee -a /etc/wsl.conf"],
    },
  };
};
