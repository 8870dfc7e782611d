/** Applies .gitignore files as git does: the last matching pattern wins, and a file in a subfolder overrides those above it. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import ignore, { type Ignore } from 'ignore';
import { foldersFrom, pathFrom } from '../../programs/os/base/host-paths.ts';

interface IgnoreFile {
  /** The absolute path of the folder that contains the file, with a trailing separator. */
  readonly folder: string;
  readonly patterns: Ignore;
}

/** The .gitignore files that apply in a folder, outermost first. */
export type Rules = readonly IgnoreFile[];

/** The paths come from the file system, so a name such as `...` is valid. */
const matcher = (): Ignore => ignore({ ignoreCase: false, allowRelativePaths: true });

/** Returns the rules that apply in `folder`: the inherited ones and those of its own .gitignore. */
export function rulesIn(folder: string, above: Rules): Rules {
  let text: string;
  try {
    text = readFileSync(join(folder, '.gitignore'), 'utf8');
  } catch {
    return above;
  }
  return [...above, { folder, patterns: matcher().add(text) }];
}

/** Returns the rules of the parent folders, up to the repository root. Outside a repository there are none. */
export function rulesAbove(folder: string): Rules {
  const folders = foldersFrom(folder);
  const above = folders.slice(1, folders.findIndex((one) => existsSync(join(one, '.git'))) + 1).reverse();
  return above.reduce<Rules>((rules, one) => rulesIn(one, rules), []);
}

/**
 * Returns whether the rules exclude `path`, which must be below the folder of every rule. Parent folders count as included:
 * the caller has already entered them.
 */
export function isIgnored(path: string, isFolder: boolean, rules: Rules): boolean {
  for (const { folder, patterns } of rules.toReversed()) {
    const names = pathFrom(folder, path).split('/');
    // `ignore` would also test the parent folders, but a deeper .gitignore may have included them again.
    const parents = names.slice(1).map((_, depth) => `!/${'*/'.repeat(depth + 1)}`);
    const { ignored, unignored } = matcher()
      .add(patterns)
      .add(parents)
      .test(names.join('/') + (isFolder ? '/' : ''));
    if (ignored || unignored) return ignored;
  }
  return false;
}

/** Returns whether git ignores a file or one of its folders. Outside a repository, it ignores none. */
export function isIgnoredFile(file: string): boolean {
  const folders = foldersFrom(dirname(file));
  const inRepository = folders.slice(0, folders.findIndex((one) => existsSync(join(one, '.git'))) + 1).reverse();
  let rules: Rules = [];
  return inRepository.some((folder, i) => {
    rules = rulesIn(folder, rules);
    return isIgnored(inRepository[i + 1] ?? file, i + 1 < inRepository.length, rules);
  });
}
