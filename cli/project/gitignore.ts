/** What .gitignore files name. As in git: the last pattern that fits decides, and one in a folder goes before those above it. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { patternOf } from './patterns.ts';

interface Rule {
  /** Absolute folder of its file, with a separator at the end. */
  readonly folder: string;
  readonly pattern: RegExp;
  readonly foldersOnly: boolean;
  /** `!name`: not ignored after all. */
  readonly keeps: boolean;
}

export type Rules = readonly Rule[];

/** The rules that hold in a folder: those from above it, and its own. */
export function rulesIn(folder: string, above: Rules): Rules {
  const file = join(folder, '.gitignore');
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch {
    return above;
  }
  return [...above, ...text.split(/\r?\n/).flatMap((line) => ruleOf(line, folder) ?? [])];
}

/** Of the folders above one, up to the root of its repository. */
export function rulesAbove(folder: string): Rules {
  const above: string[] = [];
  let at = folder;
  while (!existsSync(join(at, '.git'))) {
    const next = dirname(at);
    // No repository: what lies above has no say.
    if (next === at) return [];
    above.unshift((at = next));
  }
  return above.reduce<Rules>((rules, one) => rulesIn(one, rules), []);
}

function ruleOf(line: string, folder: string): Rule | undefined {
  // Blanks at the end count only where they are escaped.
  const text = line.replace(/(?<!\\)[ \t]+$/, '');
  if (text === '' || text.startsWith('#')) return undefined;
  const keeps = text.startsWith('!');
  const whole = keeps ? text.slice(1) : text;
  const foldersOnly = whole.endsWith('/');
  const path = foldersOnly ? whole.slice(0, -1) : whole;
  if (path === '') return undefined;
  // A name without a folder means it at any depth. Braces are letters here.
  const glob = (path.includes('/') ? path.replace(/^\//, '') : `**/${path}`).replace(/(?<!\\)[{}]/g, String.raw`\$&`);
  try {
    return { folder: join(folder, sep), pattern: patternOf(glob), foldersOnly, keeps };
  } catch {
    // A class such as [z-a] fits nothing.
    return undefined;
  }
}

/** `path` lies below the folders of all rules. */
export function isIgnored(path: string, isFolder: boolean, rules: Rules): boolean {
  const slashed = path.replaceAll(sep, '/');
  for (let i = rules.length - 1; i >= 0; i--) {
    const { folder, pattern, foldersOnly, keeps } = rules[i] as Rule;
    if ((isFolder || !foldersOnly) && pattern.test(slashed.slice(folder.length))) return !keeps;
  }
  return false;
}
