/** Rejects a `--bin` that Maelstrom could start but Orrery cannot, and says what to pass instead. */
import { closeSync, existsSync, openSync, readdirSync, readSync, statSync } from 'node:fs';
import { basename, extname } from 'node:path';
import { ConfigError } from '../../sim/index.ts';
import { unreadable } from '../../harness/host/files.ts';

const SUPPORTED = 'a .js, .ts or .wasm file, or a Go package folder or .go file';
const EXTENSIONS = ['.js', '.mjs', '.cjs', '.ts', '.mts', '.cts', '.wasm', '.go'];

const LANGUAGES: readonly (readonly [name: string, extension: RegExp, interpreter?: RegExp])[] = [
  ['Python', /^\.py$/, /python/],
  ['Ruby', /^\.rb$/, /ruby/],
  ['Clojure', /^\.clj$/, /\b(bb|clojure)\b/],
  ['Java', /^\.(jar|java)$/],
];

/** The first bytes of ELF, Mach-O and Windows executables. */
const NATIVE = /^(7f454c46|c[ef]faedfe|cafebabe|4d5a)/;

const FOR_GO = 'pass the folder of its main package, such as --bin . or --bin ./cmd/node';
const FOR_OTHERS = 'compile it for wasm32-wasip1 without threads, and pass the .wasm file';

/** @throws ConfigError if the program does not exist or is of a kind that cannot be simulated. */
export function checkNodeProgram(bin: string): void {
  const problem = problemOf(bin);
  if (problem !== undefined) throw new ConfigError('--bin', bin, `${SUPPORTED}, but ${problem}`);
}

function problemOf(bin: string): string | undefined {
  const extension = extname(bin);
  if (!existsSync(bin)) return extension === '' ? `it does not exist. For Go, ${FOR_GO}` : 'it does not exist';
  const stats = statSync(bin);
  if (stats.isDirectory()) return hasProgram(bin) ? undefined : `the folder has no .go file. For Go, ${FOR_GO}`;
  if (EXTENSIONS.includes(extension)) return undefined;
  if (!stats.isFile()) return 'it is not a regular file';
  const head = headOf(bin);
  const [, shebang = ''] = /^#!(.*)/.exec(head.toString('latin1')) ?? [];
  const [language] = LANGUAGES.find(([, own, runs]) => own.test(extension) || runs?.test(shebang)) ?? [];
  if (language !== undefined)
    return `it is a ${language} program, which Orrery cannot run. Port it to JavaScript, TypeScript or Go, or test it with Maelstrom`;
  if (NATIVE.test(head.toString('hex', 0, 4)))
    return `${basename(bin)} is a native binary, which cannot run in virtual time. For Go, ${FOR_GO}. For Rust or C, ${FOR_OTHERS}`;
  if (extension === '.rs' || extension === '.c') return `it is source code: ${FOR_OTHERS}`;
  if (/\b(ba|da|z)?sh\b/.test(shebang)) return 'it is a shell script: pass the program that it starts';
  // A Node script needs no extension.
  return undefined;
}

/** Node can start a folder too. */
function hasProgram(folder: string): boolean {
  try {
    return readdirSync(folder).some((name) => /\.go$|^package\.json$|^index\.[jt]s$/.test(name));
  } catch (error) {
    throw unreadable(folder, '--bin', error);
  }
}

function headOf(path: string): Buffer {
  try {
    const head = Buffer.alloc(256);
    const file = openSync(path, 'r');
    const length = readSync(file, head);
    closeSync(file);
    return head.subarray(0, length);
  } catch (error) {
    throw unreadable(path, '--bin', error);
  }
}
