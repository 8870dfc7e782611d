/** Parses the parts of a WebAssembly module that the host needs, and writes a changed module. */
import { BinaryError, encodeInteger, encodeList, encodeName, encodeSized, malformed, Reader } from './reader.ts';

export const SectionId = { custom: 0, imports: 2, memories: 5, exports: 7, code: 10, data: 11 } as const;
export const Kind = { function: 0, table: 1, memory: 2, global: 3, tag: 4 } as const;

export interface Section {
  readonly id: number;
  readonly body: Buffer;
}

export interface Import {
  readonly module: string;
  readonly name: string;
  readonly kind: number;
  /** The encoded type. */
  readonly type: Buffer;
}

export interface Export {
  readonly name: string;
  readonly kind: number;
  readonly index: number;
}

export interface Module {
  readonly sections: readonly Section[];
  readonly imports: readonly Import[];
  readonly exports: readonly Export[];
}

const HEADER = Buffer.from('\0asm\x01\0\0\0', 'latin1');
const REBUILD = 'build it for WASI preview 1, such as with orrery go build or cargo build --target wasm32-wasip1';
/** The first bytes of ELF, PE and Mach-O files. */
const NATIVE = /^(7f454c46|4d5a|c[ef]faedfe|feedfac[ef]|cafebabe)/;
const HAS_MAXIMUM = 1;
/** A memory with this flag is shared between threads. */
export const SHARED = 2;

function checkHeader(bytes: Buffer): void {
  if (NATIVE.test(bytes.toString('hex', 0, 4))) throw new BinaryError(`is a native executable; ${REBUILD}`);
  const start = bytes.subarray(0, 4);
  if (!start.equals(HEADER.subarray(0, start.length))) throw new BinaryError(`is not WebAssembly; ${REBUILD}`);
  if (bytes.length < HEADER.length) throw malformed(`it has only ${bytes.length} bytes`);
  if (bytes.readUInt16LE(6) === 1) throw new BinaryError(`is a component of WASI preview 2 or later; ${REBUILD}`);
  if (bytes.readUInt32LE(4) !== 1) throw malformed(`its format version is ${bytes.readUInt32LE(4)}`);
}

/** @throws BinaryError if the bytes are not a module. */
export function parseModule(bytes: Buffer): Module {
  checkHeader(bytes);
  const sections: Section[] = [];
  for (const reader = new Reader(bytes, HEADER.length); !reader.isAtEnd;)
    sections.push({ id: reader.byte(), body: reader.sized() });
  const imports = listIn(sections, SectionId.imports, readImport);
  const exports = listIn(sections, SectionId.exports, (reader) => ({
    name: reader.name(),
    kind: reader.byte(),
    index: reader.integer(),
  }));
  return { sections, imports, exports };
}

/** Returns the elements of a section, or none if the module does not have it. */
export function listIn<T>(sections: readonly Section[], id: number, element: (reader: Reader, body: Buffer) => T): T[] {
  const body = sections.find((section) => section.id === id)?.body;
  if (body === undefined) return [];
  const reader = new Reader(body);
  return reader.list(() => element(reader, body));
}

/** Reads the limits of a memory or table. */
export function readLimits(reader: Reader): { flags: number; minimum: number; maximum: number | undefined } {
  const flags = reader.byte();
  return { flags, minimum: reader.integer(), maximum: (flags & HAS_MAXIMUM) === 0 ? undefined : reader.integer() };
}

/** Returns the sections with a maximum size for each memory, in pages. */
export function withMemoryLimit(sections: readonly Section[], limit: number): readonly Section[] {
  const memories = listIn(sections, SectionId.memories, readLimits).map(({ flags, minimum, maximum = limit }) => {
    const pages = Math.max(minimum, Math.min(maximum, limit));
    return Buffer.of(flags | HAS_MAXIMUM, ...encodeInteger(minimum), ...encodeInteger(pages));
  });
  return sections.map((one) => (one.id === SectionId.memories ? { ...one, body: encodeList(memories) } : one));
}

function readImport(reader: Reader, body: Buffer): Import {
  const module = reader.name();
  const name = reader.name();
  const kind = reader.byte();
  if (kind > Kind.tag) throw malformed(`the import ${module}.${name} is of an unknown kind`);
  const start = reader.at;
  if (kind !== Kind.function && kind !== Kind.memory) reader.byte();
  if (kind === Kind.table || kind === Kind.memory) readLimits(reader);
  else reader.integer();
  return { module, name, kind, type: body.subarray(start, reader.at) };
}

/** Returns the binary of a module, with its `imports` and `exports` in place of those in its sections. */
export function encodeModule({ sections, imports, exports }: Module): Buffer {
  const bodies: Readonly<Record<number, Buffer>> = {
    [SectionId.imports]: encodeList(
      imports.map(({ module, name, kind, type }) =>
        Buffer.concat([encodeName(module), encodeName(name), Buffer.of(kind), type]),
      ),
    ),
    [SectionId.exports]: encodeList(
      exports.map(({ name, kind, index }) =>
        Buffer.concat([encodeName(name), Buffer.of(kind, ...encodeInteger(index))]),
      ),
    ),
  };
  return Buffer.concat([
    HEADER,
    ...sections.flatMap(({ id, body }) => [Buffer.of(id), encodeSized(bodies[id] ?? body)]),
  ]);
}
