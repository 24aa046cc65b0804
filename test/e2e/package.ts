// Tests the npm package as users get it: packs and lints it, installs it into an empty prefix,
// makes that read-only, and runs it from there and through npx. Needs no VM and no registry. As
// root, it creates a temporary user. It takes about a minute.
//
//   node test/e2e/package.ts

import assert from 'node:assert/strict';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { marked } from 'marked';
import { publint } from 'publint';
import { formatMessage } from 'publint/utils';
import { $ } from 'zx';
import { createLabState, labFiles, writeLab } from '../../src/lab/state/lab.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const asRoot = process.getuid?.() === 0;
const user = `halab-e2e-p${process.pid}`;
const baseDir = mkdtempSync(join(asRoot ? '/srv' : tmpdir(), 'halab-package-'));
const home = join(baseDir, 'home');
const prefix = join(baseDir, 'prefix');
const installed = join(prefix, 'lib', 'node_modules', 'halab');

/**
 * Runs a shell script in a login session of the user, asserts exit code 0, and returns its output.
 */
async function runAsUser(script: string) {
  const input = `exec 2>&1; cd ~; export LANG=C.UTF-8 PATH=${prefix}/bin:$PATH\n${script}`;
  const run = $({ nothrow: true, quiet: true, input });
  const { stdout, exitCode } = await (asRoot
    ? run`su - ${user} -s /bin/bash -c ${'bash -s'}`
    : run`env -i HOME=${home} PATH=${process.env.PATH} bash -s`);
  assert.equal(exitCode, 0, `${script}\n${stdout}`);
  return stdout;
}

function reportOk(title: string): void {
  console.log(`ok: ${title}`);
}

async function pack() {
  await $({ cwd: root, quiet: true })`npm pack --pack-destination ${baseDir}`;
  const tarball = join(baseDir, `halab-${version}.tgz`);
  const { messages, pkg } = await publint({
    pack: { tarball: new Uint8Array(readFileSync(tarball)).buffer },
  });
  assert.deepEqual(
    messages.map((message) => formatMessage(message, pkg, { color: false })),
    [],
  );
  reportOk('publint reports no problems');
  return tarball;
}

/**
 * Checks for missing files, because npm omits symlinks and certain names regardless of
 * package.json.
 */
async function assertNoFileIsMissing() {
  const parts = [
    'completion',
    'deploy/systemd',
    'lessons',
    'scenarios',
    'vagrant',
    'src/*.py',
    'src/*.sh',
    'src/app/*.css',
  ];
  const { stdout } = await $({ cwd: root, quiet: true })`git ls-files -z ${parts}`;
  const missing = stdout.split('\0').filter((file) => !existsSync(join(installed, file)));
  assert.deepEqual(missing, []);
  reportOk('the package has every lesson, box, completion and shell script file');
}

