/** Finds the names that a CommonJS module exports to ES modules, by static analysis as in Node. */
import { dirname } from 'node:path/posix';
import { isRelative } from '../project/resolver.ts';
import { bindingOf, nodeRequire } from '../realm/internals.ts';
import type { Sources } from './sources.ts';
import { asHost } from '../../os/base/as-host.ts';

interface Lexed {
  readonly exports: Iterable<string>;
  readonly reexports: Iterable<string>;
}

let lexer: ((text: string) => Lexed) | undefined;

/** Returns the running Node's CommonJS lexer, which is JavaScript before Node 24 and a native binding since. */
function lexerOfNode(): (text: string) => Lexed {
  const { natives } = bindingOf<{ readonly natives: Readonly<Record<string, string>> }>('builtins');
  const id = 'internal/deps/cjs-module-lexer/lexer';
  if (natives[id] !== undefined) return (nodeRequire(id) as { readonly parse: (text: string) => Lexed }).parse;
  const { parse } = bindingOf<{ readonly parse: (text: string) => [Iterable<string>, Iterable<string>] }>('cjs_lexer');
  return (text) => {
    const [exports, reexports] = parse(text);
    return { exports, reexports };
  };
}

const lexed = new Map<string, Lexed & { readonly text: string }>();

function lex(text: string, key: string | undefined): Lexed {
  const known = lexed.get(key ?? '');
  if (known?.text === text) return known;
  let found: Lexed = { exports: [], reexports: [] };
  try {
    found = (lexer ??= asHost(lexerOfNode))(text);
  } catch {
    // Evaluating the module reports the syntax error.
  }
  if (key !== undefined) lexed.set(key, { ...found, text });
  return found;
}

/** Since Node 23, `module.exports` is also a named export. */
const WHOLE = Number.parseInt(process.versions.node, 10) >= 23 ? ['module.exports'] : [];

export function exportNamesOf(sources: Sources, file: string, text: string, seen = new Set([file])): string[] {
  const { exports, reexports } = lex(text, sources.cacheKey(file));
  const more = [...reexports].flatMap((request) => {
    const target = reexported(sources, request, file);
    if (target === undefined || seen.has(target) || !/\.c?[jt]sx?$/.test(target)) return [];
    return exportNamesOf(sources, target, sources.text(target), seen.add(target));
  });
  return [...exports, ...more, ...WHOLE];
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
