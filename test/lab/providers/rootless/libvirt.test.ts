import { mkdtempSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { writeDaemonConfig } from '../../../../src/lab/providers/rootless/libvirt.ts';

describe('writeDaemonConfig', () => {
  let configHome = '';
  beforeEach(() => {
    configHome = mkdtempSync(join(tmpdir(), 'halab-config-'));
  });
  afterEach(() => rmSync(configHome, { recursive: true, force: true }));
  const file = (): string => join(configHome, 'libvirt', 'qemu.conf');

  test('disables the security driver', () => {
    writeDaemonConfig(configHome);
    expect(readFileSync(file(), 'utf8')).toMatch(/^security_driver = "none"$/m);
  });

  test('rewrites the file only if it was changed', () => {
    writeDaemonConfig(configHome);
    const original = readFileSync(file(), 'utf8');
    utimesSync(file(), 0, 0);
    writeDaemonConfig(configHome);
    expect(statSync(file()).mtimeMs).toBe(0);
    writeFileSync(file(), 'security_driver = "selinux"\n');
    writeDaemonConfig(configHome);
    expect(readFileSync(file(), 'utf8')).toBe(original);
  });
});
