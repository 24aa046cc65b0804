import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Puts the libraries' licences beside their code, as these ask for: hardly any has it in the code itself. */
export const licences = (fileName) => ({
  name: 'licences',
  generateBundle(_, bundle) {
    const modules = Object.values(bundle).flatMap(({ moduleIds }) => moduleIds ?? []);
    const folders = modules.flatMap(
      (id) => /^.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+/.exec(id) ?? [],
    );
    const texts = [...new Set(folders)].sort().map((folder) => {
      const { name, version, license, author } = JSON.parse(
        readFileSync(join(folder, 'package.json'), 'utf8'),
      );
      const file = readdirSync(folder).find((one) => /^licen[cs]e/i.test(one));
      // Some only name it.
      const text =
        file === undefined
          ? `${license}, by ${author?.name ?? author}`
          : readFileSync(join(folder, file), 'utf8').trim();
      return `${name} ${version}\n\n${text}\n`;
    });
    this.emitFile({
      type: 'asset',
      fileName,
      source: texts.join(`\n${'-'.repeat(78)}\n\n`),
    });
  },
});
