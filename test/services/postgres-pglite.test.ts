import { createRequire } from 'node:module';
import { afterAll, beforeEach, describe, expect, test } from '@jest/globals';
import {
  message,
  messagesOf,
  fieldsOf,
  int16,
  int32,
  SYNC,
  textRows,
  typeOf,
} from '../../services/postgres/engine/wire.ts';
import { createPgliteEngine } from '../../services/postgres/pglite/engine.ts';
import { seedSql } from '../../services/postgres/virtual/install.ts';
import { virtualEdits } from '../../services/postgres/virtual/rewrite.ts';

const START = Date.UTC(2030, 0, 1) * 1000;
const clock = { transaction: START + 123_456, statement: START + 1e6, now: START + 2e6 };
const OVERLAP = /one session.*Install PostgreSQL/;
let engine;

const loginOf = (parameters = {}, password = 'secret') => ({
  parameters: { user: 'app', database: 'shop', ...parameters },
  password,
});
const send = (pid, ...messages) => engine.send(pid, Buffer.concat(messages), 'ready', clock);
const typesOf = ({ output }) => messagesOf(output).map(typeOf).join('');

/** Returns the rows as lines, or the SQLSTATE of the error. */
function resultOf({ output }) {
  const error = messagesOf(output).find((one) => typeOf(one) === 'E');
  return error
    ? fieldsOf(error).C
    : textRows(messagesOf(output))
        .map((row) => row.join('|'))
        .join('\n');
}

async function query(pid, sql) {
  const edited = virtualEdits(sql).reduceRight(
    (all, { start, end, text }) => all.slice(0, start) + text + all.slice(end),
    sql,
  );
  return resultOf(await send(pid, message('Q', edited)));
}

async function open(pid, parameters, password) {
  const step = await engine.open(pid, loginOf({ 'orrery.pid': String(pid), ...parameters }, password), clock);
  return step.state === 'idle' ? query(pid, seedSql(pid / 10)) : resultOf(step);
}

const parse = (name, sql) => message('P', name, sql, int16(0));
const execute = (name) => [message('B', '', name, int16(0), int16(0), int16(0)), message('E', '', int32(0))];

async function start() {
  const path = createRequire(import.meta.url).resolve('@electric-sql/pglite');
  engine = await createPgliteEngine({
    kind: 'pglite',
    path,
    user: 'app',
    password: 'secret',
    database: 'shop',
    maxConnections: 9,
    settings: {},
  });
  await open(1);
  await query(1, "create table t (id serial, day date default current_date); create role guest login password 'open'");
  await engine.terminate(1, clock);
  await engine.snapshot();
}

beforeEach(async () => {
  if (engine === undefined) await start();
  await engine.restart('reset');
  await open(1);
  await open(2, { options: '-c search_path=other,public' });
});

afterAll(() => engine?.dispose());

describe('virtual time and randomness @slow', () => {
  test.each([
    ['now(), statement_timestamp()', '2030-01-01 00:00:00.123456+00|2030-01-01 00:00:01+00'],
    ['current_timestamp(2), current_date, localtime(0)', '2030-01-01 00:00:00.12+00|2030-01-01|00:00:00'],
    ['clock_timestamp(), timeofday()', '2030-01-01 00:00:02+00|Tue Jan 01 00:00:02.000001 2030 UTC'],
    ["age(date '2020-01-01'), uuid_extract_timestamp(uuidv7())", '10 years|2030-01-01 00:00:02+00'],
    ["'now', 'now()'::timestamp(0), 'Tomorrow 10:00'::timestamp", 'now|2030-01-01 00:00:00|2030-01-02 10:00:00'],
    ["current_date - 1 = 'yesterday', 'to' || 'day', ('to' || 'day')::date", 't|today|2030-01-01'],
  ])('an ordinary user selects %s', async (list, expected) => {
    await open(3, { user: 'guest' }, 'open');
    expect(await query(3, `select ${list}`)).toBe(expected);
  });

  test('a reset repeats random values, OIDs and transaction ids, also with extensions', async () => {
    const results = [];
    for (let i = 0; i < 2; i++) {
      await engine.restart('reset');
      await open(1);
      await query(
        1,
        'create extension pgcrypto; create extension "uuid-ossp"; create table u as select generate_series(1, 9999) n',
      );
      const list = `random(), gen_random_uuid(), uuidv7(), uuid_generate_v1(), uuid_generate_v4(), gen_random_bytes(20),
        crypt('a', gen_salt('bf', 4)), array_shuffle(array[1, 2, 3, 4]), 'u'::regclass::oid, txid_current(), nextval('t_id_seq')`;
      results.push(await query(1, `select ${list}, to_tsvector('cats'), sum(n) from u tablesample bernoulli (50)`));
      await query(1, 'checkpoint');
    }
    expect(results[0].split('|')).toHaveLength(13);
    expect(results[1]).toBe(results[0]);
  });

  test('randomness that stays the host’s is a gap', async () => {
    await query(1, 'create extension pgcrypto');
    await expect(query(1, "select pgp_sym_encrypt('a', 'b')")).rejects.toThrow(/random numbers of the host/);
  });
});

