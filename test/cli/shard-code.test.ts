import { expect, test } from '@jest/globals';
import { compareShards } from '../../cli/search/shards/shard-code.ts';

const OLD = 'a'.repeat(16);
const NEW = 'b'.repeat(16);
const BASELINE = { 'api.js': OLD, 'migrations/1.sql': OLD, PostgreSQL: '16.1' };

const shard = (baseline = {}, uses = {}) => ({
  path: 'shard.json',
  file: { record: { code: { scenario: OLD, engine: OLD, baseline: { ...BASELINE, ...baseline } }, uses } },
});

function warningsOf(...shards) {
  const warnings = [];
  compareShards(shards, (message) => warnings.push(message));
  return warnings;
}

test.each([
  ['api.js', NEW],
  ['migrations/2.sql', NEW],
  ['PostgreSQL', '17.0'],
])('shards that differ in %s are rejected', (name, version) => {
  expect(() => warningsOf(shard(), shard(), shard({ [name]: version }))).toThrow(name);
});

test('a file that only some runs load is compared among the shards that loaded it', () => {
  expect(warningsOf(shard(), shard({}, { 'lazy.js': OLD }))).toEqual([]);
  expect(() => warningsOf(shard(), shard({}, { 'lazy.js': OLD }), shard({}, { 'lazy.js': NEW }))).toThrow('lazy.js');
});

test('shards of earlier releases are accepted with a warning', () => {
  const old = { path: 'old.json', file: { version: '0.3.0', record: {} } };
  expect(warningsOf(old, old)).toEqual([expect.stringContaining('old.json')]);
});
