// Tests lab images on VMs. Build halab first. `transfer` needs root. The images that the test builds are kept.
//
//   node test/e2e/images.ts [PART ...]
//
// The parts are:
//   series     twenty clones in a row of the fenced DRBD cluster, three of them with a drill
//   isolation  two clones of the same image, side by side
//   lifecycle  checkpoints, resets, `down`, `up` and a host crash
//   transfer   export, import into an empty HALAB_HOME without a network, and unusable memory
//   kills      `kill -9` during a clone and during an image build

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { $ } from 'zx';
import { auditCluster } from '../../scripts/audit/audit.ts';
import { assertLabNamesFree } from '../../scripts/protect-labs.ts';
import { openSession } from '../../src/app/saved-work/open.ts';
import { listImageFiles } from '../../src/lab/image/manifest.ts';
import { listImages, readLabImage } from '../../src/lab/image/store.ts';
import { labFiles, readLab, updateLab } from '../../src/lab/state/lab.ts';
import { readCommandLine } from '../../src/util/command-line.ts';
import { hashFile } from '../../src/util/hash-file.ts';
import { listUserPids, readProcessEnv } from '../../src/util/linux-processes.ts';
import { getHalabHome, mainScript } from '../../src/util/paths.ts';
import { sendSignal } from '../../src/util/process.ts';
import { log } from './log.ts';

/** The first lesson whose start has DRBD with node-level and resource-level fencing. */
const FENCED_LESSON = 'quorum';
const [FIRST, SECOND] = ['images-1', 'images-2'];

const halab = (lab: string, ...args: string[]) =>
  $({ quiet: true })`${process.execPath} ${mainScript} --lab ${lab} --yes ${args}`;

const halabJson = async (lab: string, ...args: string[]) =>
  JSON.parse((await halab(lab, ...args, '--json')).stdout);

/** Runs a script as root on a VM and returns its output. Fails unless the script succeeds. */
async function runOn(labName: string, machine: string, script: string): Promise<string> {
  const { shell } = await openSession(labName, () => {});
  const result = await shell.runAsRoot(machine, script, { timeoutMs: 60_000 });
  assert.equal(result.exitCode, 0, `${script}: ${result.stdout}${result.stderr}`);
  return result.stdout.trim();
}

/** Verifies that no node was fenced, no action has failed, and the clocks are right. */
async function assertUndisturbed(labName: string): Promise<void> {
  const { lab, engine, observe } = await openSession(labName, () => {});
  assert.deepEqual(engine.getFenceEvents(), []);
  const state = await observe();
  assert.deepEqual(auditCluster(state, lab.variables.device), []);
  for (const machine of Object.values(state.machines)) {
    assert(machine.reachable, `${machine.name} is unreachable.`);
    assert.deepEqual(machine.pacemaker?.failures ?? [], []);
    assert.deepEqual(machine.pacemaker?.failCounts ?? [], []);
  }
  // halab clears failures that a restore causes, so also search the log since the clone started.
  const since = Math.floor(Date.parse(lab.state.createdAt) / 1000);
  const script = `date +%s; journalctl --quiet --since=@${since} --grep='Unexpected result|[Tt]imed out|A processor failed' || true`;
  for (const node of ['node1', 'node2']) {
    const [seconds, ...errors] = (await runOn(labName, node, script)).split('\n');
    assert(Math.abs(Number(seconds) - Date.now() / 1000) < 10, `The clock of ${node} is wrong.`);
    assert.deepEqual(errors, []);
  }
}

async function assertImageUnchanged(labName: string): Promise<void> {
  const image = readLabImage(readLab(labName));
  assert(image !== null);
  for (const { sha256 } of listImageFiles(image.manifest))
    assert.equal(await hashFile(join(image.dir, sha256)), sha256);
}

/** Lists the processes of a lab: its VMs, daemons and SSH connections. */
function listLabPids(runDir: string): number[] {
  return listUserPids().filter((pid) =>
    [...readCommandLine(pid), ...readProcessEnv(pid)].some((text) => text.includes(runDir)),
  );
}

async function destroyAndVerify(labName: string): Promise<void> {
  const { dir, runDir } = readLab(labName);
  await halab(labName, 'destroy');
  assert.deepEqual([existsSync(dir), existsSync(runDir), listLabPids(runDir)], [false, false, []]);
}

const counts = { passed: 0, failed: 0 };

async function test(title: string, work: () => Promise<unknown>): Promise<void> {
  try {
    await work();
    counts.passed += 1;
    log(`ok ${title}`);
  } catch (error) {
    counts.failed += 1;
    log(`not ok ${title}\n${error instanceof Error ? error.message : error}`);
  }
}

