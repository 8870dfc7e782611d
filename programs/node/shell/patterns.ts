/** Matches the shell's patterns, in which a backslash quotes the next character. */
import type { Run, Shell } from './state.ts';

export const escaped = (text: string): string => text.replaceAll(/[\\*?[\]!^-]/g, '\\$&');

const unescaped = (pattern: string): string => pattern.replaceAll(/\\(.)/gs, '$1');

const CLASSES = new Map(
  Object.entries({
    alnum: 'a-zA-Z0-9',
    alpha: 'a-zA-Z',
    blank: ' \t',
    digit: '0-9',
    lower: 'a-z',
    punct: '!-/:-@[-`{-~',
    space: ' \t-\r',
    upper: 'A-Z',
    xdigit: '0-9a-fA-F',
  }),
);

/** Returns the characters of a set such as `a-f[:digit:]`, in order. */
export function charactersOf(set: string): string {
  const plain = set.replaceAll(/\[:(\w+):\]/g, (whole, name: string) => CLASSES.get(name) ?? whole);
  return plain.replaceAll(/\\(.)|([ -~\t])-([ -~\r])/gs, (_, single?: string, from = '', to = '') => {
    const first = (from as string).charCodeAt(0);
    const length = (to as string).charCodeAt(0) - first + 1;
    return single ?? Array.from({ length }, (__, i) => String.fromCharCode(first + i)).join('');
  });
}

/** A token is `*`, or a test of one character. */
type Token = '*' | ((char: string) => boolean);

const TOKEN = /\[([!^]?)(\]?(?:\[:\w+:\]|\\.|[^\]\\[]|\[(?!:\w+:\])){0,200})\]|\\?./gs;

function tokensOf(pattern: string): readonly Token[] {
  return Array.from(pattern.matchAll(TOKEN), ([text, negation, set]): Token => {
    if (text === '*') return text;
    if (set === undefined) return (char) => text === '?' || char === text.at(-1);
    const characters = charactersOf(set);
    return (char) => characters.includes(char) === (negation === '');
  });
}

/** Returns the lengths of all prefixes of `text` that match, in ascending order. It never backtracks. */
export function matchingLengths(run: Run, pattern: string, text: string, isReversed = false): number[] {
  run.spend(1 + (pattern.length * (text.length + 20)) / 200);
  const tokens = isReversed ? tokensOf(pattern).toReversed() : tokensOf(pattern);
  let lengths = [0];
  for (const token of tokens) {
    const [least] = lengths;
    if (least === undefined) break;
    lengths =
      token === '*'
        ? Array.from({ length: text.length - least + 1 }, (_, i) => least + i)
        : lengths.filter((n) => n < text.length && token(text.at(isReversed ? -n - 1 : n) ?? '')).map((n) => n + 1);
  }
  return lengths;
}

export const matches = (run: Run, pattern: string, text: string): boolean =>
  matchingLengths(run, pattern, text).at(-1) === text.length;

export const hasWildcard = (pattern: string): boolean => /[*?]|\[[^[]+\]/.test(pattern.replaceAll(/\\./gs, '_'));

/** Returns the sorted paths that match a pattern, or undefined if a folder's contents are not known. */
export function pathsMatching(shell: Shell, pattern: string): string[] | undefined {
  const { run } = shell;
  const segments = pattern.split('/');
  let paths = [''];
  for (const [i, segment] of segments.entries()) {
    const slash = i < segments.length - 1 ? '/' : '';
    const next: string[] = [];
    for (const path of paths) {
      const names = hasWildcard(segment) ? run.host.list(shell.path(path)) : [unescaped(segment)];
      if (names === undefined) return undefined;
      const visible = names.filter((name) => !name.startsWith('.') || segment.startsWith('.'));
      for (const name of visible.toSorted()) if (matches(run, segment, name)) next.push(path + name + slash);
    }
    paths = next;
  }
  return paths.filter((path) => run.kindOf(shell.path(path)) === 'folder' || isFile(shell, path));
}

const isFile = (shell: Shell, path: string): boolean =>
  !path.endsWith('/') && shell.run.kindOf(shell.path(path)) === 'file';

/** Compiles an extended regular expression, unless it is invalid or could take long on this text. */
export function regularExpressionOf(run: Run, source: string, length: number, flags = ''): RegExp | undefined {
  const plain = source.replaceAll(/\[:(\w+):\]/g, (whole, name: string) => CLASSES.get(name) ?? whole);
  const repeats = plain.match(/[*+{]/g)?.length ?? 0;
  const choices = plain.match(/[?|]/g)?.length ?? 0;
  const cost = (length + 1) ** (repeats + (plain.startsWith('^') ? 0 : 1)) * 2 ** choices;
  if (/\)[*+{]|\(\?/.test(plain) || cost > 1e7) return undefined;
  run.spend(cost / 10_000);
  try {
    return new RegExp(plain, flags);
  } catch {
    return undefined;
  }
}
