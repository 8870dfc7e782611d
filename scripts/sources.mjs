/** Lists the source files of a build, with a digest of each. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const ROOT = fileURLToPath(new URL('..', import.meta.url));

/**
 * Minification settings for code that Node compiles at each start. Identifiers are kept for messages and stack traces.
 * Lines stay short, because Node prints the line on which an error was thrown.
 */
export const SHORT = { minifyWhitespace: true, minifySyntax: true, lineLimit: 280 };

const FOLDERS = [
  'sim',
  'models',
  'project',
  'design',
  'learn',
  'scenarios',
  'explain',
  'reports',
  'testing',
  'programs',
  'services',
  'compose',
  'harness',
  'entries',
  'cli',
  'bench',
  'scripts',
];
const CONFIG_FILES = ['package.json', 'package-lock.json', 'tsconfig.json', 'tsconfig.build.json'];

/** These folders run from their sources and do not affect the build. */
const UNBUILT = /^scripts\/|^bench\/real-bugs$/;

const filesIn = (folder) =>
  readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (entry.isFile()) return [path];
    return entry.isDirectory() && !UNBUILT.test(path) ? filesIn(path) : [];
  });

/** @returns {Record<string, string>} The digests by path from the root, sorted. */
export function sourceDigests() {
  const files = FOLDERS.flatMap(filesIn);
  return Object.fromEntries(
    [...files, ...CONFIG_FILES].sort().map((file) => [
      file,
      createHash('sha256')
        .update(readFileSync(join(ROOT, file)))
        .digest('hex')
        .slice(0, 16),
    ]),
  );
}
