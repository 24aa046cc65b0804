// Verifies the limits of a seat's account with real attacks, and needs no VM. Run it as root:
//   node test/e2e/seat-limits.ts
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { confineToOwnAccount, removeGroup } from '../../src/classroom/spawners/accounts.ts';
import { runLocally } from '../../src/util/local-runner.ts';
import { waitFor } from '../../src/util/wait.ts';
import { log } from './log.ts';

const dir = mkdtempSync('/var/lib/halab-limits-');
const group = `halab-limits-${process.pid}`;
const limits = { memoryMiB: 128, cpus: 1, tasks: 64, diskMiB: 64 };
const getAccount = (name: string): string => `halab-${name}-${process.pid}`;
const createSeat = (name: string, memoryMiB = limits.memoryMiB) =>
  confineToOwnAccount({
    account: getAccount(name),
    group,
    dir: join(dir, name),
    usesKvm: false,
    limits: { ...limits, memoryMiB },
  });
const [attacker, neighbour] = [createSeat('attacker'), createSeat('neighbour')];

const runAs = (seat: typeof attacker, script: string) =>
  runLocally(seat.wrap(['bash']), { input: script, timeoutMs: 120_000 });

async function expectNeighbourWorks(attack: string): Promise<void> {
  const { exitCode, stderr } = await runAs(neighbour, 'dd if=/dev/zero of=file bs=20M count=1');
  assert.equal(exitCode, 0, stderr);
  log(`ok: ${attack} is contained`);
}

async function countProcesses(): Promise<number> {
  const { stdout } = await runLocally(['ps', '-u', getAccount('attacker'), '-o', 'stat=']);
  return stdout.split('\n').filter((state) => /^[^Z]/.test(state)).length;
}

async function testLimits(): Promise<void> {
  const filled = await runAs(attacker, 'dd if=/dev/zero of=file bs=1M count=200');
  assert.match(filled.stderr, /No space left on device/);
  await expectNeighbourWorks('a full disk');

  const hog = await runAs(attacker, 'dd if=/dev/zero of=/dev/null bs=512M count=1; echo $?');
  assert.equal(hog.stdout, '137', 'The kernel must kill a process that exceeds the memory limit.');
  await expectNeighbourWorks('a memory hog');

  // This bomb stops by itself at 512 processes, in case the limit does not work.
  const [program = '', ...args] = attacker.wrap(['bash']);
  const bomb = spawn(program, args, { stdio: ['pipe', 'ignore', 'pipe'] });
  bomb.stdin.end('f() { (($1)) && { f $(($1 - 1)) & f $(($1 - 1)) & }; sleep 60; }; f 7');
  let errors = '';
  bomb.stderr.on('data', (text) => {
    errors += text;
  });
  const wait = { timeoutMs: 30_000, intervalMs: 100 };
  assert.ok(await waitFor(() => errors.includes('fork: retry') || null, wait));
  assert.ok((await countProcesses()) <= limits.tasks);
  await expectNeighbourWorks('a fork bomb');
  await attacker.killProcesses();
  assert.equal(await countProcesses(), 0);
}

async function testTemporaryDirectories(): Promise<void> {
  for (const file of ['/tmp', '/var/tmp', '/dev/shm'].map((tmp) => join(tmp, group))) {
    await runAs(attacker, `echo kept > ${file}`);
    assert.ok(!existsSync(file), `The host sees ${file}.`);
    assert.match((await runAs(neighbour, `cat ${file}`)).stderr, /No such file/);
    await attacker.prepare();
    assert.equal((await runAs(attacker, `cat ${file}`)).stdout, 'kept');
  }
  log("ok: a seat's temporary files are private, and outlive its process");
}

async function testAccess(): Promise<void> {
  const account = getAccount('attacker');
  assert.match((await runAs(attacker, `mkdir ~${account}/.ssh`)).stderr, /Permission denied/);
  assert.match((await runLocally(['chage', '--list', account])).stdout, /Account expires.*1970/);
  log("ok: a seat's account is expired, and cannot add an SSH key");
  const stranger = await runLocally(['runuser', '-u', 'nobody', '--', 'stat', `${dir}/attacker`]);
  assert.match(stranger.stderr, /Permission denied/);
  log("ok: other users cannot enter the seats' directory");
  assert.match((await runAs(attacker, `ls ${dir}/neighbour/home`)).stderr, /Permission denied/);
  log("ok: a seat cannot read another seat's files");
}

try {
  // The next start must replace this limit.
  await createSeat('attacker', 1024).prepare();
  await Promise.all([attacker.prepare(), neighbour.prepare()]);
  await testLimits();
  if (existsSync('/run/systemd/system')) {
    assert.equal((await runLocally(['systemctl', 'daemon-reload'])).exitCode, 0);
    log('after systemctl daemon-reload:');
    await testLimits();
  }
  await testTemporaryDirectories();
  await testAccess();
} finally {
  await Promise.all([attacker.remove(), neighbour.remove()]);
  rmdirSync(dir);
  await removeGroup(group);
}
assert.ok(!readFileSync('/etc/passwd', 'utf8').includes(`-${process.pid}:`));
log('ok: the accounts are removed');
