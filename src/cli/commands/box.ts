import { statSync } from 'node:fs';
import { isIPv4 } from 'node:net';
import { basename, resolve } from 'node:path';
import {
  type Box,
  boxesOfUser,
  boxOf,
  commandFor,
  inputsOf,
  isBuilt,
  wantedBox,
} from '../../lab/box.ts';
import { billOfMaterials } from '../../lab/box-bom.ts';
import { buildBox, removeBoxes } from '../../lab/box-build.ts';
import { type BoxManifest, readBoxFile } from '../../lab/box-file.ts';
import { boxServer } from '../../lab/box-serve.ts';
import { exportBox, sourceOf, sumOfFile, takeBox } from '../../lab/box-store.ts';
import { labNames } from '../../lab/lab.ts';
import { withLock } from '../../lab/lock.ts';
import { usualProvider } from '../../lab/providers/index.ts';
import {
  type Arch,
  archesOf,
  type ProviderName,
  providerNames,
} from '../../lab/providers/names.ts';
import { ExitCode, HalabError, usageError } from '../../util/errors.ts';
import { onAbort } from '../../util/interruption.ts';
import { listenOn } from '../../util/listening.ts';
import { hostOf, ownAddresses } from '../../util/own-addresses.ts';
import { formatShellCommand } from '../../util/quote.ts';
import { Interrupted } from '../terminal/prompt.ts';
import { renderBox } from '../terminal/render.ts';
import { type GlobalOptions, say, sayJson } from './context.ts';
import { interruption } from './ctrl-c.ts';
import { withProgress } from './with-progress.ts';

interface Which {
  readonly for?: ProviderName;
  readonly arch?: Arch;
}

/**
 * The box that options mean: that of the machines which are usual here, unless they say otherwise.
 * @throws HalabError (exit 2) when there is none for that processor.
 */
function boxMeant({ arch, for: kind = usualProvider(process.platform, arch) }: Which): Box {
  if (arch !== undefined && !archesOf(kind).includes(arch))
    throw usageError(
      `There is no box for ${arch} of the kind "${kind}": QEMU alone runs those.`,
      `Say: --for qemu --arch ${arch}`,
    );
  return wantedBox(kind, arch);
}

export async function boxBuild(
  _global: GlobalOptions,
  options: Which & { force: boolean; json: boolean },
): Promise<ExitCode> {
  const signal = interruption();
  const box = boxMeant(options);
  await withLock('box.build', 'building the base box', () =>
    withProgress(
      options.json,
      (emit) => buildBox(box, emit, { force: options.force, signal }),
      null,
    ),
  );
  const use =
    box.for === 'qemu'
      ? `Machines of it, here or where you bring it: ${formatShellCommand(['halab', 'up', '--box', box.file])}`
      : `With plain Vagrant: ${formatShellCommand(['vagrant', 'box', 'add', '--name', 'halab/debian13', box.file])}`;
  if (options.json) sayJson(box);
  else say(`The box is ${box.file}\n${use}`);
  return ExitCode.success;
}

/** Says what is in a box, after it was compared with its manifest. */
export async function boxShow(
  _global: GlobalOptions,
  named: string | undefined,
  options: Which & { json: boolean; sbom: boolean },
): Promise<ExitCode> {
  const wanted = boxMeant(options);
  if (named === undefined && !isBuilt(wanted))
    throw usageError('That box is not built yet.', commandFor(wanted));
  const file = resolve(named ?? wanted.file);
  const manifest = await whatIsIn(file, interruption());
  if (options.sbom) {
    sayJson(billOfMaterials(manifest));
    return ExitCode.success;
  }
  const { hash, for: kind, arch, packages } = manifest;
  const isOfThisHalab = hash === wantedBox(kind, arch).hash;
  const { size } = statSync(file);
  const sha256 = await sumOfFile(file);
  if (options.json) {
    const inputs = isOfThisHalab ? inputsOf(kind) : null;
    sayJson({
      ...boxOf(hash, kind, arch),
      file,
      bytes: size,
      sha256,
      inputs,
      files: manifest.sha256,
      packages,
    });
    return ExitCode.success;
  }
  say(
    renderBox(packages, [
      ['Box', boxOf(hash, kind).name],
      ['File', `${file} (${Math.round(size / 1e6)} MB)`],
      ['SHA-256', sha256],
      ['For', `${kind}, ${arch}`],
      [
        'Made from',
        `${isOfThisHalab ? 'the inputs of this halab' : 'the inputs of another version of halab'}, whose hash is ${hash}`,
      ],
      ['Packages', String(Object.keys(packages).length)],
    ]),
  );
  return ExitCode.success;
}

