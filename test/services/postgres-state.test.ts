/** Saving, comparing and restoring the tables of PostgreSQL within a run. */
import { expect } from '@jest/globals';
import * as fc from 'fast-check';
import { withServer } from '../support/postgres-server.ts';
import { DUMP, play, TIMEOUT } from './postgres/play.ts';

withServer(
  'changes are net and committed, and saves nest @slow',
  async () => {
    const result = await play([
      `create table users (id serial primary key, name text unique);
      create table orders (id int generated always as identity primary key, owner int references users on delete cascade);
      create schema logs; create table logs.audit (what text);
      create function note() returns trigger language plpgsql as
        $$ begin insert into logs.audit values (tg_op); notify noted; return null; end $$;
      create trigger note after insert or delete on users for each row execute function note();
      alter table users enable always trigger note;
      create table events (day int primary key) partition by range (day);
      create table early partition of events for values from (0) to (10);
      create table late partition of events for values from (10) to (20);
      insert into users (name) values ('ann'), ('bob'), ('cy'); insert into orders (owner) values (2); insert into events values (1)`,
      'create database other',
      { sql: 'create table orders (code text primary key)', session: 'other' },
      { sql: 'listen noted', session: 'postgres/postgres/listener' },
      { ...DUMP, as: 'first' },
      { save: 'base' },
      { sql: "update users set name = name || '!' where id = 1", prepared: 'rename' },
      { save: 'later' },
      { ...DUMP, as: 'second' },
      'delete from users where id = 2; update users set name = name where id = 3; truncate events; insert into events values (12)',
      'begin; delete from users; rollback',
      { sql: "insert into orders values ('a')", session: 'other' },
      { changes: 'later', as: 'changes' },
      { changes: 'later', as: 'again' },
      { restore: 'later' },
      { changes: 'later', as: 'none' },
      { ...DUMP, as: 'restored' },
      { sql: "update users set name = name || '!' where id = 1", prepared: 'rename' },
      { changes: 'base', as: 'sinceBase' },
      { restore: 'base' },
      { ...DUMP, as: 'base' },
      { restore: 'later', as: 'discarded' },
      { sql: 'drop table orders', session: 'other' },
      { save: 'next' },
      'delete from logs.audit',
      { changes: 'base', as: 'lost' },
      { changes: 'next', as: 'next' },
    ]);
    expect(result.changes).toEqual([
      { table: 'users', key: 'id = 2', before: { id: 2, name: 'bob' } },
      { table: 'postgres.orders', key: 'id = 1', before: { id: 1, owner: 2 } },
      { table: 'events', key: 'day = 1', before: { day: 1 } },
      { table: 'logs.audit', after: { what: 'DELETE' } },
      { table: 'events', key: 'day = 12', after: { day: 12 } },
      { table: 'other.orders', key: "code = 'a'", after: { code: 'a' } },
    ]);
    expect(result.again).toEqual(result.changes);
    expect(result.none).toEqual([]);
    expect(result.restored).toEqual(result.second);
    expect(result.sinceBase).toEqual([
      { table: 'users', key: 'id = 1', before: { id: 1, name: 'ann' }, after: { id: 1, name: 'ann!!' } },
    ]);
    expect(result.base).toEqual(result.first);
    expect(result.discarded).toHaveProperty('unrestorable');
    expect(result.lost).toHaveProperty('unrestorable');
    expect(result.next).toHaveLength(3);
    expect(result.notified).toEqual(['noted']);
  },
  TIMEOUT,
);

