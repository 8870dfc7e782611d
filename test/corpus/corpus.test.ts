/** A sample of the correct systems passes a default search, and their twins fail it. */
import { readdirSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { RandomStream } from '../../sim/index.ts';
import { SYSTEMS, testSystems } from './corpus.ts';

const random = new RandomStream('corpus', 'sample');
const inFolder = (folder) => SYSTEMS.filter(({ file }) => file.startsWith(`${folder}/`));
const FOLDERS = ['async', 'actors', 'designs'];

test.each(FOLDERS)('every system in %s is listed', (folder) => {
  const files = readdirSync(new URL(folder, import.meta.url));
  expect(
    inFolder(folder)
      .map(({ file }) => file)
      .sort(),
  ).toEqual(files.map((name) => `${folder}/${name}`).sort());
});

describe('one system of each kind @slow', () => {
  const sample = FOLDERS.map((folder) => random.pick(inFolder(folder)));
  testSystems(sample.map((system) => ({ ...system, seed: random.pick(['1', '2', '3']) })));
});
