/** Checks and compiles a WASI program, once for each content. */
import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import type { Binary } from '../../os/base/program.ts';
import { MEMORY } from '../../os/base/system.ts';
import { WASI } from '../abi.ts';
import { engine, PAGE } from './engine.ts';
import { goExportsOf, goVersionOf, goWarningOf, isGo } from './go.ts';
import {
  encodeModule,
  Kind,
  listIn,
  parseModule,
  readLimits,
  SectionId,
  SHARED,
  withMemoryLimit,
  type Module,
} from './module.ts';
import { BinaryError } from './reader.ts';

/** The module from which a compiled program imports everything. */
export const HOST = 'host';

function checkProgram(module: Module): void {
  const { sections, imports, exports } = module;
  const from = (pattern: RegExp): boolean => imports.some((one) => pattern.test(one.module));
  const exported = (name: string, kind: number): boolean =>
    exports.some((one) => one.name === name && one.kind === kind);
  if (from(/^go(js)?$/)) throw new BinaryError('was built with GOOS=js; build it with orrery go build, or GOOS=wasip1');
  const flags = [
    ...listIn(sections, SectionId.memories, (reader) => readLimits(reader).flags),
    ...imports.flatMap(({ kind, type }) => (kind === Kind.memory ? [type[0] ?? 0] : [])),
  ];
  if (flags.some((one) => (one & SHARED) !== 0) || imports.some(({ name }) => /^thread[-_]spawn$/.test(name)))
    throw new BinaryError('uses threads, which Orrery does not simulate; build it for wasm32-wasip1, without threads');
  if (from(/^(wasi_unstable$|wasi:)/)) throw new BinaryError(`imports another version of WASI; build it for ${WASI}`);
  const other = imports.find(({ kind }) => kind !== Kind.function);
  if (other !== undefined)
    throw new BinaryError(
      `imports ${other.module}.${other.name}, which is not a function; link it statically for WASI`,
    );
  if (!exported('_start', Kind.function) || !exported('memory', Kind.memory))
    throw new BinaryError('does not export _start and memory; build it as a WASI command, not as a library');
}

/** @throws BinaryError if the program cannot run. */
export function compileBinary(bytes: Buffer): Omit<Binary, 'digest'> {
  const parsed = parseModule(bytes);
  checkProgram(parsed);
  const { sections, imports, exports } = parsed;
  const isAsyncified = exports.some(({ name }) => name === 'asyncify_start_unwind');
  const suspension = isAsyncified ? 'asyncify' : isGo(parsed) ? 'go' : 'none';
  const changed = encodeModule({
    sections: withMemoryLimit(sections, Math.floor(MEMORY.total / PAGE)),
    imports: imports.map((one, i) => ({ ...one, module: HOST, name: String(i) })),
    exports: suspension === 'go' ? [...exports, ...goExportsOf(parsed)] : exports,
  });
  const warning = suspension === 'go' ? goWarningOf(parsed) : undefined;
  try {
    const names = imports.map(({ module, name }) => ({ module, name }));
    return { module: new engine.Module(changed), imports: names, suspension, goVersion: goVersionOf(parsed), warning };
  } catch (error) {
    if (!(error instanceof engine.CompileError)) throw error;
    throw new BinaryError(`is damaged, or needs a newer version of Node (${error.message}); build it again`);
  }
}

/** The latest version of each file. */
const loaded = new Map<string, { readonly stamp: string; readonly binary: Binary }>();

/**
 * Returns the program in a file as it is now.
 * @throws BinaryError if it cannot run.
 */
export function binaryAt(file: string): Binary {
  const { ino, size, mtimeNs, ctimeNs } = statSync(file, { bigint: true });
  const stamp = [ino, size, mtimeNs, ctimeNs].join();
  const known = loaded.get(file);
  if (known?.stamp === stamp) return known.binary;
  const bytes = readFileSync(file);
  const digest = createHash('sha256').update(bytes).digest('hex').slice(0, 16);
  const same = [...loaded.values()].find(({ binary }) => binary.digest === digest);
  const binary = same?.binary ?? { ...compileBinary(bytes), digest };
  loaded.set(file, { stamp, binary });
  return binary;
}