withServer(
  'all saved states survive additions to the schema, and keep only the seed rows of a new table @slow',
  async () => {
    const result = await play([
      `create table jars (id int primary key, n int); insert into jars values (1, 0), (2, 0);
    create table days (n int) partition by list (n); create role clerk login; grant create on schema public to clerk`,
      { save: 'old' },
      'delete from jars where id = 2',
      { save: 'new' },
      'update jars set n = 1',
      `alter table jars add note text default 'a "b"', add tags int[] default '{1,2}', add flag bool`,
      'create table plans (id serial primary key, n int); create unique index on plans (n)',
      { sql: 'create table receipts (n int)', session: 'postgres/clerk' },
      'insert into plans values (1, 1)',
      { sql: 'insert into plans values ($1, 2) on conflict do nothing', values: [2] },
      { sql: 'insert into receipts values ($1)', values: [1] },
      'update plans set n = 5 where id = 2; insert into receipts values (2)',
      'create table day1 partition of days default; insert into days values (1)',
      { changes: 'new', as: 'first' },
      { additions: true, as: 'additions' },
      { restore: 'new' },
      `create table if not exists receipts (n int); update jars set n = 1; insert into receipts values (1), (2);
    update plans set n = 5 where id = 2; insert into days values (1)`,
      { changes: 'new', as: 'second' },
      { additions: true, as: 'later' },
      { restore: 'old' },
      DUMP,
    ]);
    expect(result.first.map(({ table }) => table)).toEqual(['jars', 'plans', 'receipts', 'receipts', 'days']);
    expect(result.second).toEqual(result.first);
    expect(result.additions).toHaveLength(5);
    expect(result.later).toEqual(result.additions);
    expect(
      Object.fromEntries(Object.entries(result.all.at(-1)).map(([name, rows]) => [name, rows.toSorted()])),
    ).toEqual({
      'postgres.jars': [1, 2].map((id) => `(${id},0,"a ""b""","{1,2}",)`),
      'postgres.plans': ['(1,1)', '(2,2)'],
      'postgres.receipts': [],
      'postgres.day1': [],
    });
  },
  TIMEOUT,
);

withServer(
  'sequences are not restored @slow',
  async () => {
    const insert = `insert into t default values returning *`;
    const result = await play([
      'create table t (a serial)',
      { save: 'base' },
      { sql: insert, as: 'first' },
      { restore: 'base' },
      { sql: insert, as: 'second' },
    ]);
    expect([result.first, result.second]).toEqual([[{ a: 1 }], [{ a: 2 }]]);
  },
  TIMEOUT,
);

const VALUES = {
  bytea: ["'\\x00ff22'", "''"],
  numeric: ['1.50', '1.5', "'NaN'", '12345678901234567890.123'],
  int8: ['9007199254740993', '-1'],
  float8: ['0.1::float8 + 0.2', "'-0'", "'Infinity'"],
  json: [`'{"b": 1,  "a": 1e2, "b": 2}'`, "'null'"],
  jsonb: [`'{"n": 12345678901234567890}'`, `'"x"'`],
  text: ["''", `'a,"b" (c) \\ ''é'''`, "E'\\n'", "repeat(md5('x'), 200)"],
  'int[]': ["'[0:1]={1,NULL}'", "'{{1},{2}}'", "'{}'"],
  mood: ["'sad'", "'so so'"],
  'pair[]': [`array[(1, 'a "b"')::pair, null]`, "array[(null, '')::pair]"],
  timestamptz: ['now()', "'infinity'", "'0044-03-15 BC'", "'2020-02-03 04:05:06.789012+02'"],
  date: ["'2020-02-03'"],
  interval: ["'-1 day +2 hours'", "'-1 year -2 days'"],
  point: ["'(0.1,2)'"],
};
const TYPES = Object.keys(VALUES);
const VALUE_COLUMNS = TYPES.map((type, i) => `c${i} ${type}`).join();
const SCHEMA = `create type mood as enum ('sad', 'so so'); create type pair as (n int, s text);
  create table keyed (id int generated always as identity primary key, n int, gone int,
    twice int generated always as (n * 2) stored, ${VALUE_COLUMNS});
  alter table keyed drop gone;
  create table "No key" (n int, t text default 'r', r int, text text, copies int, ${VALUE_COLUMNS});
  create table parted (n int, ${VALUE_COLUMNS}) partition by list (n);
  create table low partition of parted for values in (0, 1); create table rest partition of parted default;
  create table heir (extra int default 1) inherits ("No key");
  create table tree (n int primary key, parent int references tree on delete cascade, rank int unique deferrable);
  insert into tree values (0, null, 0), (1, 0, 1), (2, 1, 2); update tree set parent = 2 where n = 0`;

