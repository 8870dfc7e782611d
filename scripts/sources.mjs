/** What a build is made of, and a digest of each file. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const ROOT = fileURLToPath(new URL('..', import.meta.url));

/**
 * Of code that Node compiles at each start: names stay, for messages and stacks, and lines stay short, since Node prints the one that an
 * error was thrown in.
 */
export const SHORT = { minifyWhitespace: true, minifySyntax: true, lineLimit: 160 };

const ROOMS = ['sim', 'models', 'design', 'compat', 'scenarios', 'reports', 'programs', 'cli', 'bench', 'scripts'];
const BESIDE = ['package.json', 'package-lock.json', 'tsconfig.json', 'tsconfig.build.json'];

/** @returns {Record<string, string>} By path from the root, sorted. */
export function sourceDigests() {
  const files = ROOMS.flatMap((room) =>
    // What lies deeper in scripts/ makes the API reference, with packages of its own.
    readdirSync(join(ROOT, room), { recursive: room !== 'scripts', withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) =>
        join(entry.parentPath ?? entry.path, entry.name)
          .slice(ROOT.length)
          .replaceAll('\\', '/'),
      ),
  );
  return Object.fromEntries(
    [...files, ...BESIDE].sort().map((file) => [
      file,
      createHash('sha256')
        .update(readFileSync(join(ROOT, file)))
        .digest('hex')
        .slice(0, 16),
    ]),
  );
}
