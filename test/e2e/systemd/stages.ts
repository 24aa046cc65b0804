// The part of ../systemd.ts that runs in the VM. It follows docs/instructors/operations.md.

import assert from 'node:assert/strict';
import { execSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:tls';
import {
  type ClassroomState,
  getLinks,
  readClassroomState,
} from '../../../src/classroom/hub/state.ts';
import { getHalabHome, mainScript, packageRoot } from '../../../src/util/paths.ts';
import { waitFor } from '../../../src/util/wait.ts';
import { HubClient } from '../../classroom/client.ts';
import { log } from '../log.ts';

const HUB_URL = 'http://127.0.0.1:8614';
const SIGN_IN_FILE = '/root/learner.json';
const SEAT_DIR = '/var/lib/halab/seats-*/1';
const SERVICE_DIR = `${getHalabHome()}/service`;

const run = (command: string): string => execSync(command, { encoding: 'utf8' }).trim();
const readState = () => readClassroomState() as ClassroomState;
const readSeatPid = (): number => JSON.parse(run(`cat ${SEAT_DIR}/process.json`)).pid;
const readProgress = (): string => run(`cat ${SEAT_DIR}/home/labs/test/progress.json`);
const writeOptions = (options: string): void =>
  writeFileSync(`${SERVICE_DIR}/classroom.env`, `OPTIONS=--seats 1 --warm 0 ${options}\n`);

async function until(
  what: string,
  isTrue: () => boolean | Promise<boolean>,
  timeoutMs = 300_000,
): Promise<void> {
  const wait = { timeoutMs, intervalMs: 2000 };
  assert.ok(await waitFor(async () => (await isTrue()) || null, wait), `Timed out: ${what}`);
}

const waitForHub = () =>
  until('the hub', () =>
    fetch(`${HUB_URL}/readyz`).then(
      ({ ok }) => ok,
      () => false,
    ),
  );

/** Returns to the desk with the learner's first cookie, and waits until the seat is ready. */
async function openDesk(): Promise<HubClient> {
  await waitForHub();
  const { path, headers } = JSON.parse(readFileSync(SIGN_IN_FILE, 'utf8'));
  const learner = new HubClient(HUB_URL, path, headers);
  const view = learner.followSeat();
  await until('the seat', () => view.phase === 'ready');
  learner.closeSockets();
  return learner;
}

/** Reads the limits from the kernel. Returns the directory of the seat's slice. */
function assertLimits(): string {
  const cgroup = run(`cat /proc/${readSeatPid()}/cgroup`);
  const slice = /^0::(\/halab\.slice\/.*-1\.slice)\/[^/]+\.scope$/.exec(cgroup)?.[1];
  assert.ok(slice, cgroup);
  const limits = run(
    `cd /sys/fs/cgroup${slice} && cat memory.max memory.swap.max cpu.max pids.max`,
  );
  assert.deepEqual(limits.split('\n'), [String(400 * 2 ** 20), '0', '100000 100000', '64']);
  return `/sys/fs/cgroup${slice}`;
}

async function startClass(): Promise<void> {
  run(`chmod +x ${mainScript} && ln -s ${mainScript} /usr/local/bin/halab`);
  run(`install -d -m 700 ${SERVICE_DIR}`);
  writeOptions('');
  run(`cp ${packageRoot}/deploy/systemd/halab-classroom.service /etc/systemd/system/`);
  run('systemctl enable --now halab-classroom');
  await waitForHub();
  const request = { joinCode: readState().joinCode, name: 'Ada' };
  writeFileSync(SIGN_IN_FILE, JSON.stringify(await new HubClient(HUB_URL).signIn(request)));
  const task = { lesson: 'node-setup', task: 'names' };
  assert.equal(await (await openDesk()).postForError('api/actions/hint', task), null);
  assertLimits();
  run('systemctl daemon-reload');
  assertLimits();
  log('ok: a running seat keeps its limits after daemon-reload');
}

async function testCrashes(): Promise<void> {
  const pid = readSeatPid();
  run('systemctl kill --signal KILL halab-classroom');
  await openDesk();
  assert.equal(readSeatPid(), pid);
  log('ok: systemd restarts a killed hub, and the seat keeps running');
  const child = run(`ps --ppid ${pid} -o pid=`);
  process.kill(pid, 'SIGKILL');
  await until('a new process', () => readSeatPid() !== pid);
  await openDesk();
  assert.ok(run(`cat ${assertLimits()}/*/cgroup.procs`).split('\n').includes(child));
  log("ok: a killed seat's child survives, and shares the limits with the new process");
}

async function assertClassContinues(stops: string[]): Promise<void> {
  await openDesk();
  assert.deepEqual(run(`cat ${SEAT_DIR}/home/stops`).split('\n'), stops);
  assert.equal(readProgress(), readFileSync('/root/progress.json', 'utf8'));
  assertLimits();
}

async function testRestore(): Promise<void> {
  const uid = run(`stat -c %u ${SEAT_DIR}/home`);
  run('systemctl stop halab-classroom');
  assert.equal(run('systemctl show --value -p Result halab-classroom'), 'success');
  run('halab classroom backup /root/class.tar.gz');
  run(`halab classroom destroy --yes && rm -r ${getHalabHome()}`);
  const leftovers = run('cat /etc/passwd /etc/group /proc/mounts; ls /var/lib; losetup');
  assert.doesNotMatch(leftovers + run('find /run/systemd -path "*.control/*"'), /halab/);
  assert.equal(run('systemctl show --value -p NeedDaemonReload halab-classroom'), 'no');
  run(`useradd --system --uid ${uid} stranger`);
  run('halab classroom restore /root/class.tar.gz && systemctl start halab-classroom');
  await assertClassContinues(['saved', 'saved']);
  log('ok: a backup restores into an empty HALAB_HOME, with another user ID for the seat');
}

/** Returns the common name in the hub's certificate, or null if the hub does not answer. */
function readCertificateName(): Promise<unknown> {
  const socket = connect({ host: '127.0.0.1', port: 8614, rejectUnauthorized: false });
  return once(socket, 'secureConnect')
    .then(
      () => socket.getPeerCertificate().subject.CN,
      () => null,
    )
    .finally(() => socket.destroy());
}

async function testReload(): Promise<void> {
  const [cert, key] = [`${SERVICE_DIR}/cert.pem`, `${SERVICE_DIR}/key.pem`];
  const writeCertificate = (name: string) =>
    run(`openssl req -x509 -newkey ed25519 -noenc -subj /CN=${name} -out ${cert} -keyout ${key}`);
  const readHubPid = () => run('systemctl show --value -p MainPID halab-classroom');
  writeCertificate('old');
  writeOptions(`--cert ${cert} --key ${key}`);
  run('systemctl restart halab-classroom');
  await until('the first certificate', async () => (await readCertificateName()) === 'old');
  const pid = readHubPid();
  writeCertificate('new');
  run('systemctl reload halab-classroom');
  // After a minute, the hub would read the files without a signal.
  await until('the new certificate', async () => (await readCertificateName()) === 'new', 20_000);
  assert.equal(readHubPid(), pid);
  log('ok: systemctl reload loads a renewed certificate into the running hub');
}

function testJournal(): void {
  const journal = run('journalctl');
  assert.match(journal, /halab classroom links/);
  const state = readState();
  const tokens = Object.values(getLinks(state)).map((link) => link.replace(/.*=/, ''));
  for (const secret of [...tokens, state.joinCode, ...state.seats.map(({ key }) => key)])
    assert.ok(!journal.includes(secret));
  log('ok: the journal contains no secret');
}

if (process.argv[2] === 'before-reboot') {
  await startClass();
  await testCrashes();
  writeFileSync('/root/progress.json', readProgress());
} else {
  await assertClassContinues(['saved']);
  log('ok: a reboot saves the seat, and the learner continues with the same cookie and progress');
  await testRestore();
  await testReload();
  testJournal();
}