const small = fc.nat(3);
const valued = fc.constantFrom('keyed', '"No key"', 'parted', 'heir');
const cell = fc
  .nat(TYPES.length - 1)
  .chain((i) => fc.constantFrom('null', ...VALUES[TYPES[i]]).map((value) => `c${i} = ${value}`));
const allValues = fc.tuple(...TYPES.map((type) => fc.constantFrom('null', ...VALUES[type])));
const formatted = (format, ...parts) => fc.tuple(...parts).map((values) => format(...values));
const inserting = (table, n, values) =>
  `insert into ${table} (n, ${TYPES.map((_, i) => `c${i}`).join()}) values (${n}, ${values.join()}), (${n}, ${values.join()})`;
const statement = fc.oneof(
  { weight: 3, arbitrary: formatted(inserting, valued, small, allValues) },
  formatted((table, change, n) => `update ${table} set ${change} where n = ${n}`, valued, cell, small),
  formatted((table, n) => `update ${table} set n = 3 - n where n <> ${n}`, valued, small),
  formatted((table, n) => `delete from ${table} where n = ${n}`, fc.oneof(valued, fc.constant('tree')), small),
  formatted((n) => `insert into tree values (${n}, ${n}) on conflict (n) do update set parent = null`, small),
  fc.constant('update tree set rank = 2 - rank'),
  formatted((table) => `truncate ${table}`, valued),
  fc.constantFrom(
    "set datestyle = 'SQL, DMY'; set timezone = 'Asia/Kolkata'; set intervalstyle = sql_standard",
    'set extra_float_digits = -3; set bytea_output = escape',
  ),
);
const transaction = formatted(
  (statements, end) => `begin; ${statements.join(';')}; ${end}`,
  fc.array(statement, { minLength: 1, maxLength: 5 }),
  fc.constantFrom('commit', 'commit', 'commit', 'rollback'),
);

withServer(
  'a restore after random statements gives the same dump, and a second run the same results @slow',
  async () => {
    const random = await fc.sample(transaction, { seed: 69, numRuns: 100 });
    const take = (count) => random.splice(0, count);
    const round = (name) => [
      ...take(2),
      { changes: name },
      ...take(1),
      DUMP,
      { changes: name },
      { restore: name },
      DUMP,
    ];
    const rounds = (name, count) => Array.from({ length: count }, () => round(name)).flat();
    const script = [SCHEMA, ...take(10), DUMP, { save: 'base' }, ...take(5), DUMP, { save: 'later' }];
    script.push(...rounds('later', 14), { restore: 'base' }, DUMP, ...rounds('base', 6));
    const { all, digest } = await play(script);
    const dumpOf = (name) => all[script.findIndex(({ save }) => save === name) - 1];
    const sizeOf = (dump) => Object.values(dump).flat().length;
    expect(sizeOf(dumpOf('base'))).toBeGreaterThan(10);
    script.forEach(({ restore, changes }, i) => {
      if (restore) expect(all[i + 1]).toEqual(dumpOf(restore));
      if (!changes || script[i - 1] !== DUMP) return;
      const growth = all[i].reduce((sum, { before, after }) => sum + (after ? 1 : 0) - (before ? 1 : 0), 0);
      expect(growth).toBe(sizeOf(all[i - 1]) - sizeOf(dumpOf(changes)));
    });
    expect(await play(script)).toMatchObject({ all, digest });
  },
  TIMEOUT,
);

