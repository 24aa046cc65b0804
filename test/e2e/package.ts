// `npm run e2e:package`: the package as others get it. It is packed, linted, installed into an empty prefix by a user who
// may not write to it afterwards, and used from there, also through npx. Brings up no machine and asks no registry. As root
// it makes a user of its own and removes it again. Takes a minute.

import assert from 'node:assert/strict';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { publint } from 'publint';
import { formatMessage } from 'publint/utils';
import { $ } from 'zx';

const root = fileURLToPath(new URL('../..', import.meta.url));
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const asRoot = process.getuid() === 0;
const user = `halab-e2e-p${process.pid}`;
const place = mkdtempSync(join(asRoot ? '/srv' : tmpdir(), 'halab-package-'));
const home = join(place, 'home');
const prefix = join(place, 'prefix');
const installed = join(prefix, 'lib', 'node_modules', 'halab');

/** Runs a shell script in a login of the user's; what it printed. Anything but 0, or what is told, ends the test. */
async function as(script, { status = 0 } = {}) {
  const input = `exec 2>&1; cd ~; export LANG=C.UTF-8 PATH=${prefix}/bin:$PATH\n${script}`;
  const run = $({ nothrow: true, quiet: true, input });
  const { stdout, exitCode } = await (asRoot
    ? run`su - ${user} -s /bin/bash -c ${'bash -s'}`
    : run`env -i HOME=${home} PATH=${process.env.PATH} bash -s`);
  assert.equal(exitCode, status, `${script}\n${stdout}`);
  return stdout;
}

function ok(what) {
  console.log(`ok: ${what}`);
}

async function pack() {
  await $({ cwd: root, quiet: true })`npm pack --pack-destination ${place}`;
  const tarball = join(place, `halab-${version}.tgz`);
  const { messages, pkg } = await publint({
    pack: { tarball: new Uint8Array(readFileSync(tarball)).buffer },
  });
  assert.deepEqual(
    messages.map((message) => formatMessage(message, pkg, { color: false })),
    [],
  );
  ok('publint has nothing to say');
  return tarball;
}

/** npm leaves out links and files of some names whatever package.json says. */
async function nothingIsMissing() {
  const parts = ['completion', 'lessons', 'vagrant'];
  const { stdout } = await $({ cwd: root, quiet: true })`git ls-files -z ${parts}`;
  const missing = stdout.split('\0').filter((file) => !existsSync(join(installed, file)));
  assert.deepEqual(missing, []);
  ok('each file of the lessons, the boxes and the completion is in it');
}

/** What a text of the package links to is in the package. */
function linksLeadSomewhere() {
  const texts = readdirSync(installed, { recursive: true }).filter((file) => file.endsWith('.md'));
  const dead = texts.flatMap((text) =>
    [...readFileSync(join(installed, text), 'utf8').matchAll(/\]\((?![a-z]+:|#)([^)#\s]+)/g)]
      .map(([, link]) => join(installed, dirname(text), link))
      .filter((file) => !existsSync(file))
      .map((file) => `${text}: ${relative(installed, file)}`),
  );
  assert.deepEqual(dead, []);
  ok(`the links of its ${texts.length} texts lead to files in it`);
}

/** All that is in the package, with times: what changes when anything is written there. */
const everything = async () =>
  (await $({ quiet: true })`find ${prefix} -printf ${'%p %s %T@\n'}`).stdout;

async function use(tarball) {
  assert.equal(await as('halab --version'), `${version}\n`);
  assert.match(await as('halab lessons'), /Meet your machines/);
  assert.match(await as('halab words quorum'), /quorum/i);
  assert.match(await as('halab lesson lint'), /fine|no problem|lessons/i);
  assert.match(await as('halab completion bash'), /_halab/);
  assert.match(await as('halab help boxes'), /halab box export/);
  assert.ok(existsSync(join(prefix, 'share/man/man1/halab.1')));
  // 3 is a computer that lacks something; that is not the package's affair.
  assert.match(await as('halab doctor || [ $? -eq 3 ]'), /Node\.js/);
  ok('its commands work for a user who may not write to it');
  const own = (await $({ quiet: true })`${join(root, 'vagrant/box/build.sh')} --print-hash`).stdout;
  assert.equal(await as(`${installed}/vagrant/box/build.sh --print-hash`), own);
  ok('its box is that of the clone');
  if ((await $({ nothrow: true, quiet: true })`vagrant --version`).exitCode === 0) {
    // As halab calls Vagrant: its state lies elsewhere.
    const states = await as(
      `cd ${installed}/vagrant && VAGRANT_HOME=~/vagrant VAGRANT_DOTFILE_PATH=~/state VAGRANT_CHECKPOINT_DISABLE=1 vagrant status`,
    );
    assert.match(states, /node1 +not created/);
    ok('Vagrant reads its Vagrantfile');
  }
  assert.equal(
    await as(`npx --offline --yes --package=${tarball} halab --version`),
    `${version}\n`,
  );
  ok('npx runs it');
}

try {
  chmodSync(place, 0o755);
  if (asRoot) await $`useradd --create-home --home-dir ${home} --shell /bin/bash ${user}`;
  else mkdirSync(home);
  const tarball = await pack();
  mkdirSync(prefix);
  if (asRoot) await $`chown ${user}: ${prefix}`;
  await as(`npm install --offline --global --prefix ${prefix} ${tarball}`);
  ok('it can be installed without a registry');
  await nothingIsMissing();
  linksLeadSomewhere();
  await $`chmod -R a-w ${prefix}`;
  const before = await everything();
  await use(tarball);
  assert.equal(await everything(), before);
  ok('nothing was written into it');
} finally {
  if (asRoot) await $({ nothrow: true })`userdel ${user}`;
  await $`chmod -R u+w ${place}`;
  rmSync(place, { recursive: true, force: true });
}
