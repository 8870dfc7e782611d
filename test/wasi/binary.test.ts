/** Checks, rewrites and caches WebAssembly binaries. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { startOf } from '../../programs/node/project/program.ts';
import { binaryAt, compileBinary } from '../../programs/wasi/binary/binary.ts';
import { encodeModule, Kind, parseModule, SectionId } from '../../programs/wasi/binary/module.ts';
import { BinaryError } from '../../programs/wasi/binary/reader.ts';
import { ConfigError } from '../../sim/index.ts';
import { RandomStream } from '../../sim/random/stream.ts';
import { temporaryProjects } from '../programs/project.ts';

const project = temporaryProjects();
const PLAIN = readFileSync('test/wasi/tiny/plain.wasm');
const ASYNCIFIED = readFileSync('test/wasi/tiny/asyncified.wasm');
const plain = parseModule(PLAIN);

const importing = (module, name, kind = Kind.function, type = Buffer.of(0)) =>
  encodeModule({ ...plain, imports: [...plain.imports.slice(0, -1), { module, name, kind, type }] });
const asGo = (module) => ({
  ...module,
  sections: [{ id: SectionId.custom, body: Buffer.from('\x0ago:buildid') }, ...module.sections],
});

test.each([
  ['an empty file', Buffer.alloc(0), /truncated/],
  ['half a file', PLAIN.subarray(0, PLAIN.length - 40), /truncated/],
  ['text', Buffer.from('(module)'), /not WebAssembly/],
  ['an ELF file', Buffer.from('\x7fELF\x02\x01\x01\0', 'latin1'), /native executable/],
  ['a component', Buffer.from('0061736d0d000100', 'hex'), /component/],
  ['GOOS=js', importing('gojs', 'runtime.wasmExit'), /GOOS=js/],
  ['wasi-threads', importing('wasi', 'thread-spawn'), /threads/],
  ['a shared memory', importing('env', 'memory', Kind.memory, Buffer.of(3, 1, 1)), /threads/],
  ['an imported global', importing('env', 'base', Kind.global, Buffer.of(0x7f, 0)), /env\.base/],
  ['an older WASI', importing('wasi_unstable', 'fd_write'), /another version/],
  ['a library', encodeModule({ ...plain, exports: plain.exports.filter(({ name }) => name !== '_start') }), /_start/],
  ['an unknown Go', encodeModule(asGo(plain)), /Go program/],
])('%s is rejected with its place and cause', (_, bytes, cause) => {
  const folder = project({});
  writeFileSync(join(folder, 'a.wasm'), bytes);
  const start = () => startOf({ main: 'a.wasm' }, 'machines.a', folder);
  expect(start).toThrow(ConfigError);
  expect(start).toThrow(/machines\.a\.main/);
  expect(start).toThrow(cause);
});

test('options that cannot apply are rejected', () => {
  for (const [name, value] of Object.entries({ execArgv: ['--import=x'], alias: { a: 'b' }, cwd: '/var/lib' }))
    expect(() => startOf({ main: 'tiny/plain.wasm', [name]: value }, 'a', 'test/wasi')).toThrow(`a.${name}`);
});

test('a changed file is compiled again, and equal contents are compiled once', () => {
  const [first, second] = ['a.wasm', 'b.wasm'].map((name) => join(project({}), name));
  writeFileSync(first, PLAIN);
  writeFileSync(second, PLAIN);
  const before = binaryAt(first);
  expect(binaryAt(second)).toBe(before);
  writeFileSync(first, ASYNCIFIED);
  expect([before.suspension, binaryAt(first).suspension]).toEqual(['none', 'asyncify']);
  expect(binaryAt(first).digest).not.toBe(before.digest);
});

test('a mutated binary is rejected as a binary, or has the imports that the engine finds @slow', () => {
  const random = new RandomStream('1', 'wasm mutations');
  const originals = [PLAIN, ASYNCIFIED, encodeModule(asGo(plain))];
  let accepted = 0;
  for (let round = 0; round < 3_000; round++) {
    let bytes = Buffer.from(originals[round % originals.length]);
    for (let left = 1 + random.int(3); left > 0; left--) bytes[random.int(bytes.length)] = random.int(256);
    if (random.int(8) === 0) bytes = bytes.subarray(0, random.int(bytes.length));
    const isValid = WebAssembly.validate(bytes);
    if (isValid) {
      const theirs = new WebAssembly.Module(bytes);
      const ours = parseModule(bytes);
      const namesOf = (list) => list.map(({ module, name }) => [module, name].join());
      expect(namesOf(ours.imports)).toEqual(namesOf(WebAssembly.Module.imports(theirs)));
      expect(namesOf(ours.exports)).toEqual(namesOf(WebAssembly.Module.exports(theirs)));
      expect(WebAssembly.validate(encodeModule(ours))).toBe(true);
    }
    try {
      compileBinary(bytes);
      accepted++;
    } catch (error) {
      expect(error).toBeInstanceOf(BinaryError);
    }
  }
  expect(accepted).toBeGreaterThan(50);
});
