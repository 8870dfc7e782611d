/** How the file of a node is found and compiled, and what it can import. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from '@jest/globals';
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
