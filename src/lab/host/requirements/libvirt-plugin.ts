import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { halabCommand } from '../../../util/halab-command.ts';
import type { CommandResult } from '../../../util/run.ts';
import { makeTempDir } from '../../../util/temp-dir.ts';
import { runUnlessCachedSuccess } from '../cache.ts';
import type { Finding, Fix } from '../findings.ts';
import { getPackages } from '../packages.ts';
import { createInstallFix, createPluginBuildFix } from '../remedies.ts';
import {
  getProviderRequirements,
  type HostContext,
  isInstalled,
  type RequirementCheck,
} from '../requirement.ts';

const base = {
  id: 'provider-plugin',
  title: "Vagrant's libvirt plugin",
  needed: 'the vagrant-libvirt plugin',
} as const;

/**
 * Checks that the vagrant-libvirt plugin is installed and that Vagrant can load it. The check asks
 * dpkg first, because `vagrant plugin list` takes seconds. An installed plugin can fail to load if
 * the libraries bundled with HashiCorp's Vagrant are incompatible with the host's libvirt. A
 * successful load is cached until Vagrant, the plugin or libvirt changes version.
 */
export const checkLibvirtPlugin: RequirementCheck = async (host) => {
  const { run, os, options } = host;
  const packages = await run([
    'dpkg-query',
    '--show',
    // biome-ignore lint/suspicious/noTemplateCurlyInString: these are dpkg-query placeholders
    '--showformat=${Package} ${db:Status-Status} ${Version}\\n',
    'vagrant',
    'vagrant-libvirt',
    'ruby-libvirt',
    'libvirt0',
  ]);
  const getPackageVersion = (name: string): string | undefined =>
    new RegExp(`^${name} installed (\\S+)$`, 'm').exec(packages.stdout)?.[1];
  // Only the distribution's Vagrant, which has "dfsg" in its version, sees the packaged plugin.
  const isDistroVagrant = getPackageVersion('vagrant')?.includes('dfsg') === true;
  const packaged = getPackageVersion('vagrant-libvirt');
  if (isDistroVagrant && packaged !== undefined) {
    const loadError = await runUnlessCachedSuccess(options.dataDir, 'plugin', packages.stdout, () =>
      tryLoadPlugin(host, null),
    );
    return createFinding(packaged, loadError, {
      explanation: 'Reinstall the packages that connect Vagrant to libvirt.',
      packages: [],
      commands: ['sudo apt-get install --reinstall vagrant-libvirt ruby-fog-libvirt ruby-libvirt'],
    });
  }
  // Plugins are installed per VAGRANT_HOME.
  const home = getProviderRequirements(options).usesPrivateVagrantHome
    ? join(options.dataDir, 'vagrant')
    : null;
  const pluginList = await run(['vagrant', 'plugin', 'list'], {
    cwd: '/',
    env: buildVagrantEnv(home),
  });
  const version = /^vagrant-libvirt \(([^,)]+)/m.exec(pluginList.stdout)?.[1];
  if (version !== undefined) {
    const versions = await Promise.all([
      run(['vagrant', '--version'], { cwd: '/' }),
      run(['virsh', '--version']),
    ]);
    const key = [version, ...versions.map(({ stdout }) => stdout)].join('\n');
    const loadError = await runUnlessCachedSuccess(options.dataDir, 'plugin', key, () =>
      tryLoadPlugin(host, home),
    );
    const { commands } = createPluginBuildFix(os, home);
    return createFinding(version, loadError, {
      explanation:
        "Rebuild the vagrant-libvirt plugin against this host's libvirt. If the plugin still does not load, a library bundled with Vagrant (in /opt/vagrant/embedded/lib) is overriding the system's version of that library.",
      packages: [],
      commands: [
        ...commands.slice(0, -1),
        `${commands.at(-1)?.replace('plugin install', 'plugin uninstall')}`,
        `${commands.at(-1)}`,
      ],
    });
  }
  const canUsePackage =
    getPackages('vagrant-libvirt', os).length > 0 && (isDistroVagrant || !isInstalled(pluginList));
  return {
    ...base,
    status: 'missing',
    found: isInstalled(pluginList)
      ? 'vagrant-libvirt is not installed'
      : 'Vagrant itself is not installed',
    fix:
      canUsePackage || os.family === 'fedora'
        ? createInstallFix(['vagrant-libvirt'], os)
        : addQemuAlternative(createPluginBuildFix(os, home), options.labName),
  };
};

const addQemuAlternative = (fix: Fix, labName: string): Fix => ({
  ...fix,
  explanation: `${fix.explanation} Alternatively, use the QEMU provider, which needs no compiler or libvirt headers but has no fence device. To check whether this host can use the QEMU provider, run "${halabCommand(labName, 'doctor --provider qemu')}".`,
});

const createFinding = (version: string, loadError: string | null, fix: Fix): Finding =>
  loadError === null
    ? { ...base, status: 'ok', found: `vagrant-libvirt ${version}`, fix: null }
    : {
        ...base,
        status: 'missing',
        found: `vagrant-libvirt ${version} is installed but does not load: ${loadError}`,
        fix,
      };

const buildVagrantEnv = (home: string | null): Record<string, string> =>
  home === null ? {} : { VAGRANT_HOME: home, VAGRANT_CHECKPOINT_DISABLE: '1' };

/** A minimal Vagrantfile that makes Vagrant load everything that a libvirt VM needs. */
const vagrantfile = `require 'fog/libvirt'
require 'libvirt'
Vagrant.configure('2') { |config| config.vm.define('none') { |machine| machine.vm.provider(:libvirt) {} } }
`;

/**
 * Tests whether Vagrant can load the vagrant-libvirt plugin. The test runs `vagrant validate` on a
 * minimal Vagrantfile. Returns null on success. After a failure or a timeout, returns the error
 * message.
 * @param home The VAGRANT_HOME that holds the plugin, or null if the plugin is a system package.
 */
async function tryLoadPlugin({ run }: HostContext, home: string | null): Promise<string | null> {
  const dir = makeTempDir('plugin');
  try {
    writeFileSync(join(dir, 'Vagrantfile'), vagrantfile);
    const result = await run(['vagrant', 'validate', '--ignore-provider'], {
      cwd: dir,
      // A packaged plugin is visible from any VAGRANT_HOME, including a temporary one.
      env: buildVagrantEnv(home ?? join(dir, 'home')),
      timeoutMs: 180_000,
    });
    return result.exitCode === 0 ? null : extractVagrantError(result);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}

/** Extracts the one-line cause from Vagrant's multi-paragraph error output. */
function extractVagrantError({ stdout, stderr }: CommandResult): string {
  const output = `${stderr}\n${stdout}`.trim();
  return /^Message: (.*)/m.exec(output)?.[1] ?? output.split('\n').at(-1) ?? '';
}
