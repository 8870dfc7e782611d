import { existsSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { inPlainNode, simulate } from './simulate.ts';
import { damagedAmong, startsOfLedger } from './sqlite/ledger.ts';

const FOLDER = 'test/programs/sqlite';
const linesOf = async (main, seed = '1') => (await simulate(FOLDER, { app: { main } }, { seed })).lines('app');

const API = [
  'insert [[1,1],[1,2]]',
  'unique ERR_SQLITE_ERROR 2067 UNIQUE constraint failed: items.name',
  "unknown ERR_INVALID_STATE - Unknown named parameter 'other'",
  'boolean {"?":1}',
  'syntax ERR_SQLITE_ERROR 1 near "SELEC": syntax error',
  'rows [{"id":1,"name":"tea","price":2.5},{"id":2,"name":"caf\u00e9\u{1F375}","price":null}]',
  'blob [0,255]',
  'large ERR_OUT_OF_RANGE - Value is too large to be represented as a JavaScript number: 1152921504606846976',
  'bigint {"n":"1152921504606846977n"}',
  'columns [{"column":"name","database":"main","name":"n","table":"items","type":"TEXT"},{"column":null,"database":null,"name":"1","table":null,"type":null}]',
  'function {"n":42}',
  'throwing OWN - out of tea',
  'groups [{"j":"24"},{"j":"13"}]',
  'no rows {"j":""}',
  'many statements 179700',
  'growth {"n":20000000}',
  'delete read ERR_SQLITE_ERROR 5 database is locked',
  'delete write ERR_SQLITE_ERROR 5 database is locked',
  'delete committed 3',
  'wal read 3',
  'wal write ERR_SQLITE_ERROR 5 database is locked',
  'wal committed 4',
  'closed ERR_INVALID_STATE - statement has been finalized',
  'files ["shop.db"]',
  'read-only ERR_SQLITE_ERROR 8 attempt to write a readonly database',
  'missing ERR_SQLITE_ERROR 14 unable to open database file',
];

test('node:sqlite behaves as in Node @slow', async () => {
  expect(await linesOf('api.cjs')).toEqual(API);
  if (process.getBuiltinModule('node:sqlite')?.DatabaseSync.prototype.aggregate !== undefined)
    expect(await inPlainNode(`${FOLDER}/api.cjs`)).toEqual(API);
}, 60_000);

test("SQLite uses the machine's clock and random numbers", async () => {
  const [first] = await linesOf('sources.cjs');
  expect(JSON.parse(first)).toMatchObject({ day: '2030-01-01', local: '2030-01-01' });
  expect(await linesOf('sources.cjs')).toEqual([first]);
  expect(await linesOf('sources.cjs', '2')).not.toEqual([first]);
});

test.each(['delete', 'wal'])(
  'commits survive crashes and kills in %s mode, and the rest vanishes @slow',
  async (mode) => {
    for (const seed of [1, 2]) {
      const starts = await startsOfLedger({ MODE: mode }, seed);
      expect(starts.map((start) => start.mode)).toEqual(Array(5).fill(mode));
      expect(starts[4].found).toBeGreaterThan(8);
      expect(damagedAmong(starts)).toEqual([]);
    }
    expect(existsSync(`${FOLDER}/ledger.db`) || existsSync('ledger.db')).toBe(false);
  },
  60_000,
);

test('with synchronous = NORMAL, a crash loses commits in the WAL but leaves the database intact @slow', async () => {
  const starts = await startsOfLedger({ MODE: 'wal', SYNC: 'NORMAL' }, 1);
  expect(starts.some(({ found, acknowledged }) => found < acknowledged)).toBe(true);
  expect(starts.every(({ isWhole, integrity }) => isWhole && integrity === 'ok')).toBe(true);
});

test('threads share a database in WAL mode', async () => {
  expect(await linesOf('threads.cjs')).toEqual(['0', '1', '2', '3', '4']);
});

test('locks follow the file and not its path, and a backup removes no other file', async () => {
  expect(await linesOf('paths.cjs')).toEqual(['database is locked', 'through the link', 'new file', 'kept']);
});

test('the addon of better-sqlite3 accepts a comment with CRLF after a statement', async () => {
  expect(await linesOf('comment.cjs')).toEqual(['{ n: 1 }']);
});
