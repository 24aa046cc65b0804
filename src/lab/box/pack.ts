import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { create } from 'tar';
import { hashFile } from '../../util/hash-file.ts';
import { type BoxManifest, boxFiles } from './archive.ts';
import { type Box, storeBoxFile } from './box.ts';
import { DISK_GIB } from './plan.ts';
import { type BuildContext, runBuildCommand } from './work-dir.ts';

/**
 * Turns the results of build.sh into the box file. The host does this, because compression is slow
 * in an emulated builder VM. Returns false if qemu-img fails.
 */
export async function packBox(
  box: Box,
  context: BuildContext,
  { lacksSecurityUpdates }: Pick<BoxManifest, 'lacksSecurityUpdates'>,
): Promise<boolean> {
  const { file, hash, arch, addons } = box;
  const cwd = join(context.workDir, 'output');
  // zstd is within a few percent of zlib's size and several times faster to read at boot.
  const convert = 'qemu-img convert -c -W -f raw -O qcow2 -o compression_type=zstd'.split(' ');
  if (!(await runBuildCommand([...convert, join(cwd, 'root.ext4'), join(cwd, 'box.img')], context)))
    return false;
  const metadata = { provider: 'halab', format: 'qcow2', virtual_size: DISK_GIB };
  writeFileSync(join(cwd, 'metadata.json'), JSON.stringify(metadata));
  const lines = readFileSync(join(cwd, 'packages'), 'utf8').trim().split('\n');
  const packages = Object.fromEntries(lines.map((line) => line.split('=')));
  const sha256: Record<string, string> = {};
  for (const name of boxFiles) sha256[name] = await hashFile(join(cwd, name), context.signal);
  const manifest = { hash, arch, addons, lacksSecurityUpdates, sha256, packages };
  writeFileSync(join(cwd, 'manifest.json'), JSON.stringify(manifest, null, 2));
  const partialFile = `${file}.part`;
  try {
    // `readBoxFile` accepts only the uncompressed, portable format.
    const options = { cwd, file: partialFile, portable: true, strict: true };
    await create(options, [...boxFiles, 'manifest.json']);
    storeBoxFile(box, partialFile);
    return true;
  } finally {
    rmSync(partialFile, { force: true });
  }
}
