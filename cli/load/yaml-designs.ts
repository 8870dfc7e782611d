/**
 * Loads YAML designs as modules. The same esbuild plugin serves this process, worker threads and HTML reports, and also
 * scenario files that import a design.
 */
import { existsSync } from 'node:fs';
import { basename, dirname, extname, resolve } from 'node:path';
import type { Plugin } from 'esbuild';
import type { Design, Problem } from '../../design/core/design.ts';
import { ConfigError } from '../../sim/base/errors.ts';
import { readText } from '../../harness/host/files.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import { classicFile } from './classic-designs.ts';
import { isYamlFile } from '../../harness/load/loaded-scenario.ts';

/** Resolves the argument of a command that takes only designs: a YAML file, or the name of a classic design. */
export function designFile(word: string): string {
  const path = classicFile(word) ?? word;
  if (isYamlFile(path)) return path;
  throw new ConfigError('design', word, 'a YAML design (.yaml or .yml), such as those of orrery list system design');
}

/** `Flash Sale.orrery.yaml` → `flash-sale`. */
export const designName = (path: string): string =>
  basename(path, extname(path))
    .replace(/\.orrery$/i, '')
    .normalize('NFKD')
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, '-')
    .replaceAll(/^-+|-+$/g, '')
    .slice(0, 60) || 'design';

/**
 * Reads and validates a design. `given` is the path to show in messages.
 * @throws Exit listing every problem with its location.
 */
export async function readDesign(path: string, given = path): Promise<Design> {
  // Imported lazily: a design can use any model, and most commands read no design.
  const { parseDesign } = await import('../../design/parse.ts');
  const { design, problems: invalid } = parseDesign(readText(path, 'design'), designName(path), true);
  const problems = invalid.length > 0 ? invalid : missingModules(design, dirname(path));
  if (problems.length === 0) return design;
  const lines = problems.map(
    ({ line, column, path: field, message }) =>
      `${given}:${line}:${column}  ${field === '' ? '' : `${field}: `}${message}`,
  );
  throw new Exit(ExitCode.usage, lines.join('\n'));
}

const EXTENSIONS = ['', '.ts', '.tsx', '.js', '.jsx'];

/** Returns the file that a `uses` entry names. As in an import, the extension is optional and `.js` may mean `.ts`. */
export const moduleFile = (folder: string, file: string): string | undefined =>
  [...EXTENSIONS.map((extension) => `${file}${extension}`), file.replace(/js(x?)$/, 'ts$1')]
    .map((one) => resolve(folder, one))
    .find((one) => existsSync(one));

/** Returns a problem for each `uses` entry whose file does not exist. */
function missingModules({ uses, places }: Design, folder: string): readonly Problem[] {
  return Object.entries(uses).flatMap(([name, file]) => {
    if (moduleFile(folder, file) !== undefined) return [];
    const path = `uses.${name}`;
    return [{ ...(places[path] as Design['places'][string]), path, message: `the file ${file} does not exist` }];
  });
}

/** Returns the source of a module whose default export is the design's scenario. */
function moduleOf(design: Design): string {
  const uses = Object.entries(design.uses);
  return [
    "import { scenarioOf } from 'orrery/design';",
    ...uses.map(([, file], i) => `import own${i} from ${JSON.stringify(file)};`),
    `export default scenarioOf(${JSON.stringify(design)}, { ${uses.map(([name], i) => `${JSON.stringify(name)}: own${i}`).join(', ')} });`,
  ].join('\n');
}

export const yamlDesignPlugin: Plugin = {
  name: 'orrery-documents',
  setup(build) {
    build.onLoad({ filter: /\.ya?ml$/i }, async ({ path }) => {
      try {
        return { contents: moduleOf(await readDesign(path)), loader: 'js', resolveDir: dirname(path) };
      } catch (error) {
        return { errors: [{ text: (error as Error).message }] };
      }
    });
  },
};