async function testSeries(): Promise<void> {
  await halab(FIRST, 'image', 'build', FENCED_LESSON);
  const seenKeys = new Set<string>();
  for (let round = 1; round <= 20; round++) {
    const hasDrill = round % 6 === 0;
    await test(`clone ${round} is healthy${hasDrill ? ' and survives a power cut' : ''}`, async () => {
      await halab(FIRST, 'up', '--at', FENCED_LESSON);
      await assertUndisturbed(FIRST);
      const lab = readLab(FIRST);
      const keys = [`${labFiles.key(lab)}.pub`, labFiles.knownHosts(lab)].flatMap(
        (file) => readFileSync(file, 'utf8').match(/AAAA\S+/g) ?? [],
      );
      assert.equal(keys.length, 1 + lab.machines.length);
      for (const key of keys) {
        assert(!seenKeys.has(key), `Another VM had the key ${key}.`);
        seenKeys.add(key);
      }
      if (hasDrill) await halab(FIRST, 'drill', 'power-cut', '--lesson', 'fencing');
    });
    await halab(FIRST, 'destroy');
  }
}

async function testIsolation(): Promise<void> {
  await halab(FIRST, 'image', 'build', FENCED_LESSON);
  await halab(FIRST, 'up', '--at', FENCED_LESSON);
  await test('a clone cannot log in to, fence or write to another', async () => {
    await runOn(FIRST, 'node1', 'echo saved > /root/marker; sync');
    await halab(SECOND, 'up', '--at', FENCED_LESSON);
    await runOn(SECOND, 'node1', 'test ! -e /root/marker');
    const options = ['-F', '/dev/null', '-i', labFiles.key(readLab(SECOND))];
    const settings = [
      'BatchMode=yes',
      'IdentitiesOnly=yes',
      'StrictHostKeyChecking=no',
      'UserKnownHostsFile=/dev/null',
    ];
    const port = String(readLab(FIRST).state.ports.node1);
    const login = await $({
      quiet: true,
      nothrow: true,
    })`ssh ${options} ${settings.map((setting) => `-o${setting}`)} -p ${port} root@127.0.0.1 true`;
    assert.match(login.stderr, /Permission denied/);
    await runOn(SECOND, 'node1', 'stonith_admin --fence node2 --timeout 50');
    const { engine } = await openSession(SECOND, () => {});
    assert.equal((await engine.getStates()).node2, 'off');
    await assertUndisturbed(FIRST);
    await destroyAndVerify(SECOND);
  });
}

async function testLifecycle(): Promise<void> {
  const readMarker = (): Promise<string> => runOn(FIRST, 'node1', 'cat /root/marker || echo none');
  await halab(FIRST, 'image', 'build', 'virtual-ip', FENCED_LESSON);
  await halab(FIRST, 'up', '--at', FENCED_LESSON);
  await test('earlier lessons are skipped, not done', async () => {
    const lessons: { id: string; status: string }[] = await halabJson(FIRST, 'lessons');
    const getStatus = (id: string) => lessons.find((lesson) => lesson.id === id)?.status;
    assert.deepEqual([getStatus('fencing'), getStatus(FENCED_LESSON)], ['skipped', 'started']);
    assert(lessons.every(({ status }) => status !== 'done'));
  });
  await test('an image in use cannot be removed', async () => {
    const { exitCode } = await halab(FIRST, 'image', 'remove', FENCED_LESSON).nothrow();
    assert.equal(exitCode, 2);
  });
  await test("a reset to the image keeps the learner's checkpoints", async () => {
    await runOn(FIRST, 'node1', 'echo saved > /root/marker; sync');
    await halab(FIRST, 'checkpoint', 'save', 'mine');
    await halab(FIRST, 'reset');
    assert.equal(await readMarker(), 'none');
    await assertUndisturbed(FIRST);
    await halab(FIRST, 'checkpoint', 'restore', 'mine');
    assert.equal(await readMarker(), 'saved');
  });
  await test('down and up keep the disks, and a checkpoint restores afterwards', async () => {
    await runOn(FIRST, 'node1', 'echo later > /root/marker');
    await halab(FIRST, 'down');
    await halab(FIRST, 'up');
    assert.equal(await readMarker(), 'later');
    await halab(FIRST, 'checkpoint', 'restore', 'mine');
    assert.equal(await readMarker(), 'saved');
  });
  await test('up, restore and reset work after a host crash', async () => {
    const crashHost = async (): Promise<void> => {
      const { runDir } = readLab(FIRST);
      for (const pid of listLabPids(runDir)) sendSignal(pid, 'SIGKILL');
      await sleep(1000);
      rmSync(runDir, { recursive: true });
    };
    await crashHost();
    await halab(FIRST, 'up');
    assert.equal(await readMarker(), 'saved');
    await crashHost();
    await halab(FIRST, 'checkpoint', 'restore', 'mine');
    assert.equal(await readMarker(), 'saved');
    await crashHost();
    await halab(FIRST, 'reset');
    assert.equal(await readMarker(), 'none');
  });
  await test('the VMs boot from a checkpoint whose memory no longer loads', async () => {
    const lab = readLab(FIRST);
    // QEMU rejects memory that was saved with another size.
    updateLab(lab, { memory: lab.state.memory + 64 });
    const { stderr } = await halab(FIRST, 'checkpoint', 'restore', 'mine').finally(() =>
      updateLab(lab, { memory: lab.state.memory }),
    );
    assert.match(stderr, /boot from their saved disks/);
    assert.equal(await readMarker(), 'saved');
    await runOn(FIRST, 'node1', 'systemctl is-active pacemaker');
  });
  await test('the image is unchanged', () => assertImageUnchanged(FIRST));
  await test('a reset to another lesson clones its image', async () => {
    await halab(FIRST, 'reset', 'virtual-ip');
    assert.equal(readLabImage(readLab(FIRST))?.manifest.start?.lesson, 'virtual-ip');
  });
  await test('destroy leaves nothing behind', () => destroyAndVerify(FIRST));
}

