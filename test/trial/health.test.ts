import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { getBanSeconds } from '../../src/trial/health.ts';
import { loadShellScript } from '../../src/util/shell-script.ts';
import { recordedState } from '../fixtures/load.ts';

it('returns the failure-timeout of a resource that has reached its migration threshold', () => {
  expect(getBanSeconds(recordedState('failover-policy-hands-off-without-1'))).toBe(600);
});

it('returns 0 if no resource has failed', () => {
  expect(getBanSeconds(recordedState('cups-clone'))).toBe(0);
});

it('does not require a service that only happened to run before the fault', () => {
  const root = mkdtempSync(join(tmpdir(), 'halab-services-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const files = {
    'usr/lib/systemd/system/mariadb.service': 'WantedBy=multi-user.target',
    'usr/lib/systemd/system/mariadb.socket': '',
    'etc/systemd/system/multi-user.target.wants/mariadb.service': '',
    'usr/lib/systemd/system/nginx.service': 'WantedBy=multi-user.target',
    'usr/lib/systemd/system/on-demand.service': '',
    'etc/systemd/system/not-enabled.service': '',
    'etc/systemd/system/halab-fence-devices.service': '',
    'etc/systemd/system/migrate.service': 'Type=oneshot\nWantedBy=multi-user.target',
    'etc/systemd/system/backup.service': '',
    'etc/systemd/system/backup.timer': '',
    'etc/systemd/system/probe@.service': '',
    'etc/systemd/system/probe.socket': '',
  };
  for (const [path, text] of Object.entries(files)) {
    const cgroup = path.replace(/.*system/, 'sys/fs/cgroup/system.slice').replace('@', '@1');
    for (const dir of [dirname(path), cgroup]) mkdirSync(join(root, dir), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  const wantsDir = join(root, 'etc/systemd/system/multi-user.target.wants');
  symlinkSync('/dev/null', join(wantsDir, 'on-demand.service'));
  const input = loadShellScript('trial/scripts/list-services.sh', { root });
  expect(execFileSync('bash', { input, encoding: 'utf8' })).toBe(
    'mariadb.service\nnginx.service\nnot-enabled.service\n',
  );
});

// The script needs bash 4, which macOS lacks.
it.runIf(process.platform === 'linux').each([
  ['true\ntrue', /^$/],
  ['echo lagging; false\ntrue', /"healthy" fails on .* lagging/],
  ['false | cat', /"healthy" fails on /],
])('requires every line of the command %j to succeed', (healthy, output) => {
  const script = loadShellScript('trial/scripts/check-health.sh', {
    units: '',
    processes: '',
    healthy,
  });
  const input = `systemctl() { :; }\n${script}`;
  expect(execFileSync('bash', { input, encoding: 'utf8' })).toMatch(output);
});

it.runIf(process.platform === 'linux')(
  'names the first process of a service that is missing',
  () => {
    const inputs = { units: '', processes: 'nfsd\nrpc.mountd\nrpc.statd', healthy: '' };
    const script = loadShellScript('trial/scripts/check-health.sh', inputs);
    const input = `systemctl() { :; }; pgrep() { [ "$3" = nfsd ]; }\n${script}`;
    expect(execFileSync('bash', { input, encoding: 'utf8' })).toMatch(
      /^rpc\.mountd is not running on \S+\n$/,
    );
  },
);