async function whatIsIn(file: string, signal: AbortSignal): Promise<BoxManifest> {
  try {
    return await readBoxFile(file, { signal });
  } catch (error) {
    if (signal.aborted) throw new Interrupted();
    throw new HalabError('What is in the box cannot be said.', {
      reason: `${file}: ${(error as Error).message}`,
      next: 'Build one: halab box build',
      cause: error,
    });
  }
}

export async function boxExport(
  _global: GlobalOptions,
  file: string,
  options: Which & { json: boolean },
): Promise<ExitCode> {
  const signal = interruption();
  const copy = await withProgress(
    options.json,
    (emit) => exportBox(boxMeant(options), file, emit, signal),
    null,
  );
  if (options.json) sayJson(copy);
  else
    say(
      `${copy.sha256}  ${copy.file}\nOn the other computer: ${formatShellCommand(['halab', 'box', 'import', basename(copy.file)])}`,
    );
  return ExitCode.success;
}

export async function boxImport(
  _global: GlobalOptions,
  named: string,
  options: { sha256?: string; json: boolean },
): Promise<ExitCode> {
  const { json, ...rest } = options;
  const source = sourceOf(named, usualProvider());
  const signal = interruption();
  const box = await withProgress(json, (emit) => takeBox(source, emit, { signal, ...rest }), null);
  if (json) sayJson(box);
  else say(`The box is ${box.file}\nMachines of it: ${startOf(box)}`);
  return ExitCode.success;
}

/** What makes a lab of a box; the usual one needs no naming where this halab would have built the same. */
const startOf = (box: Box): string =>
  box.hash !== wantedBox(box.for).hash
    ? `halab up --box ${formatShellCommand([box.file])}`
    : box.for === usualProvider()
      ? 'halab up'
      : `halab up --provider ${box.for}`;

/** Hands the boxes out until it is asked to end. */
export async function boxServe(
  _global: GlobalOptions,
  { address, port }: { address: string; port: number },
): Promise<ExitCode> {
  const signal = interruption();
  const boxes = providerNames
    .flatMap((kind) => archesOf(kind).map((arch) => wantedBox(kind, arch)))
    .filter(isBuilt);
  if (boxes.length === 0) throw usageError('There is no box here yet.', 'halab box build');
  const served = await Promise.all(
    boxes.map(async (box) => ({ ...box, sha256: await sumOfFile(box.file) })),
  );
  const server = boxServer(served);
  await listenOn(server, { address, port }, 'halab box serve --address ADDRESS --port PORT');
  say(
    isLoopback(address)
      ? 'On this computer alone, until others are let in by --address 0.0.0.0:'
      : 'On the other computers:',
  );
  for (const { file, sha256 } of served)
    for (const host of hostsOf(address))
      say(`  halab box import http://${host}:${port}/${basename(file)} --sha256 ${sha256}`);
  say('Ctrl-C ends it.');
  await new Promise<void>((resolve) => onAbort(signal, resolve));
  server.close();
  server.closeAllConnections();
  return ExitCode.success;
}

const isLoopback = (address: string): boolean => /^(127\.|::1$|localhost$)/.test(address);

/** Under which addresses others reach a server: each of this computer's, where it listens at all of them. */
const hostsOf = (address: string): string[] =>
  address === '0.0.0.0' || address === '::' ? ownAddresses().filter(isIPv4) : [hostOf(address)];

export async function boxRemove(): Promise<ExitCode> {
  const labs = labNames();
  if (labs.length > 0) {
    throw usageError(
      `The box is in use by ${labs.join(', ')}.`,
      'Remove the labs first: halab destroy --all',
    );
  }
  say(`Removed: ${Math.round((await removeBoxes()) / 1e6)} MB.`);
  const others = boxesOfUser().map((name) => `  vagrant box remove ${name}`);
  if (others.length > 0) say(`Your own Vagrant still has some:\n${others.join('\n')}`);
  return ExitCode.success;
}
