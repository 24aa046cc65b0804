/** The package managers that halab can run, by the names of their programs. */
export const installers = ['apt', 'dnf', 'pacman', 'zypper', 'brew'] as const;
export type Installer = (typeof installers)[number];

/** The properties of the host's operating system that determine how to fix a result. */
export interface Os {
  /**
   * The distribution whose packages the system uses. "rhel" includes its rebuilds, and "other" is
   * any system that halab does not know.
   */
  readonly family: 'debian' | 'ubuntu' | 'fedora' | 'rhel' | 'suse' | 'arch' | 'macos' | 'other';
  /**
   * The release whose packages the system uses, such as 12 or 24.04. For a derivative this is the
   * base release. Null for rolling releases, Debian testing and unstable, and derivatives of an
   * unknown release.
   */
  readonly version: number | null;
  /** The display name, such as "Debian GNU/Linux 12 (bookworm)". */
  readonly name: string;
  /** The base release of a derivative, such as "Ubuntu 24.04". Null if this is not a derivative. */
  readonly base: string | null;
  /** Null if halab does not know the package manager, or cannot find it. */
  readonly installer: Installer | null;
}

/** Release numbers by code name, back to the oldest release that is likely to be in use. */
const debianReleases: Readonly<Record<string, number>> = {
  bullseye: 11,
  bookworm: 12,
  trixie: 13,
  forky: 14,
};
const ubuntuReleases: Readonly<Record<string, number>> = {
  focal: 20.04,
  jammy: 22.04,
  noble: 24.04,
  oracular: 24.1,
  plucky: 25.04,
  questing: 25.1,
  resolute: 26.04,
};

/** The VARIANT_IDs of Fedora's image-based editions, which use rpm-ostree instead of dnf. */
const fedoraImages = ['silverblue', 'kinoite', 'sericea', 'onyx', 'budgie-atomic', 'iot', 'coreos'];

type OsReleaseFields = ReadonlyMap<string, string>;

/**
 * Identifies the operating system from `process.platform` and the content of os-release(5). An
 * unrecognised system gets the family "other".
 */
export function identifyOs(facts: {
  platform: string;
  osRelease: string;
  installers: readonly Installer[];
}): Os {
  const os = identifyRelease(facts.platform, facts.osRelease);
  return { ...os, installer: facts.installers.find((name) => name === os.installer) ?? null };
}

function identifyRelease(platform: string, osRelease: string): Os {
  const defaults = { version: null, base: null, installer: null };
  if (platform === 'darwin')
    return { ...defaults, family: 'macos', name: 'macOS', installer: 'brew' };
  if (platform === 'win32') return { ...defaults, family: 'other', name: 'Windows' };
  const fields = parseOsRelease(osRelease);
  const name = fields.get('PRETTY_NAME') || fields.get('NAME') || platform;
  return { ...defaults, name, ...(identifyFamily(fields) ?? { family: 'other' }) };
}

function parseOsRelease(osRelease: string): OsReleaseFields {
  const fields = new Map<string, string>();
  for (const line of osRelease.split('\n')) {
    const match = /^([A-Z_]+)=(?:"([^"]*)"|'([^']*)'|(.*))$/.exec(line.trim());
    if (match !== null) fields.set(match[1] ?? '', match[2] ?? match[3] ?? match[4] ?? '');
  }
  return fields;
}

function identifyFamily(fields: OsReleaseFields): Omit<Os, 'name'> | null {
  const id = fields.get('ID') ?? '';
  const like = [id, ...(fields.get('ID_LIKE') ?? '').split(' ')];
  const versionId = parseNumber(fields.get('VERSION_ID'));
  // PLATFORM_ID ("platform:f42", "platform:el10") separates Fedora derivatives from RHEL ones.
  // ID_LIKE does not: Nobara is based on Fedora but lists "rhel centos fedora".
  const [, kind, platformVersion] = /^platform:(f|el)(\d+)$/.exec(
    fields.get('PLATFORM_ID') ?? '',
  ) ?? [null, '', ''];

  if (like.includes('ubuntu'))
    return identifyAptRelease('ubuntu', 'Ubuntu', ubuntuReleases, id, versionId, fields);
  if (like.includes('debian'))
    return identifyAptRelease('debian', 'Debian', debianReleases, id, versionId, fields);
  // Amazon Linux lists Fedora in ID_LIKE but has its own package set, without QEMU.
  if (id === 'amzn') return null;
  if (kind === 'el' || (kind !== 'f' && like.includes('rhel'))) {
    return { family: 'rhel', version: versionId, base: null, installer: 'dnf' };
  }
  if (kind === 'f' || like.includes('fedora')) {
    const version = parseNumber(platformVersion) ?? versionId;
    return {
      family: 'fedora',
      version,
      base: id === 'fedora' ? null : `Fedora ${version ?? ''}`.trim(),
      installer: fedoraImages.includes(fields.get('VARIANT_ID') ?? '') ? null : 'dnf',
    };
  }
  // Only openSUSE: the SUSE Linux Enterprise repositories lack Vagrant and QEMU's emulation.
  if (id.startsWith('opensuse')) {
    // Tumbleweed's version is the date of its snapshot.
    const rolling = versionId === null || versionId > 1000;
    return { family: 'suse', version: rolling ? null : versionId, base: null, installer: 'zypper' };
  }
  if (like.includes('arch')) {
    return {
      family: 'arch',
      version: null,
      base: id === 'arch' ? null : 'Arch Linux',
      installer: 'pacman',
    };
  }
  return null;
}

/**
 * Determines the Debian or Ubuntu release of the host from the fields of os-release(5). A derived
 * distribution such as Linux Mint has its own version numbers. For such a distribution, this
 * function looks up the release code name, such as "noble", in the `releases` table.
 */
function identifyAptRelease(
  family: 'debian' | 'ubuntu',
  familyName: string,
  releases: Readonly<Record<string, number>>,
  id: string,
  versionId: number | null,
  fields: OsReleaseFields,
): Omit<Os, 'name'> {
  if (id === family) return { family, version: versionId, base: null, installer: 'apt' };
  const codename =
    fields.get(`${family.toUpperCase()}_CODENAME`) || fields.get('VERSION_CODENAME') || '';
  const version = releases[codename] ?? null;
  const release =
    version === null
      ? familyName
      : `${familyName} ${family === 'ubuntu' ? version.toFixed(2) : version}`;
  return { family, version, base: release, installer: 'apt' };
}

function parseNumber(text: string | undefined): number | null {
  const value = Number.parseFloat(text ?? '');
  return Number.isNaN(value) ? null : value;
}
