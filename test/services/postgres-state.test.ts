/** Saving, comparing and restoring the tables of PostgreSQL within a run. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect } from '@jest/globals';
import { temporaryProjects } from '../programs/project.ts';
import { simulate } from '../programs/simulate.ts';
import { withServer } from '../support/postgres-server.ts';

const project = temporaryProjects();
const SLOT = 200;
const TIMEOUT = 120_000;
const DUMP = { dump: true };

/** A string is a statement. Returns the result of each step that has a label `as`, and of all steps as `all`. */
async function play(script, { options = {}, faults = [] } = {}) {
  const steps = script.map((step) => (typeof step === 'string' ? { sql: step } : step));
  const folder = project({
    'script.json': JSON.stringify({ slot: SLOT, steps, options }),
    'app.cjs': readFileSync('test/services/postgres/script.cjs', 'utf8').replace(
      "'pg'",
      JSON.stringify(resolve('node_modules/pg')),
    ),
    'all.mjs': `import { scripted } from ${JSON.stringify(resolve('test/services/postgres/script.ts'))};
      export const all = () => scripted(import.meta.dirname);`,
  });
  const run = await simulate(folder, 'all.mjs#all', { duration: `${steps.length * SLOT + 2000}ms`, faults });
  const printed = run.lines('app').map((line) => JSON.parse(line));
  const results = JSON.parse(readFileSync(`${folder}/results.json`, 'utf8'));
  const all = steps.map((_, i) => results[i] ?? printed.find(({ step }) => step === i)?.result);
  const isFailure = (result) => result?.unrestorable !== undefined || (typeof result === 'string' && result !== 'done');
  // A step without a label must succeed.
  expect(steps.flatMap((step, i) => (isFailure(all[i]) && !step.as ? [[step, all[i]]] : []))).toEqual([]);
  const labelled = Object.fromEntries(steps.flatMap(({ as }, i) => (as ? [[as, all[i]]] : [])));
  return { ...labelled, all, notified: printed.flatMap(({ notified }) => notified ?? []), digest: run.digest };
}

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
    ]);
    expect(result.changes).toEqual([
      { table: 'other.orders', key: "code = 'a'", after: { code: 'a' } },
      { table: 'users', key: 'id = 2', before: { id: 2, name: 'bob' } },
      { table: 'postgres.orders', key: 'id = 1', before: { id: 1, owner: 2 } },
      { table: 'events', key: 'day = 1', before: { day: 1 } },
      { table: 'logs.audit', after: { what: 'DELETE' } },
      { table: 'events', key: 'day = 12', after: { day: 12 } },
    ]);
    expect(result.again).toEqual(result.changes);
    expect(result.none).toEqual([]);
    expect(result.restored).toEqual(result.second);
    expect(result.sinceBase).toEqual([
      { table: 'users', key: 'id = 1', before: { id: 1, name: 'ann' }, after: { id: 1, name: 'ann!!' } },
    ]);
    expect(result.base).toEqual(result.first);
    expect(result.discarded).toHaveProperty('unrestorable');
    expect(result.notified).toEqual(['noted']);
  },
  TIMEOUT,
);

withServer(
  'ids skip ahead only where they have the range, and are not restored @slow',
  async () => {
    const insert = `insert into t default values returning *`;
    const result = await play([
      `create sequence wide; create sequence cached cache 20; create sequence padded; create sequence high start 5000000;
      create sequence odd increment 2;
      create table t (a serial, b smallserial, c int2 default nextval('wide'), d int default nextval('cached'),
        e text default lpad(nextval('padded')::text, 3, '0'), f int default nextval('high'), g int default nextval('odd'))`,
      insert,
      { save: 'base' },
      { skip: 1_000_000 },
      { sql: insert, as: 'first' },
      { restore: 'base' },
      { skip: 1_000_000 },
      { sql: insert, as: 'second' },
      { changes: 'base' },
    ]);
    expect(result.first).toEqual([{ a: 1e6, b: 2, c: 2, d: 1e6, e: '002', f: 5_000_001, g: 1_000_001 }]);
    expect(result.second).toMatchObject([{ a: 1_000_001, b: 3, f: 5_000_002, g: 1_000_003 }]);
  },
  TIMEOUT,
);
