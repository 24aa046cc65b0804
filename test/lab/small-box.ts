import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

export const sha256 = (content: string | Buffer): string =>
  createHash('sha256').update(content).digest('hex');

/** Writes a box file as the builds pack it, but for its size: a tar of an image and its manifest. */
export function writeSmallBox(
  file: string,
  {
    image = 'the image',
    told = image,
    madeFrom = 'ab'.repeat(32),
    kind,
    arch,
    packages,
    pressed = false,
  }: {
    image?: string;
    /** What the manifest is made for, where it is not the image. */
    told?: string;
    madeFrom?: string;
    /** What it is for; boxes for the rootless lab do not say it. */
    kind?: string;
    arch?: string;
    packages?: Readonly<Record<string, string>>;
    pressed?: boolean;
  } = {},
): void {
  const folder = `${file}.content`;
  mkdirSync(folder, { recursive: true });
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(join(folder, 'box.img'), image);
  writeFileSync(
    join(folder, 'manifest.json'),
    JSON.stringify({
      name: 'halab/debian13',
      ...(kind === undefined ? {} : { for: kind }),
      arch,
      hash: madeFrom,
      sha256: { 'box.img': sha256(told) },
      ...(packages === undefined ? {} : { packages }),
    }),
  );
  execFileSync('tar', ['-C', folder, pressed ? '-czf' : '-cf', file, 'box.img', 'manifest.json']);
}
