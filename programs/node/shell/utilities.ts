/** The utilities with which scripts compute text. Each returns undefined for options and input that it does not know. */
import { posix } from 'node:path';
import { charactersOf, regularExpressionOf } from './patterns.ts';
import type { Shell } from './state.ts';
import { isUnknown } from './unknown.ts';
import { wordsOf } from './words.ts';

/** Returns the output, or an exit status if there is none. */
type Utility = (args: readonly string[], shell: Shell) => string | number | undefined;

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', '\\': '\\' };

export const withEscapes = (text: string): string =>
  text.replaceAll(/\\([ntr\\])/g, (_, char: string) => ESCAPES[char] as string);

const linesIn = (text: string): string[] => (text === '' ? [] : text.replace(/\n$/, '').split('\n'));

const asLines = (lines: readonly (string | number)[]): string => lines.map((line) => `${line}\n`).join('');

/** Returns the text of some files, or without any the standard input. */
function inputOf(shell: Shell, files: readonly string[]): string | undefined {
  const texts = files.length > 0 ? files.map((file) => shell.read(file)?.text) : [shell.context.input?.text];
  return texts.some((text) => text === undefined || isUnknown(text)) ? undefined : texts.join('');
}

const grep: Utility = (args, shell) => {
  const flags = args.filter((word) => word.startsWith('-')).join('');
  const [pattern, ...files] = args.filter((word) => !word.startsWith('-'));
  const text = inputOf(shell, files);
  if (pattern === undefined || text === undefined || files.length > 1 || /[^-vqiEFe]/.test(flags)) return undefined;
  // In a basic regular expression, these characters are operators only after a backslash.
  const basic = pattern.replaceAll(/(\\?)([+?|(){}])/g, (_, slash: string, char: string) =>
    slash ? char : `\\${char}`,
  );
  const source = flags.includes('F') ? pattern.replaceAll(/\W/g, '\\$&') : flags.includes('E') ? pattern : basic;
  const found: string[] = [];
  for (const line of linesIn(text)) {
    const expression = regularExpressionOf(shell.run, source, line.length, flags.includes('i') ? 'i' : '');
    if (expression === undefined) return undefined;
    if (expression.test(line) !== flags.includes('v')) found.push(line);
  }
  return found.length === 0 ? 1 : asLines(flags.includes('q') ? [] : found);
};

const tr: Utility = (args, shell) => {
  const [first = '', second = ''] = args;
  if (args.length !== 2 || (first.startsWith('-') && first.length > 1 && first !== '-d')) return undefined;
  const from = charactersOf(withEscapes(first === '-d' ? second : first));
  const to = first === '-d' ? '' : charactersOf(withEscapes(second));
  return inputOf(shell, [])?.replaceAll(/./gs, (char) =>
    from.includes(char) ? to.charAt(Math.min(from.indexOf(char), to.length - 1)) : char,
  );
};

const cut: Utility = (args, shell) => {
  const [, separator, field, rest] = /^-d ?(.) -f ?([1-9]\d*)(-?)$/s.exec(args.join(' ')) ?? [];
  const text = inputOf(shell, []);
  if (separator === undefined || text === undefined) return undefined;
  const select = (line: string): string[] =>
    line.split(separator).slice(Number(field) - 1, rest ? undefined : Number(field));
  return asLines(linesIn(text).map((line) => (line.includes(separator) ? select(line).join(separator) : line)));
};

const seq: Utility = (args) => {
  if (args.length === 0 || args.length > 2 || args.some((word) => !/^\d{1,4}$/.test(word))) return undefined;
  const first = args.length === 2 ? Number(args[0]) : 1;
  return asLines(Array.from({ length: Number(args.at(-1)) - first + 1 }, (_, i) => first + i));
};

const ofPath =
  (change: (path: string, shell: Shell, suffix?: string) => string): Utility =>
  (args, shell) => {
    const [path, suffix] = args.filter((word) => word !== '--');
    return path === undefined || path.startsWith('-') ? undefined : `${change(path, shell, suffix)}\n`;
  };

const realpath = ofPath((path, shell) => shell.path(path));

export const UTILITIES: ReadonlyMap<string, Utility> = new Map(
  Object.entries<Utility>({
    basename: ofPath((path, _, suffix) => posix.basename(path, suffix)),
    cat: (args, shell) => (args.length === 0 ? shell.context.input?.text : inputOf(shell, args)),
    cut,
    dirname: ofPath((path) => posix.dirname(path)),
    egrep: (args, shell) => grep(['-E', ...args], shell),
    grep,
    readlink: ([flag, ...args], shell) => (flag === '-f' ? realpath(args, shell) : undefined),
    realpath,
    seq,
    tr,
    xargs(args, shell) {
      const text = args.length === 0 ? inputOf(shell, []) : undefined;
      return text === undefined ? undefined : `${wordsOf(text).join(' ')}\n`;
    },
  }),
);