withServer(
  'values are JSON data that is not rounded @slow',
  async () => {
    const { changes } = await play([
      `create domain cents as int8; create table t (a cents not null, b int8, c numeric, d numeric, e jsonb, f timestamptz,
        g timestamp[], h bytea, i float8, j bool, k text not null, l cents[], m date, unique (a, k))`,
      { save: 'base' },
      `set timezone = 'Asia/Tokyo'; insert into t values (1, 9007199254740993, 1.50, 0.12345678901234567891,
        '{"n": [12345678901234567890, 0.5], "1e999": "2"}', '2020-01-01 09:00:00.000001', '{2020-01-01}', 'A', 'NaN', true,
        'it''s "x"', '{7,NULL}', '2020-01-02')`,
      { changes: 'base', as: 'changes' },
    ]);
    const after = {
      a: 1,
      b: '9007199254740993',
      c: 1.5,
      d: '0.12345678901234567891',
      e: { n: ['12345678901234567890', 0.5], '1e999': '2' },
      f: '2020-01-01T00:00:00.000001Z',
      g: ['2020-01-01T00:00:00Z'],
      h: '\\x41',
      i: 'NaN',
      j: true,
      k: `it's "x"`,
      l: [7, null],
      m: '2020-01-02',
    };
    expect(changes).toEqual([{ table: 't', key: `a = 1, k = 'it''s "x"'`, after }]);
  },
  TIMEOUT,
);

withServer(
  'programs do not notice the log, and may repeat their DDL @slow',
  async () => {
    const ddl = `create table if not exists a (id int primary key, n int); alter table a add if not exists n int;
      create or replace function f() returns trigger language plpgsql as 'begin return new; end';
      drop trigger if exists f on a; create trigger f before update on a for each row execute function f();
      alter table a alter n type int`;
    const schema = `select (select count(*) from information_schema.triggers) as triggers,
      (select count(*) from pg_trigger where not tgisinternal) as own,
      (select count(*) from information_schema.tables where table_schema !~ '^(pg_catalog|information_schema)$') as tables`;
    const one = (sql, as) => ({ sql, as, session: 'postgres/clerk/1' });
    const two = (sql) => ({ sql, session: 'postgres/clerk/2' });
    const result = await play([
      `${ddl}; create table b (n int); insert into a values (1, 0), (2, 0); create role clerk login; grant all on a, b to clerk;
      alter table a enable row level security; create policy mine on a using (id = 1)`,
      { sql: schema, as: 'before' },
      DUMP,
      { save: 'base' },
      { sql: schema, as: 'after' },
      one('begin isolation level serializable'),
      two('begin isolation level serializable'),
      one('update a set n = 1', 'count'),
      two('insert into b values (1)'),
      { changes: 'base', as: 'uncommitted' },
      one('commit'),
      two('commit'),
      ddl,
      `create temp table scratch as select 1; create function pg_temp.g() returns int return 1; drop function pg_temp.g();
      set session_replication_role = replica; insert into b values (2)`,
      one('begin isolation level repeatable read; truncate a; commit'),
      { changes: 'base', as: 'changes' },
      { restore: 'base' },
      DUMP,
    ]);
    expect(result.after).toEqual(result.before);
    expect(result.count).toBe(1);
    expect(result.uncommitted).toEqual([]);
    expect(result.changes).toHaveLength(4);
    expect(result.all.at(-1)).toEqual(result.all[2]);
  },
  TIMEOUT,
);

