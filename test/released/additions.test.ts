/** A released name can never be removed, so each new export must be listed here. A release moves them to its folder. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { expect, test } from '@jest/globals';
import { exportedNames, missing, releasedEntries } from './surface.ts';

const OF_DESIGNS = 'completionMeter completionTime CompletionTimeOptions JobSource'.split(' ');

/** The new names, by subpath. */
const UNRELEASED = {
  orrery: [
    ...'exercise ExerciseSpec ExerciseTools Actions CallArguments Fake FakeOptions FakeStore StoreOptions'.split(' '),
    ...'ServerSocket UpgradeRequest WebServer'.split(' '),
  ],
  'orrery/design': OF_DESIGNS,
  // These old subpaths repeat the exports of `orrery/design`.
  'orrery/models': OF_DESIGNS,
  'orrery/models/documents': OF_DESIGNS,
};

const { exports } = JSON.parse(readFileSync('package.json', 'utf8'));
const sources = new Map([
  ...readdirSync('models').map((topic) => [`orrery/models/${topic}`, `models/${topic}/index.ts`]),
  ...Object.entries(exports).map(([path, target]) => [`orrery${path.slice(1)}`, target['orrery-source'] ?? '']),
]);
const released = releasedEntries('exports.json');

test.each([...sources].filter(([, file]) => existsSync(file)))('%s adds only the listed names', (subpath, file) => {
  const known = released.flatMap(([name, { values, types }]) =>
    name === subpath ? `${values} ${types}`.split(' ') : [],
  );
  expect(new Set(missing(exportedNames(pathToFileURL(file)), known))).toEqual(new Set(UNRELEASED[subpath]));
});
