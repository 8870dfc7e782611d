/** Files of a project by patterns. What is installed, hidden or ignored by git is not looked at. */
import { readdirSync, statSync, type Dirent } from 'node:fs';
import { join } from 'node:path';
import picomatch from 'picomatch/posix.js';
import { isIgnored, rulesAbove, rulesIn, type Rules } from './gitignore.ts';

export interface Found {
  /** Absolute paths, in the order of their names. */
  readonly files: readonly string[];
  /** The folders that were looked at. */
  readonly folders: readonly string[];
  /** There are more folders than are looked at: somebody stands in a home folder, or at the root of a disk. */
  readonly isCutShort: boolean;
}

/** As many take some hundredths of a second, and hardly any project has more. */
const MOST_FOLDERS = 1_000;

/** A folder that is to be looked at. */
interface Waiting {
  readonly folder: string;
  /** Its path from the root, with a slash at the end; '' for the root. */
  readonly inside: string;
  /** Of .gitignore, from above it. */
  readonly rules: Rules;
}

/** `!pattern` takes away what the others have found. */
export function findFiles(root: string, globs: readonly string[], most = MOST_FOLDERS): Found {
  const included = globs.filter((glob) => !glob.startsWith('!')).map(normalise);
  const excluded = globs.filter((glob) => glob.startsWith('!')).map((glob) => normalise(glob.slice(1)));
  const [isIncluded, isExcluded] = [matcherOf(included), matcherOf(excluded)];
  const places = included.map((glob) => picomatch.scan(glob, { unescape: true }).base);
  const files: string[] = [];
  const folders: string[] = [];
  const waiting: Waiting[] = [{ folder: root, inside: '', rules: rulesAbove(root) }];
  // Near folders first: where the search is cut short, it has seen what is likeliest.
  for (let next = 0; next < waiting.length && folders.length < most; next++) {
    const { folder, inside: within, rules: above } = waiting[next] as Waiting;
    folders.push(folder);
    const entries = entriesOf(folder);
    const rules = entries.some(({ name }) => name === '.gitignore') ? rulesIn(folder, above) : above;
    for (const entry of entries) {
      // Asked of few: most entries are files of other names.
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

/** One lies in the other. */
const leadTo = (folder: string, place: string): boolean =>
  place === '' || `${folder}/`.startsWith(`${place}/`) || `${place}/`.startsWith(`${folder}/`);

function entriesOf(folder: string): readonly Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    // Gone meanwhile, or not ours to read.
    return [];
  }
}

const isFile = (entry: Dirent, path: string): boolean =>
  entry.isFile() || (entry.isSymbolicLink() && (statSync(path, { throwIfNoEntry: false })?.isFile() ?? false));
