import { existsSync, readdirSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import * as flat from '../../models/index.ts';

const TOPICS = readdirSync('models', { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .map(({ name }) => name)
  .sort();

const namesOf = async (topic: string): Promise<string[]> =>
  Object.keys((await import(`../../models/${topic}/index.ts`)) as object);

test('every model topic has an index file', () => {
  expect(TOPICS.filter((topic) => !existsSync(`models/${topic}/index.ts`))).toEqual([]);
});

test('the topics together export what orrery/models exports, and no name twice', async () => {
  const offered = await Promise.all(TOPICS.map(namesOf));
  expect(offered.flat().sort()).toEqual(Object.keys(flat).sort());
});
