import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { redact } from '../../src/util/redact.ts';

describe('a report', () => {
  it('holds no private key, not even half of one', () => {
    const folder = mkdtempSync(join(tmpdir(), 'halab-key-'));
    const file = join(folder, 'key');
    execFileSync('ssh-keygen', ['-q', '-t', 'ecdsa', '-m', 'PEM', '-N', '', '-f', file]);
    const key = execFileSync('cat', [file], { encoding: 'utf8' });
    rmSync(folder, { recursive: true });
    expect(redact(`before\n${key}after`)).toBe('before\n(removed)\nafter');
    expect(redact(`before\n${key.slice(0, 120)}`)).toBe('before\n(removed)');
  });

  it.each([
    [
      '<nvpair id="f-p" name="passwd" value="geheim"/>',
      '<nvpair id="f-p" name="passwd" value="(removed)"/>',
    ],
    [
      '<nvpair name="password" id="x" value="a b"/>',
      '<nvpair name="password" id="x" value="(removed)"/>',
    ],
    ['<nvpair value="geheim" name="passwd"/>', '<nvpair value="(removed)" name="passwd"/>'],
    ['fence_virsh --password=geheim --ip=x', 'fence_virsh --password=(removed) --ip=x'],
    ['op_secret: geheim', 'op_secret: (removed)'],
    ['passwd="ge heim" next', 'passwd=(removed) next'],
    ["password='ge heim' next", 'password=(removed) next'],
    ["pcs 'password=ge heim' next", "pcs 'password=(removed)' next"],
    ['auth 1\n1 sha1 geheim\n', 'auth 1\n1 sha1 (removed)\n'],
    ["printf 'auth 1\\n1 md5 geheim\\n'", "printf 'auth 1\\n1 md5 (removed)\\n'"],
    ['shared-secret "ge heim";', 'shared-secret (removed);'],
    [JSON.stringify('shared-secret "geheim";'), '"shared-secret (removed);"'],
    ['echo hacluster:geheim | chpasswd', 'echo hacluster:(removed) | chpasswd'],
    ["echo 'root:ge heim' | sudo chpasswd", "echo 'root:(removed)' | sudo chpasswd"],
    ['echo "root:ge heim"|chpasswd', 'echo "root:(removed)"|chpasswd'],
    ['pcs host auth -p geheim node1', 'pcs host auth -p (removed) node1'],
    ['pcs host auth node1 -u me -p geheim', 'pcs host auth node1 -u me -p (removed)'],
    ['fence_virsh --password geheim --ip x', 'fence_virsh --password (removed) --ip x'],
    ['{"password":"ge\\"heim","ip":"x"}', '{"password":"(removed)","ip":"x"}'],
  ])('holds no secret: %s', (text, without) => {
    expect(redact(text)).toBe(without);
    // A log is looked through when it is written, and again for a report.
    expect(redact(without)).toBe(without);
  });

  it.each([
    '<nvpair id="vip-ip" name="ip" value="192.168.56.100"/>',
    'crypto_cipher: none',
    'Failed password for invalid user',
    'node1 is online',
    'verify-alg sha1;',
    'pcs host auth node1; mkdir -p /srv',
  ])('keeps the rest: %s', (text) => {
    expect(redact(text)).toBe(text);
  });
});
