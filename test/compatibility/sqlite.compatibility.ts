import { expect, test } from '@jest/globals';
import { throughCrash } from './through-crash.ts';

test('better-sqlite3: keeps committed transactions in WAL mode, without its native addon', async () => {
  const { before, after } = await throughCrash('sqlite', { db: { main: 'better-sqlite3.js' } }, 'db');
  expect(before('db')).toEqual([
    'mode "wal"',
    'orders 0',
    'run [{"changes":1,"lastInsertRowid":1},{"changes":1,"lastInsertRowid":2}]',
    'rollback SQLITE_CONSTRAINT_UNIQUE',
    'no change 0',
    'modes [{"item":"tea","n":1},["tea",2],{"orders":{"item":"tea"},"$":{"n":3}},["tea"]]',
    'flags [true,true,false,false]',
    'bigint "1152921504606846977n"',
    'blob "a"',
    'missing RangeError',
    'two RangeError',
    'write while iterating TypeError',
    'functions ["TEA",6]',
    'backup ["tea","milk"]',
  ]);
  expect(after('db')).toEqual(['mode "wal"', 'orders 2']);
});

test('sqlite3: keeps committed rows and rolls back the rest, without its native addon', async () => {
  const { before, after } = await throughCrash('sqlite', { db: { main: 'sqlite3.js' } }, 'db');
  expect(before('db')).toEqual([
    'orders [{"item":"tea"},{"item":"milk"}]',
    'run [3,1]',
    'get {"yes":1,"quoted":"text"}',
    'syntax "SQLITE_ERROR"',
    'each 2',
    'waits for the lock [0,3]',
    'before close {"n":2}',
    'closed "SQLITE_MISUSE"',
  ]);
  expect(after('db').slice(0, 2)).toEqual([
    'orders [{"item":"tea"},{"item":"milk"},{"item":"jam"}]',
    'run "SQLITE_CONSTRAINT"',
  ]);
});
