/**
 * Makes a Go binary resumable. Go keeps each goroutine's stack in linear memory, and its dispatch loop can continue
 * after any call. The host can therefore discard the engine's stack during an import. To resume, it calls the stub of
 * that import again, and then the loop. Both are found by their code, so a stripped binary works too.
 */
import { Kind, listIn, SectionId, type Export, type Module } from './module.ts';
import { BinaryError, Reader } from './reader.ts';

export const GO_LOOP = 'orrery:loop';
export const GO_STACK_POINTER = 'orrery:sp';
export const GO_GOROUTINE = 'orrery:g';
export const goStubOf = (index: number): string => `orrery:stub:${index}`;

const CALL = 0x10;
const DROP = 0x1a;
/** A stub only loads its arguments, calls the import and stores the result. */
const MAX_STUB = 256;
const COMPILER = 'Go cmd/compile';

/** Go's linker writes these custom sections, and TinyGo's does not. */
export const isGo = ({ sections }: Module): boolean =>
  sections.some(({ id, body }) => {
    if (id !== SectionId.custom) return false;
    const name = new Reader(body).name();
    return name === 'go:buildid' || (name === 'producers' && body.includes(COMPILER));
  });

/** Returns the version with which the section `producers` lists Go's compiler, without the prefix `go`. */
export function goVersionOf({ sections }: Module): string | undefined {
  const body = sections.find((one) => one.id === SectionId.custom && new Reader(one.body).name() === 'producers')?.body;
  const at = body?.indexOf(COMPILER) ?? -1;
  return body === undefined || at < 0 ? undefined : new Reader(body, at + COMPILER.length).name().replace(/^go/, '');
}

/** Returns a warning if the program has the stock versions of `net` or `os/signal`, which cannot reach the host. */
export function goWarningOf({ sections, imports }: Module): string | undefined {
  if (imports.some(({ module }) => module === 'orrery')) return undefined;
  const data = sections.find(({ id }) => id === SectionId.data)?.body;
  // The table of function names is data, so a stripped binary has it too.
  const broken = Object.entries({ net: 'net.newFakeNetFD', 'os/signal': 'os/signal.signal_recv' })
    .filter(([, name]) => data?.includes(`\0${name}\0`))
    .map(([name]) => name);
  if (broken.length === 0) return undefined;
  return `this program has Go's stock ${broken.join(' and ')} for wasip1, which cannot reach the machine; build it with orrery go build`;
}

const unknownVersion = (missing: string): BinaryError =>
  new BinaryError(
    `is a Go program in which Orrery cannot find ${missing}; build it with Go 1.23 to 1.26, and do not optimise it afterwards`,
  );

/** Returns the exports of the dispatch loop, two registers and the stub of each import. All imports must be functions. */
export function goExportsOf({ sections, imports, exports }: Module): Export[] {
  const bodies = listIn(sections, SectionId.code, (reader) => reader.sized());
  const entry = bodies[(exports.find(({ name }) => name === '_start')?.index ?? -1) - imports.length];
  // The entry point calls rt0_go, drops its result and calls the loop.
  const call = entry?.lastIndexOf(Buffer.of(DROP, CALL)) ?? -1;
  if (entry === undefined || call < 0) throw unknownVersion('the dispatch loop');
  const loop = { name: GO_LOOP, kind: Kind.function, index: new Reader(entry, call + 2).integer() };
  const stubs = new Map<number, number>();
  for (const [i, body] of bodies.entries()) {
    const imported = body.length > MAX_STUB ? undefined : importCalledBy(body);
    if (imported !== undefined && imported < imports.length) stubs.set(imported, imports.length + i);
  }
  return [
    loop,
    { name: GO_STACK_POINTER, kind: Kind.global, index: 0 },
    { name: GO_GOROUTINE, kind: Kind.global, index: 2 },
    ...imports.map(({ name }, i) => {
      const index = stubs.get(i);
      if (index === undefined) throw unknownVersion(`the stub of ${name}`);
      return { name: goStubOf(i), kind: Kind.function, index };
    }),
  ];
}

/** The number of immediate operands of the instructions that precede the call in a stub. */
const OPERANDS: ReadonlyMap<number, number> = new Map([
  // local.get, local.set, local.tee and global.get
  ...[0x20, 0x21, 0x22, 0x23].map((code) => [code, 1] as const),
  // The loads
  ...Array.from({ length: 14 }, (_, i) => [0x28 + i, 2] as const),
  // i32.wrap_i64
  [0xa7, 0],
]);

/** Returns the function that a body calls, if it does nothing before but load the arguments. */
function importCalledBy(body: Buffer): number | undefined {
  const reader = new Reader(body);
  reader.list(() => [reader.integer(), reader.byte()]);
  for (let code = reader.byte(); code !== CALL; code = reader.byte()) {
    const operands = OPERANDS.get(code);
    if (operands === undefined) return undefined;
    for (let i = 0; i < operands; i++) reader.integer();
  }
  return reader.integer();
}
