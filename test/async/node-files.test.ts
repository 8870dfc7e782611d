/** How the file of a node is found and compiled, and what it can import. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from '@jest/globals';
import { recompiledBy } from '../../sim/async/node-file.ts';
import { always, ConfigError } from '../../sim/index.ts';
import { temporaryFolders } from '../support/folders.ts';
import { play } from './play.ts';

const newFolder = temporaryFolders('node-files');
const linesOf = async (main, setting, browser) =>
  (await play({ main, browser }, setting)).output.lines.map(({ text }) => text);
const fileOf = (text) => join(newFolder({ 'peer.ts': text }), 'peer.ts');

test.each([[1], [null], [{}]])('%j is rejected as the path of a file', (main) =>
  expect(play({ main })).rejects.toThrow(ConfigError),
);

test('a file is found by a URL, and by the names that an import accepts @slow', async () => {
  const file = fileOf('#!/usr/bin/env node\nexport default () => console.log(__filename, __dirname, import.meta.url)');
  const names = [pathToFileURL(file), file.replace(/\.ts$/, ''), file.replace(/ts$/, 'js')];
  for (const name of names) expect(await linesOf(name)).toEqual([`${file} ${join(file, '..')} ${pathToFileURL(file)}`]);
});

test('one file is compiled separately for Node and for a browser @slow', async () => {
  const main = fileOf('export default () => console.log(import.meta.env?.MODE)');
  expect([await linesOf(main), await linesOf(main, {}, true)]).toEqual([['undefined'], ['production']]);
});

test('a global that a check assigns goes to the host, and one that a file assigns by name stays in its boot', async () => {
  const main = fileOf(`export default () => {
    globalThis.testValue = 'first';
    (0, eval)("testValue = 'own'");
    setTimeout(() => console.log(testValue), 1);
    setTimeout(() => console.log(testValue), 2);
  }`);
  const checks = () => [always('assigns', (view) => view.now === 0 || Reflect.set(globalThis, 'testValue', 'host'))];
  const lines = await linesOf(main, { checks });
  const { testValue } = globalThis;
  delete globalThis.testValue;
  expect([lines, testValue]).toEqual([['own', 'own'], 'host']);
});

test.each([
  ['a syntax error', 'export default () => {\n  const = 1;\n}', /peer\.ts:2:9: Expected identifier/],
  ['a missing module', "import './absent';", /peer\.ts:1:8: Could not resolve/],
])('a file with %s is rejected with its place, also for a browser', async (_, text, message) => {
  for (const browser of [false, true]) await expect(play({ main: fileOf(text), browser })).rejects.toThrow(message);
});

test('a changed file is compiled again on request', async () => {
  const main = fileOf("export default () => console.log('first')");
  await linesOf(main);
  writeFileSync(main, "export default () => console.log('second')");
  const before = await linesOf(main);
  let builds = 0;
  recompiledBy(() => builds++);
  expect([before, builds, await linesOf(main)]).toEqual([['first'], 1, ['second']]);
});

test('a file can open, read and close its own data', async () => {
  const main = fileOf(`import fs from 'node:fs';
    export default () => {
      const [first, second] = [1, 2].map(() => fs.openSync(__filename, 'r'));
      fs.close(first);
      fs.close(second, (error) => console.log(error));
      try { fs.fstatSync(first); } catch ({ code }) { console.log(code); }
    }`);
  expect(await linesOf(main)).toEqual(['EBADF', 'null']);
});

test('a global that one boot adds or deletes is unchanged for the next', async () => {
  const main = fileOf(`export default () => {
    console.log('added' in globalThis, Object.hasOwn(globalThis, 'added'), Object.keys(globalThis).includes('added'));
    console.log('testKept' in globalThis, Object.getOwnPropertyDescriptor(globalThis, 'testKept')?.value);
    globalThis.added = 1;
    delete globalThis.testKept;
  }`);
  globalThis.testKept = 'host';
  const lines = await linesOf(main, { ids: ['a', 'b'] }).finally(() => delete globalThis.testKept);
  expect(lines).toEqual(['false false false', 'true host', 'false false false', 'true host']);
});