describe('connections to PGlite @slow', () => {
  test('a login is checked', async () => {
    expect(await open(3, { user: 'guest' }, 'wrong')).toBe('28P01');
    expect(await open(3, { database: 'none' })).toBe('3D000');
    expect(await open(3, { TimeZone: 'Nowhere' })).toBe('22023');
    expect(await query(1, 'select current_user, current_database()')).toBe('app|shop');
  });

  test('each has its own settings', async () => {
    const show = "select current_user, current_setting('search_path'), current_setting('app.tenant', true)";
    await query(1, "set app.tenant = 'a'; set search_path = x; set role guest");
    expect(await query(2, show)).toBe('app|other,public|');
    expect(await query(1, show)).toBe('guest|x|a');
    await query(2, 'discard all');
    expect(await query(2, show)).toBe('app|other,public|');
  });

  test('each has its own prepared statements, even between Parse and Bind', async () => {
    for (const pid of [1, 2]) await query(pid, `prepare p as select ${pid}`);
    for (const pid of [1, 2]) await send(pid, parse('s', `select ${pid}0`), parse('', `select ${pid}00`));
    for (const pid of [1, 2]) {
      expect(resultOf(await send(pid, ...execute('s'), ...execute(''), SYNC))).toBe(`${pid}0\n${pid}00`);
      expect(await query(pid, 'execute p')).toBe(`${pid}`);
    }
    expect(resultOf(await send(1, parse('s', 'select 3'), ...execute('s'), SYNC))).toBe('42P05');
    await query(1, 'deallocate s');
    expect(resultOf(await send(1, ...execute('s'), SYNC))).toBe('26000');
    expect(resultOf(await send(2, ...execute('s'), SYNC))).toBe('20');
  });

  test('only listeners get a notification', async () => {
    await query(1, 'select 1; listen old; listen "News"; unlisten old');
    await query(2, 'unlisten *');
    expect(typesOf(await send(2, message('Q', `notify old; notify "News", 'hi'`)))).toBe('CCZ');
    expect(messagesOf((await send(1, SYNC)).output)[0]).toEqual(message('A', int32(2), 'News', 'hi'));
  });

  test('COPY waits for its data', async () => {
    expect(typesOf(await send(1, message('Q', 'copy t (day) from stdin')))).toBe('G');
    const step = await send(1, message('d', Buffer.from('tomorrow\n')), message('c'));
    expect([typesOf(step), step.hasCommitted]).toEqual(['CZ', true]);
    await send(1, message('Q', 'copy t (day) from stdin'));
    expect(resultOf(await send(1, message('d', Buffer.from('never\n')), message('c')))).toBe('22007');
    expect(await query(2, 'select day from t')).toBe('2030-01-02');
  });

  test('a sleep can be cancelled', async () => {
    expect((await send(1, message('Q', "select orrery_call('sleep 5')"))).call).toBe('sleep 5');
    await expect(query(2, 'select 1')).rejects.toThrow(OVERLAP);
    expect(resultOf(await engine.cancel(1, clock))).toBe('57014');
  });

  test.each([
    'begin',
    'select pg_advisory_lock(1)',
    'create temp table x ()',
    'declare c cursor with hold for select 1',
  ])('they cannot overlap after: %s', async (sql) => {
    await query(1, sql);
    await expect(query(2, 'select 1')).rejects.toThrow(OVERLAP);
    await engine.terminate(1, clock);
    expect(await query(2, 'select 1')).toBe('1');
  });

  test('a crash loses open transactions and unlogged tables, and a reader sees only commits', async () => {
    await query(1, 'create unlogged table u as select 1; insert into t default values');
    await send(1, parse('', 'insert into t default values'), ...execute(''));
    const read = () => engine.read(loginOf(), message('Q', 'select id, (select count(*) from u) from t'), clock);
    expect(await read()).toBeUndefined();
    await engine.restart('crash');
    expect(resultOf({ output: await read() })).toBe('1|0');
    await open(1);
    expect(await query(1, "select nextval('t_id_seq')")).toBe('34');
  });
});
