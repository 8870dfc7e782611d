/**
 * Reads, classifies and resolves the source files of programs. The results are cached for all machines of a process.
 */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, extname, join } from 'node:path';
import { bindingOf, nodeRequire } from '../realm/internals.ts';
import { asHost } from '../realm/turn.ts';

interface Source {
  readonly text: string;
  /** A hash of the file, used to detect changes. */
  readonly digest: string;
}

const sources = new Map<string, Source>();

/** Returns a hash of 16 hexadecimal digits. */
const digestOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 16);

const TYPESCRIPT: ReadonlySet<string> = new Set(['.ts', '.mts', '.cts', '.tsx']);

const isTypeScript = (file: string): boolean => TYPESCRIPT.has(extname(file));

export function sourceOf(file: string): Source {
  let source = sources.get(file);
  if (source === undefined) {
    const given = readFileSync(file, 'utf8');
    const text = isTypeScript(file) ? withoutTypes(given, file) : given.replace(/^#!.*/, '');
    sources.set(file, (source = { text, digest: digestOf(given) }));
  }
  return source;
}

type Transform = (text: string, options: Readonly<Record<string, unknown>>) => { readonly code: string };

/** Strips the types without checking them. */
function withoutTypes(text: string, file: string): string {
  const options = {
    loader: file.endsWith('x') ? 'tsx' : 'ts',
    format: isModule(file) ? 'esm' : 'cjs',
    target: 'node20',
    sourcefile: file,
    sourcemap: 'inline',
    sourcesContent: false,
  };
  return asHost(
    () => (nodeRequire('esbuild') as { readonly transformSync: Transform }).transformSync(text, options).code,
  );
}

const SYNTAX =
  /^\s*(import\s*[\w{*'"]|export\s+(default|const|let|var|function|class|async|type|interface|enum|\{|\*))/m;

interface Contextify {
  containsModuleSyntax(text: string, file: string): boolean;
}

/** Detects ES module syntax in the same way as the running Node. */
const hasModuleSyntax = (text: string, file: string): boolean =>
  bindingOf<Contextify>('contextify').containsModuleSyntax(text, file);

const kinds = new Map<string, boolean>();

/** Whether a file is an ES module, according to its extension, the nearest package.json or its syntax. */
export function isModule(file: string): boolean {
  let kind = kinds.get(file);
  if (kind === undefined) kinds.set(file, (kind = findKind(file)));
  return kind;
}

function findKind(file: string): boolean {
  const ending = extname(file);
  if (ending === '.mjs' || ending === '.mts') return true;
  if (ending !== '.js' && ending !== '.ts' && ending !== '.tsx') return false;
  const type = packageAbove(file)?.type;
  if (type !== undefined) return type === 'module';
  const text = readFileSync(file, 'utf8');
  // The pattern can also match inside a comment, so Node confirms it.
  return SYNTAX.test(text) && (ending !== '.js' || hasModuleSyntax(text, file));
}

interface Package {
  readonly folder: string;
  readonly type?: string;
}

const packages = new Map<string, Package | undefined>();

/** The nearest package.json above a file. */
export function packageAbove(file: string): Package | undefined {
  const folder = dirname(file);
  if (packages.has(folder)) return packages.get(folder);
  const manifest = join(folder, 'package.json');
  const found = existsSync(manifest)
    ? { ...(JSON.parse(readFileSync(manifest, 'utf8')) as { readonly type?: string }), folder }
    : folder === dirname(folder)
      ? undefined
      : packageAbove(folder);
  packages.set(folder, found);
  return found;
}

const resolved = new Map<string, string>();

/** Returns the result of `find`, cached for all machines. */
export function remembered(from: string, request: string, find: () => string): string {
  const key = `${from}\0${request}`;
  let file = resolved.get(key);
  if (file === undefined) resolved.set(key, (file = find()));
  return file;
}

const ENDINGS = ['.ts', '.mts', '.cts', '.tsx', '/index.ts'];

/** Resolves a relative import of a TypeScript file, where `./shop`, `./shop.js` and `./shop.ts` name the same file. */
export function typeScriptFile(from: string, request: string): string | undefined {
  if (!/^\.{1,2}(\/|$)/.test(request) || !isTypeScript(from)) return undefined;
  const path = join(dirname(from), request);
  if (existsSync(path) && extname(path) !== '') return undefined;
  const stem = path.replace(/\.([cm]?)js$/, '');
  const ending = ENDINGS.find((one) => existsSync(stem + one));
  return ending === undefined ? undefined : stem + ending;
}

/** Resolves `require(request)` in the file `from`. It throws the same errors as Node. */
export const resolveRequired = (from: string, request: string): string =>
  remembered(from, request, () => typeScriptFile(from, request) ?? createRequire(from).resolve(request));

const LOCK_FILES = ['package-lock.json', 'pnpm-lock.yaml', 'yarn.lock', 'bun.lock'];

/** Returns the nearest lock file in or above a folder. */
export function lockFileAbove(folder: string): string | undefined {
  const found = LOCK_FILES.map((name) => join(folder, name)).find((file) => existsSync(file));
  return found ?? (folder === dirname(folder) ? undefined : lockFileAbove(dirname(folder)));
}
