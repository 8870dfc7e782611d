/** Finds a project's files by glob. It skips node_modules, hidden folders and files that git ignores. */
import { readdirSync, statSync, type Dirent } from 'node:fs';
import { join } from 'node:path';
import picomatch from 'picomatch/posix.js';
import { isIgnored, rulesAbove, rulesIn, type Rules } from '../../harness/host/gitignore.ts';

export interface Found {
  /** The absolute paths, sorted. */
  readonly files: readonly string[];
  /** The folders that were scanned. */
  readonly folders: readonly string[];
  /** Whether the scan stopped at the folder limit, as it may in a home folder or at the root of a disk. */
  readonly isCutShort: boolean;
}

/** Scanning this many folders takes tens of milliseconds, and few projects have more. */
const MAX_FOLDERS = 1_000;

/** A folder waiting to be scanned. */
interface Waiting {
  readonly folder: string;
  /** The path from the root with a trailing slash, or '' for the root. */
  readonly inside: string;
  /** The .gitignore rules inherited from its parents. */
  readonly rules: Rules;
}

/** Returns the files below `root` that match the globs. A glob that starts with `!` excludes files. */
export function findFiles(root: string, globs: readonly string[], most = MAX_FOLDERS): Found {
  const included = globs.filter((glob) => !glob.startsWith('!')).map(normalise);
  const excluded = globs.filter((glob) => glob.startsWith('!')).map((glob) => normalise(glob.slice(1)));
  const isIncluded = matcherOf(included);
  const isExcluded = matcherOf(excluded);
  const places = included.map((glob) => picomatch.scan(glob, { unescape: true }).base);
  const files: string[] = [];
  const folders: string[] = [];
  const waiting: Waiting[] = [{ folder: root, inside: '', rules: rulesAbove(root) }];
  // Breadth-first, so that a truncated scan covers the most likely folders.
  for (let next = 0; next < waiting.length && folders.length < most; next++) {
    const { folder, inside: within, rules: above } = waiting[next] as Waiting;
    folders.push(folder);
    const entries = entriesOf(folder);
    const rules = entries.some(({ name }) => name === '.gitignore') ? rulesIn(folder, above) : above;
    for (const entry of entries) {
      // Computed lazily, because most entries do not match.
      const path = (): string => join(folder, entry.name);
      const inside = `${within}${entry.name}`;
      if (entry.isDirectory()) {
        const isPassedBy = entry.name === 'node_modules' || entry.name.startsWith('.');
        if (!isPassedBy && places.some((place) => leadTo(inside, place)) && !isIgnored(path(), true, rules))
          waiting.push({ folder: path(), inside: `${inside}/`, rules });
      } else if (isIncluded(inside) && !isExcluded(inside) && isFile(entry, path()) && !isIgnored(path(), false, rules))
        files.push(path());
    }
  }
  return { files: files.sort(), folders, isCutShort: folders.length < waiting.length };
}

/** Removes a leading `./`, and reads three or more stars as two. */
const normalise = (glob: string): string => glob.replace(/^(\.\/)+/, '').replace(/\*{3,}/g, '**');

/** With `posix`, `[!a]` is a negated class. Parentheses are literal, as in a folder named `app (old)`. */
const matcherOf = (globs: readonly string[]): ((path: string) => boolean) =>
  picomatch(
    globs.filter((glob) => glob !== '').map((glob) => glob.replace(/(?<!\\)[()]/g, String.raw`\$&`)),
    { dot: true, posix: true, nonegate: true },
  );

/** Returns whether one path contains the other. */
const leadTo = (folder: string, place: string): boolean =>
  place === '' || `${folder}/`.startsWith(`${place}/`) || `${place}/`.startsWith(`${folder}/`);

function entriesOf(folder: string): readonly Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    // The folder was deleted or is not readable.
    return [];
  }
}

const isFile = (entry: Dirent, path: string): boolean =>
  entry.isFile() || (entry.isSymbolicLink() && (statSync(path, { throwIfNoEntry: false })?.isFile() ?? false));
