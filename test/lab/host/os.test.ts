import { expect, test } from 'vitest';
import { identifyOs } from '../../../src/lab/host/os.ts';
import { getOutdatedQemuVersion, getPackages } from '../../../src/lab/host/packages.ts';
import { releases } from './hosts.ts';
import { readRecording } from './recording.ts';

const bookworm = readRecording('debian-12-bare').facts.osRelease;
const trixie = readRecording('debian-13-complete').facts.osRelease;

test.each([
  [bookworm, { family: 'debian', version: 12, base: null, installer: 'apt' }],
  [trixie, { family: 'debian', version: 13, base: null }],
  [releases.debianTesting, { family: 'debian', version: null, base: null }],
  [releases.jammy, { family: 'ubuntu', version: 22.04 }],
  [releases.noble, { family: 'ubuntu', version: 24.04, base: null, installer: 'apt' }],
  [releases.questing, { family: 'ubuntu', version: 25.1 }],
  [releases.resolute, { family: 'ubuntu', version: 26.04 }],
  [releases.mint, { family: 'ubuntu', version: 24.04, base: 'Ubuntu 24.04' }],
  [releases.pop, { family: 'ubuntu', version: 22.04, base: 'Ubuntu 22.04' }],
  [releases.lmde, { family: 'debian', version: 12, base: 'Debian 12' }],
  [releases.fedora, { family: 'fedora', version: 43, base: null, installer: 'dnf' }],
  [releases.silverblue, { family: 'fedora', version: 43, installer: 'rpm-ostree' }],
  [releases.nobara, { family: 'fedora', version: 40, base: 'Fedora 40' }],
  [releases.rhel, { family: 'rhel', version: 10, installer: 'dnf' }],
  [releases.alma, { family: 'rhel', version: 10 }],
  [releases.rocky, { family: 'rhel', version: 9.5 }],
  [releases.oracle, { family: 'rhel', version: 9.5 }],
  [releases.leap, { family: 'suse', version: 16, installer: 'zypper' }],
  [releases.tumbleweed, { family: 'suse', version: null }],
  [releases.arch, { family: 'arch', version: null, base: null, installer: 'pacman' }],
  [releases.manjaro, { family: 'arch', base: 'Arch Linux' }],
  [releases.endeavour, { family: 'arch', name: 'EndeavourOS', base: 'Arch Linux' }],
  [releases.nixos, { family: 'other', name: 'NixOS 25.05 (Warbler)', installer: null }],
  [releases.alpine, { family: 'other', name: 'Alpine Linux v3.23' }],
  // Amazon Linux lists Fedora in ID_LIKE but has its own packages.
  [releases.amazon, { family: 'other', name: 'Amazon Linux 2023' }],
  // The version of an unknown code name is not guessed.
  [
    'ID=linuxmint\nID_LIKE="ubuntu debian"\nVERSION_ID="24"\nUBUNTU_CODENAME=zesty2',
    { family: 'ubuntu', version: null, base: 'Ubuntu' },
  ],
  ['', { family: 'other', name: 'linux' }],
])('identifies the os-release %j', (text, expected) => {
  expect(identifyOs('linux', text)).toMatchObject(expected);
});

test.each([
  ['darwin', 'macos'],
  ['win32', 'other'],
])('identifies the platform %s', (platform, family) => {
  expect(identifyOs(platform, '')).toMatchObject({ family, installer: null });
});

test.each([
  ['PRETTY_NAME="Debian GNU/Linux 11 (bullseye)"\nVERSION_ID="11"\nID=debian', '5.2'],
  [bookworm, null],
  [releases.debianTesting, null],
  ['ID=ubuntu\nVERSION_ID="20.04"', '4.2'],
  [releases.jammy, '6.2'],
  [releases.pop, '6.2'],
  [releases.noble, null],
  [releases.fedora, null],
])('knows whether the packaged QEMU is too old on %j', (text, version) => {
  expect(getOutdatedQemuVersion(identifyOs('linux', text))).toBe(version);
});

test('uses the packages of the base release for a derivative', () => {
  const packages = (text: string): readonly string[] =>
    getPackages('libvirt-session', identifyOs('linux', text));
  expect(packages(releases.mint)).toEqual(packages(releases.noble));
  expect(packages(releases.lmde)).toEqual(packages(bookworm));
  expect(packages(releases.lmde)).not.toEqual(packages(trixie));
  expect(getPackages('vagrant', identifyOs('linux', releases.lmde))).toEqual(['vagrant']);
  // Testing has dropped Vagrant, and unstable has the same os-release as testing.
  expect(getPackages('vagrant', identifyOs('linux', releases.debianTesting))).toEqual([]);
});