/** Lists the relative paths that a Markdown text links to. Text in code blocks is not a link. */
function listRelativeLinks(markdown: string): string[] {
  const targets: string[] = [];
  marked.walkTokens(marked.lexer(markdown), (token) => {
    if (token.type === 'link' || token.type === 'image') targets.push(token.href);
  });
  return targets.flatMap((target) => /^(?![a-z]+:)[^#]+/.exec(target)?.[0] ?? []);
}

/**
 * Checks that every relative link in the package's Markdown files points to a file in the package.
 */
function assertLinksResolve() {
  const pages = readdirSync(installed, { recursive: true, encoding: 'utf8' }).filter((file) =>
    file.endsWith('.md'),
  );
  const dead = pages.flatMap((page) =>
    listRelativeLinks(readFileSync(join(installed, page), 'utf8'))
      .map((link) => join(installed, dirname(page), link))
      .filter((file) => !existsSync(file))
      .map((file) => `${page}: ${relative(installed, file)}`),
  );
  assert.deepEqual(dead, []);
  reportOk(`all links in the ${pages.length} Markdown files resolve`);
}

/** Compares each SBOM with the packages that the source maps of the same bundle refer to. */
function assertSbomListsBundledPackages(): void {
  for (const bundleDir of ['dist/bundle', 'dist/web/page'].map((dir) => join(installed, dir))) {
    const readJson = (file: string) => JSON.parse(readFileSync(join(bundleDir, file), 'utf8'));
    const bundled = readdirSync(bundleDir, { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.js.map'))
      .flatMap((file): string[] => readJson(file).sources)
      .flatMap((source) => /^.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(source)?.[1] ?? []);
    const listed = readJson('sbom.cdx.json').components.map(
      ({ group, name }: { group?: string; name: string }) => (group ? `${group}/${name}` : name),
    );
    assert.notDeepEqual(bundled, []);
    assert.deepEqual(
      [...new Set(bundled)].filter((name) => !listed.includes(name)),
      [],
    );
  }
  reportOk('the SBOMs list every package in the source maps');
}

/** Lists every installed file with its size and modification time, to detect writes. */
const listInstalledFiles = async () =>
  (await $({ quiet: true })`find ${prefix} -printf ${'%p %s %T@\n'}`).stdout;

async function runCommands(tarball: string) {
  assert.equal(await runAsUser('halab --version'), `${version}\n`);
  assert.match(await runAsUser('halab lessons'), /Host names and virtual IP addresses/);
  assert.match(await runAsUser('halab glossary quorum'), /quorum/i);
  assert.match(await runAsUser('halab lesson lint'), /: no problems\./);
  assert.match(await runAsUser('halab completion bash'), /_halab/);
  assert.match(await runAsUser('halab help boxes'), /halab box export/);
  assert.ok(existsSync(join(prefix, 'share/man/man1/halab.1')));
  // Exit code 3 means that the host lacks a requirement, which is not a problem of the package.
  assert.match(await runAsUser('halab doctor || [ $? -eq 3 ]'), /Operating system/);
  reportOk('the commands work from a read-only installation');
  const cloneHash = (await $({ quiet: true })`${join(root, 'vagrant/box/build.sh')} --print-hash`)
    .stdout;
  assert.equal(await runAsUser(`${installed}/vagrant/box/build.sh --print-hash`), cloneHash);
  reportOk('the box hash matches that of the clone');
  if ((await $({ nothrow: true, quiet: true })`vagrant --version`).exitCode === 0) {
    // A lab without a box or VMs is enough for Vagrant to load the provider and call the engine.
    process.env.HALAB_HOME = join(home, 'data');
    const lab = writeLab(createLabState('default', { box: 'none', complete: true }));
    for (const suffix of ['', '.pub']) writeFileSync(labFiles.key(lab) + suffix, 'unused');
    if (asRoot) await $`chown -R ${user}: ${home}`;
    const states = await runAsUser('HALAB_HOME=~/data halab vagrant status');
    assert.match(states, /node1 +not created/);
    reportOk('Vagrant reads the Vagrantfile');
  }
  assert.equal(
    await runAsUser(`npx --offline --yes --package=${tarball} halab --version`),
    `${version}\n`,
  );
  reportOk('npx runs the package');
}

try {
  chmodSync(baseDir, 0o755);
  if (asRoot) await $`useradd --create-home --home-dir ${home} --shell /bin/bash ${user}`;
  else mkdirSync(home);
  const tarball = await pack();
  mkdirSync(prefix);
  if (asRoot) await $`chown ${user}: ${prefix}`;
  await runAsUser(`npm install --offline --global --prefix ${prefix} ${tarball}`);
  reportOk('the package installs without a registry');
  await assertNoFileIsMissing();
  assertLinksResolve();
  assertSbomListsBundledPackages();
  await $`chmod -R a-w ${prefix}`;
  const before = await listInstalledFiles();
  await runCommands(tarball);
  assert.equal(await listInstalledFiles(), before);
  reportOk('nothing was written to the installation');
} finally {
  if (asRoot) await $({ nothrow: true })`userdel ${user}`;
  await $`chmod -R u+w ${baseDir}`;
  rmSync(baseDir, { recursive: true, force: true });
}
