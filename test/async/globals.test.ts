/** The globals that a node's file sets belong to its boot. Those that inline nodes share are detected. */
import { join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { always, ConfigError, crash } from '../../sim/index.ts';
import { LastingStateError } from '../../sim/run/lasting-state.ts';
import { temporaryFolders } from '../support/folders.ts';
import { play } from './play.ts';

const newFolder = temporaryFolders('globals');
const fileOf = (text) => ({ main: join(newFolder({ 'peer.js': text }), 'peer.js') });
const ids = ['a', 'b'];
const faults = [crash({ node: 'a', at: '1s', for: '100ms' })];
const linesOf = async (text, setting) => (await play(fileOf(text), setting)).output.lines.map((line) => line.text);

// Node adds two global symbols when it loads its web classes, which must not count as a node's.
void new Headers();

afterEach(() => void [delete globalThis.testValue, delete BigInt.prototype.testValue]);

test.each([
  ['an assignment', 'globalThis.testValue = id', 'testValue'],
  ['Object.assign', 'Object.assign(global, { testValue: id })', 'globalThis.testValue'],
  ['a getter', "Object.defineProperty(globalThis, 'testValue', { get: () => id })", 'testValue'],
  ['a symbol', "globalThis[Symbol.for('testValue')] = id", "global[Symbol.for('testValue')]"],
  ['a replaced function', 'fetch = () => id', 'fetch.length === 0 && globalThis.fetch()'],
  ['a replaced class', 'globalThis.Map = class { id = id }', 'new Map().id'],
  ['a replaced getter', 'globalThis.crypto = { id }', 'crypto.id'],
])('%s on the global object belongs to one boot of one node', async (_, write, read) => {
  const before = [Reflect.ownKeys(globalThis).length, fetch, Map, crypto];
  const text = `export default ({ id }) => {
    if (Date.now() % 1000 === 0) ${write};
    const read = () => { try { return ${read}; } catch (error) { return error instanceof ReferenceError ? 0 : error.message; } };
    setTimeout(() => console.log(id, typeof read() === 'string' && read()), 10);
  };`;
  expect(await linesOf(text, { ids, faults })).toEqual(['a a', 'b b', 'a false']);
  expect([Reflect.ownKeys(globalThis).length, fetch, Map, crypto]).toEqual(before);
});

test('the global object of a boot otherwise behaves like the host’s', async () => {
  const text = `export default () => {
    const failure = (() => { try { return missing; } catch (error) { return error.name; } })();
    delete globalThis.atob;
    globalThis.self = globalThis;
    console.log(failure, typeof self.atob, 'btoa' in self, global.Object === Object, Object.keys(self).includes('setTimeout'));
    console.log(Object.getOwnPropertyDescriptor(self, 'URL').value === URL, self.crypto.randomUUID().length);
  };`;
  expect(await linesOf(text)).toEqual(['ReferenceError undefined true true true', 'true 36']);
});

test('each boot has its own required modules and diagnostics channels', async () => {
  const text = `import { channel, subscribe } from 'node:diagnostics_channel';
    import { createRequire } from 'node:module';
    export default ({ id }) => {
      const counts = [createRequire(import.meta.url)('./count.cjs'), require(['.', 'count.cjs'].join('/'))];
      subscribe('ids', (from, name) => console.log(id, from, name, counts.map((one) => ++one.count).join()));
      channel('ids').publish(id);
    };`;
  const main = join(newFolder({ 'peer.js': text, 'count.cjs': 'exports.count = 0;' }), 'peer.js');
  const { lines } = (await play({ main }, { ids, faults })).output;
  expect(lines.map((line) => line.text)).toEqual(['a a ids 1,2', 'b b ids 1,2', 'a a ids 1,2']);
});

test('a change of a built-in object is an error only if another node depends on it', async () => {
  const patching = (condition) =>
    fileOf(`export default (node) => {
      if (${condition}) BigInt.prototype.testValue = 1;
      node.show(() => ({ value: 1n.testValue }));
    };`);
  await expect(play(patching("node.id === 'a'"), { ids })).rejects.toThrow(/BigInt\.prototype\.testValue/);
  delete BigInt.prototype.testValue;
  expect((await play(patching('true'), { ids })).status).toBe('held');
});

test('a global that an inline node’s library installs only once is no error', async () => {
  let isInstalled = false;
  const main = (node) => {
    if (!isInstalled) globalThis.testValue = () => 1;
    isInstalled = true;
    node.show(() => globalThis.testValue());
  };
  expect((await play(main, { ids })).status).toBe('held');
});

test('a run inside another, such as the longer one for a slow operation, starts with the host’s globals', async () => {
  const main = fileOf(`export default async (node) => {
    if (globalThis.testValue ?? process.env.ORRERY_TEST_ID) throw new Error('it is set');
    globalThis.testValue = process.env.ORRERY_TEST_ID = node.id;
    await node.operation({ f: 'fast' }, () => 1);
    await node.operation({ f: 'stuck' }, () => new Promise(() => {}));
  };`);
  const { verdicts, actorWarnings } = await play(main, { ids });
  expect([verdicts.at(-1).witness.subject, actorWarnings]).toEqual(['stuck', undefined]);
  expect('testValue' in globalThis).toBe(false);
});

const readsGlobal = () => [always('it is below 2', () => !(globalThis.testValue >= 2))];

test.each([undefined, 0])('a check that reads a node’s global, at first %j, sees it', async (first) => {
  if (first !== undefined) globalThis.testValue = first;
  const { status } = await play(fileOf('export default () => { globalThis.testValue = 2; }'), {
    checks: readsGlobal,
  });
  expect([status, globalThis.testValue]).toEqual(['violated', first]);
});

test('a check that reads a global in which several nodes count is an error', async () => {
  const main = fileOf('export default () => { globalThis.testValue = (globalThis.testValue ?? 0) + 1; }');
  await expect(play(main, { ids, checks: readsGlobal })).rejects.toThrow(ConfigError);
});

test('an undeclared variable of a file is detected', async () => {
  const main = fileOf(
    'module.exports = (node) => { testValue = (globalThis.testValue ?? 0) + 1; node.show(() => testValue); }',
  );
  await expect(play(main, { ids })).rejects.toThrow(LastingStateError);
});

test.each([
  ['overwrite', (id) => (globalThis.testValue = { id })],
  ['create on first use', (id) => (globalThis.testValue ??= { id })],
])('a global that inline nodes %s is an error that names it', async (_, install) => {
  const main = (node) => {
    install(node.id);
    setTimeout(() => node.show(() => ({ id: globalThis.testValue.id })), 10);
  };
  await expect(play(main, { ids })).rejects.toThrow(/globalThis\.testValue.*main: /);
});

test.each([
  ['a polyfill', (node) => ((globalThis.testValue ??= (n) => n + 1), node.show(() => globalThis.testValue(1)))],
  ['a log for the test', (node) => (globalThis.testValue ??= []).push(node.id)],
  ['a global that Node loads on demand', (node) => node.show(() => typeof FormData + typeof PerformanceObserver)],
])('%s is no error in inline nodes', async (_, main) => {
  expect((await play(main, { ids, faults })).status).toBe('held');
});