withServer(
  'state that cannot be restored is named, and a later state can be saved @slow',
  async () => {
    const causes = {
      extra: 'alter table extra drop old',
      items: 'alter table items rename remark to note',
      totals: 'insert into items values (5); refresh materialized view totals',
      rewritten: 'alter table extra alter id type int using id + 100',
      'table items': 'alter table items disable trigger all; delete from items; alter table items enable trigger all',
      'large object': "select lo_from_bytea(0, 'a')",
      databases: 'create database more',
      '32 MB': "insert into items (id, note) select n, repeat('x', 34000000) from generate_series(11, 11) n",
    };
    const other = (sql) => ({ sql, session: 'postgres/postgres/2' });
    const result = await play([
      'create table extra (id serial, old int); create table items (id int primary key, remark text); create materialized view totals as select count(*) from items',
      ...Object.entries(causes).flatMap(([as, sql]) => [
        'refresh materialized view totals',
        { save: as },
        'refresh materialized view totals',
        { changes: as },
        sql,
        { restore: as, as },
      ]),
      'delete from items',
      { save: 'last' },
      'insert into items values (1)',
      other('begin; select from items for update'),
      { restore: 'last', as: 'transaction' },
      other('rollback'),
      { restore: 'last' },
      other('begin isolation level repeatable read; select 1'),
      'insert into items values (2)',
      other('truncate items; commit'),
      { changes: 'last', as: 'snapshot' },
    ]);
    for (const cause of [...Object.keys(causes), 'transaction', 'snapshot'])
      expect(result[cause].unrestorable).toContain(cause);
  },
  TIMEOUT,
);

withServer(
  'a state survives a crash of the server, but cannot be restored while it is down @slow',
  async () => {
    const wait = Array.from({ length: 8 }, () => DUMP);
    const steps = [
      'create table t (n int)',
      { save: 'base' },
      'insert into t values (1)',
      { restore: 'base', as: 'down' },
    ];
    const faults = [{ kind: 'kill', node: 'db', at: '1750ms', for: '200ms' }];
    const result = await play([...steps, ...wait, { changes: 'base', as: 'up' }, { restore: 'base' }, DUMP], {
      faults,
    });
    expect(result.down.unrestorable).toContain('down');
    expect(result.up).toEqual([{ table: 't', after: { n: 1 } }]);
    expect(result.all.at(-1)).toEqual({ 'postgres.t': [] });
  },
  TIMEOUT,
);

withServer(
  'after a save, accesses have the names of changes @slow',
  async () => {
    const accessOf = (sql, as) => [sql, { access: true, as }];
    const result = await play(
      [
        `create schema shop; set search_path = shop; create table a (n int) partition by list (n);
        create table a1 partition of a default; create table b (n int); create view inner_view as table a1;
        create view v as select from inner_view, b; create function total() returns int8 return (select count(*) from b)`,
        { save: 'base' },
        ...accessOf('select sind(1) from v', 'view'),
        ...accessOf('insert into a1 values (total())', 'partition'),
        { changes: 'base', as: 'changes' },
      ],
      { experiment: { stage: 'survey', plan: {} } },
    );
    expect(result.view).toEqual({ reads: ['shop.a', 'shop.b'], writes: [] });
    expect(result.partition).toEqual({ reads: ['shop.b'], writes: [result.changes[0].table], checksFirst: true });
  },
  TIMEOUT,
);

withServer(
  'PGlite cannot save a state @slow',
  async () => {
    const { saved } = await play([{ save: 'base', as: 'saved' }], { options: { engine: 'pglite' } });
    expect(saved.unrestorable).toContain('real PostgreSQL');
  },
  TIMEOUT,
);

withServer(
  'many restores keep the order and the statistics of a table, and neither it nor the log keeps growing @slow',
  async () => {
    const round = ['update t set n = -n where id % 2 = 0', { restore: 'base' }, DUMP];
    const state = `select reltuples, pg_relation_size(oid) / 8192 < 20 as small, pg_relation_size('orrery_undo') / 8192 < 40 as log
      from pg_class where relname = 't'`;
    const { all, first, last } = await play([
      "create table t (id int primary key, n int, pad text); insert into t select n, n, repeat('x', 80) from generate_series(1, 100) n",
      { save: 'base' },
      { ...DUMP, as: 'first' },
      ...Array.from({ length: 50 }, () => round).flat(),
      { sql: state, as: 'last' },
    ]);
    expect(all.filter((result) => result?.['postgres.t'])).toEqual(Array(51).fill(first));
    expect(last).toEqual([{ reltuples: -1, small: true, log: true }]);
  },
  TIMEOUT,
);
