/** Finds the names that a CommonJS module exports to ES modules, by static analysis as in Node. */
import { dirname } from 'node:path/posix';
import { isRelative } from '../project/resolver.ts';
import { bindingOf } from '../realm/internals.ts';
import type { Sources } from './sources.ts';
import { asHost } from '../../os/base/as-host.ts';

interface Lexed {
  readonly exports: Iterable<string>;
  readonly reexports: Iterable<string>;
}

/** Node's own CommonJS lexer. */
interface Lexer {
  parse(text: string): [exports: Iterable<string>, reexports: Iterable<string>];
}

let lexer: Lexer | undefined;

const lexed = new Map<string, Lexed & { readonly text: string }>();

function lex(text: string, key: string | undefined): Lexed {
  const known = lexed.get(key ?? '');
  if (known?.text === text) return known;
  let found: Lexed = { exports: [], reexports: [] };
  try {
    const [exports, reexports] = (lexer ??= asHost(() => bindingOf<Lexer>('cjs_lexer'))).parse(text);
    found = { exports, reexports };
  } catch {
    // Evaluating the module reports the syntax error.
  }
  if (key !== undefined) lexed.set(key, { ...found, text });
  return found;
}

export function exportNamesOf(sources: Sources, file: string, text: string, seen = new Set([file])): string[] {
  const { exports, reexports } = lex(text, sources.cacheKey(file));
  const more = [...reexports].flatMap((request) => {
    const target = reexported(sources, request, file);
    if (target === undefined || seen.has(target) || !/\.c?[jt]sx?$/.test(target)) return [];
    return exportNamesOf(sources, target, sources.text(target), seen.add(target));
  });
  return [...exports, ...more, 'module.exports'];
}

function reexported(sources: Sources, given: string, from: string): string | undefined {
  try {
    const request = sources.aliased(given, from, 'require');
    const folders = isRelative(request) ? [dirname(from)] : sources.files.packageFoldersFrom(dirname(from));
    return sources.requiredBy(request, from) ?? sources.required(request, folders, ['.js', '.json', '.node']);
  } catch {
    return undefined;
  }
}
