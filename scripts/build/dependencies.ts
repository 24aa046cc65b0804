import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { Plugin } from 'rolldown';
import sbom from 'rollup-plugin-sbom';

/**
 * Returns the plugins that describe the npm packages in a bundle. They write LICENSES.txt and a
 * CycloneDX SBOM, sbom.cdx.json.
 * @param dir Where to write the files, relative to the bundle's output directory.
 */
export const describeDependencies = (dir: string): Plugin[] => [
  collectLicenses(posix.join(dir, 'LICENSES.txt')),
  {
    name: 'quiet-sbom',
    // The SBOM plugin logs each build tool that it finds, and warns that Rollup is not installed.
    onLog: (level, { plugin, message }) =>
      !(plugin === 'rollup-plugin-sbom' && (level !== 'warn' || message.includes('tool "rollup"'))),
  },
  sbom({
    outDir: dir,
    outFilename: 'sbom.cdx',
    outFormats: ['json'],
    includeWellKnown: false,
    saveTimestamp: false,
  }) as Plugin,
];

/** Writes the license texts of the bundled packages, which their terms require us to ship. */
const collectLicenses = (fileName: string): Plugin => ({
  name: 'licenses',
  generateBundle(_, bundle) {
    const packageDirs = Object.values(bundle)
      .flatMap((output) => (output.type === 'chunk' ? output.moduleIds : []))
      .flatMap((id) => /^.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+/.exec(id) ?? []);
    const licenses = [...new Set(packageDirs)].sort().map(readLicense);
    this.emitFile({ type: 'asset', fileName, source: licenses.join(`\n${'-'.repeat(78)}\n\n`) });
  },
});

/** Returns a package's name, version and license text, or the license name if it has no file. */
function readLicense(packageDir: string): string {
  const { name, version, license, author } = JSON.parse(
    readFileSync(join(packageDir, 'package.json'), 'utf8'),
  );
  const file = readdirSync(packageDir).find((entry) => /^licen[cs]e/i.test(entry));
  const text =
    file === undefined
      ? `${license}, by ${author?.name ?? author}`
      : readFileSync(join(packageDir, file), 'utf8').trim();
  return `${name} ${version}\n\n${text}\n`;
}
