/** Reads the source files that reports may show: those of the user's project, unless git ignores them, and no package's. */
import { readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, isAbsolute, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { SourceReader } from '../../explain/reruns/handler-lines.ts';
import type { FileCoverage } from '../../sim/search/coverage/line-coverage.ts';
import { hostMask } from '../../sim/secrets/host-variables.ts';
import { Mask } from '../../sim/secrets/mask.ts';
import { textDigest } from '../../sim/trace/digest.ts';
import { readText } from '../host/files.ts';
import { secretsOfBundle, secretsOfFile } from '../load/secrets.ts';
import { findUp } from '../host/find-up.ts';
import type { LoadedScenario } from '../load/loaded-scenario.ts';
import { isIgnoredFile } from '../host/gitignore.ts';

/** A larger file is probably generated. */
const MAX_FILE_BYTES = 200_000;
const CODE = /\.[cm]?[jt]sx?$/;

function isInside(folder: string, path: string): boolean {
  const name = relative(folder, path);
  return !isAbsolute(name) && name.split(sep)[0] !== '..';
}

/** The project is the scenario's repository, or else its package, or else the current folder if that contains it. */
function projectOf(folder: string): string {
  const outer = isInside(process.cwd(), folder) ? process.cwd() : folder;
  return findUp(folder, ['.git']) ?? findUp(folder, ['package.json']) ?? outer;
}

/** Returns undefined for a bundled scenario. */
export function projectSources({ file, folder }: Pick<LoadedScenario, 'file' | 'folder'>): SourceReader | undefined {
  if (file === undefined && folder === undefined) return undefined;
  return (location) => {
    try {
      const path = realpathSync(location.startsWith('file:') ? fileURLToPath(location) : location);
      const project = projectOf(file === undefined ? realpathSync(folder as string) : dirname(realpathSync(file)));
      const parts = relative(project, path).split(sep);
      if (!isInside(project, path) || parts.includes('node_modules') || !CODE.test(path)) return undefined;
      if (statSync(path).size > MAX_FILE_BYTES || isIgnoredFile(path)) return undefined;
      return { name: parts.join('/'), text: readFileSync(path, 'utf8') };
    } catch {
      // A source map can name a file that does not exist.
      return undefined;
    }
  };
}

/** Returns the masked texts of the files that have code that never ran. A file that has changed since the search is left out. */
export function coveredSources(one: LoadedScenario, files: readonly FileCoverage[]): Record<string, string> {
  const read = projectSources(one);
  const sources: Record<string, string> = {};
  const mask = new Mask().add(secretsOfBundle(one.bundle ?? ''));
  for (const { file, digest, neverRan } of files) {
    const path = resolve(dirname(one.file ?? ''), file);
    if (neverRan.length === 0 || read?.(path) === undefined) continue;
    const text = readText(path, 'scenario file');
    const masked = hostMask().text(mask.add(secretsOfFile(path, text)).text(text));
    // Masking a secret of several lines moves the later ones.
    if (textDigest(text) === digest && masked.split('\n').length === text.split('\n').length) sources[file] = masked;
  }
  return sources;
}