/** Runs `work` with a new, empty HALAB_HOME, and removes that directory and its labs afterwards. */
async function withEmptyHome(work: (dir: string) => Promise<void>): Promise<void> {
  const home = getHalabHome();
  const dir = mkdtempSync(join(home, 'e2e-'));
  process.env.HALAB_HOME = dir;
  try {
    await work(dir);
  } finally {
    await halab(FIRST, 'destroy');
    process.env.HALAB_HOME = home;
    rmSync(dir, { recursive: true });
  }
}

async function testTransfer(): Promise<void> {
  const [{ id }] = await halabJson(FIRST, 'image', 'build', FENCED_LESSON);
  const file = join(getHalabHome(), 'e2e-images.tar.gz');
  const { sha256 } = await halabJson(FIRST, 'image', 'export', file, id);
  await withEmptyHome(async (home) => {
    await test('a host without a box or a network imports the image and clones it', async () => {
      const script = fileURLToPath(new URL('images-offline.sh', import.meta.url));
      await $({
        quiet: true,
      })`unshare --net ${script} ${file} ${sha256} ${FENCED_LESSON} ${process.execPath} ${mainScript} --lab ${FIRST} --yes`;
      assert(!existsSync(join(home, 'boxes')), 'halab has built a box.');
    });
    await test('the VMs boot from the disks if QEMU cannot load the memory', async () => {
      const [image] = listImages();
      const devices = image?.manifest.machines[0]?.memory?.devices;
      assert(image !== undefined && devices !== undefined);
      writeFileSync(join(image.dir, devices.sha256), Buffer.alloc(devices.bytes));
      const { stderr } = await halab(FIRST, 'up', '--at', FENCED_LESSON);
      assert.match(stderr, /boot from their saved disks/);
      const { engine } = await openSession(FIRST, () => {});
      assert.deepEqual(engine.getFenceEvents(), []);
    });
  }).finally(() => rmSync(file));
}

/** Starts halab, and kills it `delayMs` after it has printed a text. */
async function killAfter(text: string, delayMs: number, ...args: string[]): Promise<void> {
  const child = spawn(process.execPath, [mainScript, '--lab', FIRST, '--yes', ...args], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let output = '';
  child.stderr.on('data', (chunk) => {
    const isFirstMatch = !output.includes(text) && `${output}${chunk}`.includes(text);
    output += chunk;
    if (isFirstMatch) setTimeout(() => child.kill('SIGKILL'), delayMs);
  });
  const [, signal] = await once(child, 'exit');
  assert.equal(signal, 'SIGKILL', `halab ended before it was killed:\n${output}`);
}

async function testKills(): Promise<void> {
  await halab(FIRST, 'image', 'build', 'node-setup', 'virtual-ip');
  await test('up finishes a clone that was killed four times', async () => {
    for (const delayMs of [100, 500, 1000, 2000])
      await killAfter('Cloning', delayMs, 'up', '--at', 'virtual-ip');
    await halab(FIRST, 'up');
    await assertUndisturbed(FIRST);
    assert.equal((await halabJson(FIRST, 'status')).lesson, 'virtual-ip');
  });
  await halab(FIRST, 'destroy');
  await test('up finishes an image build that was killed three times', async () => {
    if (listImages().some(({ manifest }) => manifest.start?.lesson === 'first-cluster'))
      await halab(FIRST, 'image', 'remove', 'first-cluster');
    for (const delayMs of [1000, 3000, 5000])
      await killAfter('Saving the image', delayMs, 'up', '--at', 'first-cluster');
    await halab(FIRST, 'up');
    await assertImageUnchanged(FIRST);
    assert(!readdirSync(readLab(FIRST).dir).includes('new-image'));
    await destroyAndVerify(FIRST);
  });
}

const parts: Record<string, () => Promise<void>> = {
  series: testSeries,
  isolation: testIsolation,
  lifecycle: testLifecycle,
  transfer: testTransfer,
  kills: testKills,
};
const selected = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(parts);
if (!selected.every((name) => Object.hasOwn(parts, name))) {
  console.error(`Usage: node test/e2e/images.ts [${Object.keys(parts).join(' | ')}] ...`);
  process.exit(2);
}
assertLabNamesFree(FIRST, SECOND);
for (const name of selected) {
  try {
    await parts[name]?.();
  } finally {
    for (const lab of [FIRST, SECOND]) await halab(lab, 'destroy');
  }
}
console.log(`${counts.passed} passed, ${counts.failed} failed`);
process.exitCode = counts.failed === 0 ? 0 : 1;
