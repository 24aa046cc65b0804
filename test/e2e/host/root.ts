// Caches the root file system of another distribution, and copies host settings and the box into
// it.

import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  chmodSync,
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { collectOutput, spawnInNamespace, TestFailure } from './namespace.ts';

const makeScript = fileURLToPath(new URL('make-root.sh', import.meta.url));

/** halab's box directory, relative to the root file system. */
const boxesDir = 'root/.local/share/halab/boxes';
const boxFile = 'halab-debian13.box';

/**
 * Returns the path of the distribution's cached root file system. Creates it first if there is none
 * that was made from the same inputs.
 * @throws TestFailure with the output of make-root.sh.
 */
export async function ensureRoot(cacheDir: string, distribution: string): Promise<string> {
  const inputs = createHash('sha256')
    .update(distribution + process.version)
    .update(readFileSync(makeScript));
  const root = join(cacheDir, `${distribution}-${inputs.digest('hex').slice(0, 12)}`);
  if (existsSync(root)) return root;
  mkdirSync(cacheDir, { recursive: true });
  // Remove root file systems made from older inputs, and leftovers of interrupted runs.
  for (const old of readdirSync(cacheDir).filter((entry) => entry.startsWith(`${distribution}-`)))
    rmSync(join(cacheDir, old), { recursive: true });
  const partial = `${root}.partial`;
  const maker = spawnInNamespace('--mount-proc', makeScript, distribution, partial);
  const getOutput = collectOutput(maker);
  const code = await new Promise((resolve) => maker.once('close', resolve));
  if (code !== 0) throw new TestFailure(`Could not create the root file system:\n${getOutput()}`);
  renameSync(partial, root);
  return root;
}

/** Copies a host file to the same path in the overlay's upper layer. */
export function copyHostFile(layer: string, file: string): void {
  mkdirSync(dirname(join(layer, file)), { recursive: true });
  copyFileSync(file, join(layer, file));
}

/**
 * Copies the user's npm settings, proxies and certificates, so that npm reaches its registry from
 * inside the root file system.
 * @returns The environment variables that npm needs there.
 */
export function copyNpmSettings(root: string, layer: string): NodeJS.ProcessEnv {
  const readNpmConfig = (name: string) => {
    const value = spawnSync('npm', ['config', 'get', name], { encoding: 'utf8' }).stdout.trim();
    return ['', 'null', 'undefined'].includes(value) ? null : value;
  };
  const environment: NodeJS.ProcessEnv = {};
  for (const name of ['registry', 'cafile', 'proxy', 'https-proxy', 'noproxy']) {
    const value = readNpmConfig(name);
    if (value !== null) environment[`npm_config_${name.replace('-', '_')}`] = value;
  }
  for (const name of ['NODE_EXTRA_CA_CERTS', 'http_proxy', 'https_proxy', 'no_proxy'])
    if (process.env[name]) environment[name] = process.env[name];
  for (const file of [environment.npm_config_cafile, environment.NODE_EXTRA_CA_CERTS])
    if (file !== undefined && existsSync(file) && !existsSync(join(root, file)))
      copyHostFile(layer, file);
  const settings = readNpmConfig('userconfig');
  if (settings !== null && existsSync(settings)) {
    copyFileSync(settings, join(layer, 'root/.npmrc'));
    chmodSync(join(layer, 'root/.npmrc'), 0o600);
  }
  // Certificates that the host trusts in addition to the distribution's. See
  // update-ca-certificates(8).
  const trusted = '/usr/local/share/ca-certificates';
  if (existsSync(trusted)) cpSync(trusted, join(layer, trusted), { recursive: true });
  return environment;
}

/**
 * Copies a box into the layer from the first halab home that has it. Returns false if none does.
 */
export function copyCachedBox(layer: string, hash: string, homes: readonly string[]): boolean {
  const from = homes
    .map((home) => join(home, 'boxes', hash, boxFile))
    .find((file) => existsSync(file));
  if (from === undefined) return false;
  const to = join(layer, boxesDir, hash, boxFile);
  mkdirSync(dirname(to), { recursive: true });
  copyFileSync(from, to);
  return true;
}

/**
 * Copies the box that was built in the layer to a halab home, so that the next run can reuse it.
 */
export function cacheBox(layer: string, hash: string, home: string): void {
  const target = join(home, 'boxes', hash);
  rmSync(target, { recursive: true, force: true });
  mkdirSync(dirname(target), { recursive: true });
  cpSync(join(layer, boxesDir, hash), target, { recursive: true });
}
