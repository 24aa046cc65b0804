import type { Fix } from '../doctor-result.ts';
import type { HostFacts } from '../facts.ts';
import type { Os } from '../os.ts';
import type { RequirementCheck } from '../requirement.ts';

/** Reports the operating system and its environment, such as a container, WSL or a CI runner. */
export const checkPlatform: RequirementCheck = ({ os, facts }) => {
  const base = { id: 'platform', title: 'Operating system', needed: 'Linux or macOS' };
  return facts.platform === 'win32'
    ? { ...base, status: 'missing', found: os.name, fix: windowsFix }
    : { ...base, status: 'ok', found: describeHost(os, facts), fix: null };
};

/**
 * Native Windows is unsupported: its ssh cannot multiplex connections (Win32-OpenSSH issue 1328),
 * and it lacks the file locking that halab uses. WSL 2 has both, and KVM.
 */
const windowsFix: Fix = {
  explanation:
    "On Windows, halab runs in the Windows Subsystem for Linux (WSL). Install Debian with the following PowerShell command, then follow halab's Linux installation instructions inside Debian.",
  packages: [],
  commands: ['wsl --install -d Debian'],
};

/** Returns true if halab has run end to end on such a host (see docs/tested.md). */
const isTested = ({ family, version, base }: Os, { arch, environment }: HostFacts): boolean =>
  family === 'debian' &&
  base === null &&
  (version === 12 || version === 13) &&
  arch === 'x64' &&
  environment.wsl === null;

/**
 * Describes the host system, such as "Linux Mint 22, based on Ubuntu 24.04, in a container
 * (docker)". Adds a note if halab is untested on it.
 */
function describeHost(os: Os, facts: HostFacts): string {
  const { environment } = facts;
  const hostDescription = [
    os.name,
    ...(os.base === null ? [] : [`based on ${os.base}`]),
    ...(environment.container === null
      ? []
      : [
          `in a container${environment.container === 'other' ? '' : ` (${environment.container})`}`,
        ]),
    ...(environment.wsl === null ? [] : [`in WSL ${environment.wsl}`]),
    ...(environment.githubRunner ? ['on a GitHub Actions runner'] : []),
    ...(environment.selinuxEnforcing ? ['SELinux enforcing'] : []),
  ].join(', ');
  if (os.family === 'other')
    return `${hostDescription}; halab is untested on this system and does not know its package names`;
  return isTested(os, facts)
    ? hostDescription
    : `${hostDescription}; halab is untested on this system`;
}
