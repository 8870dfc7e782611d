import { existsSync, readdirSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import * as flat from '../../models/index.ts';

const ROOMS = readdirSync('models', { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .map(({ name }) => name)
  .sort();

const namesOf = async (room: string): Promise<string[]> =>
  Object.keys((await import(`../../models/${room}/index.ts`)) as object);

test('every model topic has an index file', () => {
  expect(ROOMS.filter((room) => !existsSync(`models/${room}/index.ts`))).toEqual([]);
});

test('the topics together export what orrery/models exports, and no name twice', async () => {
  const offered = await Promise.all(ROOMS.map(namesOf));
  expect(offered.flat().sort()).toEqual(Object.keys(flat).sort());
});
