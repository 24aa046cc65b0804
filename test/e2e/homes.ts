// Tests halab on unusual hosts and home directories. Run it as root on Debian. It takes about ten
// minutes.
//
//   node test/e2e/homes.ts
//
// - A new user with a home of mode 0700 and umask 077 builds the box through a proxy that needs a
//   password, while /var/tmp is mounted noexec and apt does not trust Debian's keys.
// - Another user has already created the build directory, or there is too little disk space.
// - A lab runs in a long home path that contains a space, Cyrillic characters and , ' & %.
//
// The test creates two users, works in a private mount namespace, and removes what it created.

import { chmodSync, cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { $ } from 'zx';
import { log } from './log.ts';

$.verbose = false;
if (process.getuid?.() !== 0)
  throw new Error('This test needs root to create users and mount file systems.');
const root = fileURLToPath(new URL('../..', import.meta.url));
const self = fileURLToPath(import.meta.url);
// Run again in a private mount namespace, so that the mounts disappear with the process.
if (process.env.HALAB_E2E_INSIDE === undefined) {
  const inside = $({
    nothrow: true,
    stdio: 'inherit',
    env: { ...process.env, HALAB_E2E_INSIDE: '1' },
  });
  process.exit(
    (
      await inside`unshare --mount --propagation private ${process.execPath} ${process.execArgv} ${self}`
    ).exitCode,
  );
}

function expectMatch(title: string, text: string, pattern: RegExp): void {
  if (!pattern.test(text)) throw new Error(`${title}: ${pattern} not found in:\n${text}`);
  log(`ok: ${title}`);
}

// Every user can reach /srv, and the test mounts other file systems over /tmp.
const baseDir = mkdtempSync('/srv/halab-homes-');
chmodSync(baseDir, 0o755);
const plainUser = { name: `halab-e2e-a${process.pid}`, home: join(baseDir, 'ada') };
const oddUser = {
  name: `halab-e2e-b${process.pid}`,
  home: join(baseDir, "Ада d'Arc, R&D 100%d", 'long'.repeat(30)),
};
type User = typeof plainUser;
const users = [plainUser, oddUser];

/**
 * Runs a shell script in a login session of the user. Returns the combined output and exit code.
 */
async function runAs({ name }: User, script: string) {
  const text = `exec 2>&1; umask 077; cd ~/halab; export LANG=C.UTF-8\n${script}`;
  const { stdout, exitCode } = await $({
    nothrow: true,
    input: text,
  })`su - ${name} -s /bin/bash -c ${'bash -s'}`;
  return { text: stdout, exitCode };
}
const halab = (user: User, args: string) => runAs(user, `node dist/main.js ${args}`);
async function runHalabOrThrow(user: User, args: string) {
  const { text, exitCode } = await halab(user, args);
  if (exitCode !== 0) throw new Error(`halab ${args} exited with code ${exitCode}:\n${text}`);
  return text;
}

/**
 * Credentials that the proxy below requires. The proxy counts the packages that pass through it.
 */
const authorization = `Basic ${Buffer.from('ada:secret').toString('base64')}`;
let packageCount = 0;
const proxy = createServer((incoming, response) => {
  if (incoming.headers['proxy-authorization'] !== authorization) {
    response.writeHead(407, { 'proxy-authenticate': 'Basic realm="proxy"' }).end();
    return;
  }
  if (incoming.url?.endsWith('.deb')) packageCount += 1;
  const { 'proxy-authorization': _, 'proxy-connection': __, ...headers } = incoming.headers;
  request(incoming.url ?? '', { method: incoming.method, headers }, (upstream) => {
    response.writeHead(upstream.statusCode ?? 502, upstream.headers);
    upstream.pipe(response);
  })
    .on('error', (error) => response.writeHead(502).end(String(error)))
    .end();
});

/**
 * Bind-mounts a copy of a directory over it, in this mount namespace only. Returns the copy's path.
 */
async function mountCopy(dir: string, name: string) {
  const copy = join(baseDir, name);
  cpSync(dir, copy, { recursive: true });
  await $`mount --bind ${copy} ${dir}`;
  return copy;
}

async function createUser({ name, home }: User) {
  await $`useradd --create-home --home-dir ${home} -K HOME_MODE=0700 --shell /bin/bash ${name}`;
  // The user gets a copy of the built clone and no access to root's other files.
  mkdirSync(join(home, 'halab'));
  for (const part of ['dist', 'src', 'lessons', 'vagrant', 'node_modules', 'package.json'])
    cpSync(join(root, part), join(home, 'halab', part), { recursive: true });
  await $`chown -R ${name}: ${home}`;
}

async function removeUser(user: User) {
  const { name } = user;
  if ((await $({ nothrow: true })`id -u ${name}`).exitCode !== 0) return;
  await halab(user, 'destroy --all --yes');
  await halab(user, 'box remove');
  await $`userdel --remove ${name}`;
}

/** Returns why halab would use the builder VM. An invalid mirror then ends the build at once. */
async function readBuilderVmReason() {
  const { text } = await runAs(plainUser, 'HALAB_DEBIAN_MIRROR=none node dist/main.js box build');
  return text.replace(/\s+/g, ' ');
}

async function testNoUsableBuildDir() {
  await $`mount -t tmpfs -o noexec,size=5g,mode=1777 tmpfs /tmp`;
  const dir = `/var/tmp/halab-build-${(await $`id -u ${plainUser.name}`).stdout.trim()}`;
  for (const trap of [`mkdir -m 0777 ${dir}`, `ln -s /tmp ${dir}`]) {
    await runAs(oddUser, trap);
    const reason = await readBuilderVmReason();
    await $`rm -r ${dir}`;
    expectMatch(
      `the directory is not used after: ${trap}`,
      reason,
      /\/var\/tmp: another user owns/,
    );
  }
  await $`mount -t tmpfs -o size=100m,mode=1777 tmpfs /var/tmp`;
  const reason = await readBuilderVmReason();
  await $`umount /var/tmp /tmp`;
  expectMatch(
    'too little space is reported',
    reason,
    /\/var\/tmp: the directory has \d+ MiB free, but building the Vagrant box needs 4096 MiB/,
  );
  expectMatch(
    'noexec is reported',
    reason,
    / \/tmp: the directory is on a file system that is mounted noexec/,
  );
}

async function testBuildThroughProxy() {
  const settings = await mountCopy('/etc/apt/apt.conf.d', 'apt.conf.d');
  const { port } = proxy.address() as AddressInfo;
  const certificates = join(plainUser.home, 'ca.pem');
  await runAs(plainUser, `cp /etc/ssl/certs/ca-certificates.crt ${certificates}`);
  writeFileSync(
    join(settings, '99halab-e2e'),
    `Acquire::http::Proxy "http://ada:secret@127.0.0.1:${port}/";\nAcquire::https::CaInfo "${certificates}";\n`,
  );
  await $`mount -t tmpfs -o noexec,size=6g,mode=1777 tmpfs /var/tmp`;
  // Hide Debian's keys, which Ubuntu does not have.
  const keyDirs = ['/usr/share/keyrings', '/etc/apt/trusted.gpg.d'];
  for (const dir of keyDirs) await $`mount -t tmpfs tmpfs ${dir}`;
  await runHalabOrThrow(plainUser, 'box build');
  await $`umount /var/tmp /etc/apt/apt.conf.d ${keyDirs}`;
  expectMatch('the packages came through the proxy', String(packageCount), /^[1-9]\d\d$/);
}

async function testOddHomePath() {
  const data = '.local/share/halab';
  mkdirSync(join(oddUser.home, data), { recursive: true });
  cpSync(join(plainUser.home, data, 'boxes'), join(oddUser.home, data, 'boxes'), {
    recursive: true,
  });
  await $`chown -R ${oddUser.name}: ${oddUser.home}`;
  await runHalabOrThrow(oddUser, 'up --yes --machines 2');
  expectMatch('status', await runHalabOrThrow(oddUser, 'status'), /node2 .*running/);
  await runHalabOrThrow(oddUser, 'checkpoint save a');
  await runHalabOrThrow(oddUser, 'shell node1 -- sudo touch /root/x');
  await runHalabOrThrow(oddUser, '--yes checkpoint restore a');
  expectMatch(
    'restored',
    (await halab(oddUser, 'shell node1 -- sudo ls /root/x')).text,
    /No such file/,
  );
  await runHalabOrThrow(oddUser, 'down');
  await runHalabOrThrow(oddUser, 'up --yes');
  await runHalabOrThrow(oddUser, 'destroy --yes');
  // An exited process stays in the list as a zombie (state Z) until its parent reaps it.
  const all = (await $({ nothrow: true })`ps -u ${oddUser.name} -o stat=,args=`).stdout.split('\n');
  const left = all.filter((line) => !line.startsWith('Z')).join('\n');
  expectMatch('nothing is left running', left, /^(?!.*(qemu|lab-daemon))/s);
}

let failed = false;
try {
  await $({ cwd: root })`npm run --silent build`;
  await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve));
  for (const user of users) await createUser(user);
  log(`created the users ${users.map(({ name }) => name).join(' and ')} in ${baseDir}`);
  for (const part of [testNoUsableBuildDir, testBuildThroughProxy, testOddHomePath]) {
    log(part.name);
    await part();
  }
  log('all checks passed');
} catch (error) {
  failed = true;
  log(error instanceof Error ? error.message : String(error));
} finally {
  for (const user of users) await removeUser(user);
  proxy.close();
  rmSync(baseDir, { recursive: true });
}
process.exit(failed ? 1 : 0);
