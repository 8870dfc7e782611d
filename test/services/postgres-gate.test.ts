/** PostgreSQL at the gate: held commits, and the tables that statements use through the catalog. */
import { expect } from '@jest/globals';
import { withServer } from '../support/postgres-server.ts';
import { DUMP, play, TIMEOUT } from './postgres/play.ts';

const GATED = { experiment: { stage: 'survey', plan: {} } };

withServer(
  'a held commit keeps its writes invisible and its locks, in both protocols @slow',
  async () => {
    const once = 'insert into t select 1 where not exists (select from t)';
    // Each row has the held statement, the one that runs meanwhile, and their results.
    const single = [
      [once, once, 1, 1],
      ['select once()', once, [{ once: 1 }], 1],
      ['call adds()', once, null, 1],
      ['call commits()', once, null, 0],
      ['insert into u values (1)', 'insert into u values (1) on conflict do nothing', 1, 0],
      ['insert into child values (9)', once, expect.stringMatching(/^23503/), 1],
      ['insert into t values (1 / 0)', once, expect.stringMatching(/^22012/), 1],
    ];
    const cases = [
      ...single,
      ...single.map((row, i) => [...row, `prepared${i}`]),
      [`select 1; ${once}`, once, 1, 0],
      ['select $1', once, expect.stringMatching(/^42P02/), 1],
    ];
    const other = (sql, as) => ({ sql, as, session: 'postgres/postgres/2' });
    const race = ([sql, second, , , prepared], i) => [
      'delete from t; delete from u',
      { trap: 'hold commit' },
      { sql, prepared, as: `held${i}` },
      other(second, `second${i}`),
      { release: true },
    ];
    const serializable = 'set default_transaction_isolation = serializable';
    const result = await play(
      [
        `create table t (n int); create table u (n int primary key); create table child (n int references u initially deferred);
    create function once() returns int language sql as '${once} returning n';
    create procedure adds() language sql as '${once}';
    create procedure commits() language plpgsql as 'begin ${once}; commit; end'; set statement_timeout = 300`,
        ...cases.flatMap(race),
        ...race([once, once], 'Both'),
        { ...DUMP, as: 'both' },
        serializable,
        other(serializable),
        ...race([once, once], 'Serial'),
        { ...DUMP, as: 'serial' },
      ],
      GATED,
    );
    expect(cases.map((_, i) => [result[`held${i}`], result[`second${i}`]])).toEqual(
      cases.map((row) => row.slice(2, 4)),
    );
    expect(result.both['postgres.t']).toHaveLength(2);
    expect(result.heldSerial).toMatch(/^40001/);
    expect(result.serial['postgres.t']).toHaveLength(1);
  },
  TIMEOUT,
);

withServer(
  'the gate decodes and holds the statements of a client with TLS @slow',
  async () => {
    const result = await play(
      [
        'create table t (n int)',
        { trap: 'hold commit' },
        { sql: 'insert into t values ($1)', values: [1], session: 'postgres/postgres/tls', as: 'count' },
        { access: true, as: 'access' },
        { ...DUMP, as: 'held' },
        { release: true },
        { ...DUMP, as: 'released' },
      ],
      GATED,
    );
    expect(result).toMatchObject({
      count: 1,
      access: { writes: ['t'] },
      held: { 'postgres.t': [] },
      released: { 'postgres.t': ['(1)'] },
    });
  },
  TIMEOUT,
);

const SCHEMA = `create table a (id int primary key, n int); create table b (n int); create table log (n int);
  create table kid (id int primary key, a int references a on delete cascade on update cascade);
  create table grandkid (kid int references kid on delete set null); create table strict (a int references a);
  create table base (n int); create table heir () inherits (base);
  create function total() returns int8 begin atomic select 1; select count(*) from b; end;
  create function pure(n int) returns int language plpgsql as 'begin return extract(day from now()) + n; end';
  create function nested(k int) returns void language plpgsql as $$ declare x int; y int; begin
    select id, n from a into x, y; perform 1 from heir;
    if total() > k then truncate log; perform nested(k + 1); end if; end $$;
  create function dynamic() returns void language plpgsql as $$ begin execute 'select 1'; end $$;
  create procedure note() language sql as 'insert into log values (1)';
  create function noted() returns trigger language plpgsql as 'begin call note(); return new; end';
  create function limited() returns trigger language plpgsql as 'begin assert total() < 9; return new; end';
  create table watched (n int unique); create trigger noted after update on watched for each row execute function noted();
  create trigger limited before delete on watched for each row execute function limited();
  create view totals as select total(); create trigger noted instead of insert on totals for each row execute function noted();
  create view plain as table b; create table numbered (n int default total());
  create table ruled (n int); create rule copied as on insert to ruled do also insert into log values (new.n);
  create table secret (n int); alter table secret enable row level security; create policy p on secret using (n in (table b))`;

/** The accesses are `reads > writes`, with `?` if opaque, and `!` if the statement checks first. */
const ACCESSES = {
  'select pure(1)': '>',
  'select nested(1)': 'a b heir > log !',
  'select dynamic()': '> ? !',
  'call note()': '> log',
  'table totals': 'b >',
  'insert into totals values (1)': '> log',
  'insert into plain values (1)': '> b',
  'insert into numbered default values': 'b > numbered !',
  'insert into ruled values (1)': '> log ruled',
  'table secret': 'b secret >',
  'insert into watched values (1) returning *': '> watched',
  'insert into watched values (1) on conflict (n) do update set n = 2': 'watched > log watched',
  'delete from watched': 'b watched > watched !',
  'update a set n = 1 where id = 1': 'a > a',
  'update a set n = 1, id = 2': 'a > a kid',
  'delete from a': 'a > a grandkid kid',
  'truncate a cascade': '> a grandkid kid strict',
  'insert into base values (1)': '> base',
  'delete from base': 'base heir > base heir',
  'insert into b select 1 where not exists (table b)': 'b > b !',
  'insert into b select * from unnest(array[1])': '> b',
  'update a set n = b.n from b': 'a b > a !',
  'with u as (update b set n = 1 returning n) insert into b select 1 where not exists (table u)': 'b > b !',
  'create table if not exists b ()': '> ?',
};

withServer(
  'an access has the tables of functions, triggers, policies, foreign keys and heirs @slow',
  async () => {
    const statements = Object.keys(ACCESSES);
    const result = await play(
      [SCHEMA, { save: 'base' }, ...statements.flatMap((sql) => [sql, { access: true, as: sql }])],
      GATED,
    );
    const shown = ({ reads, writes, isOpaque, checksFirst }) =>
      [...reads.toSorted(), '>', ...writes.toSorted(), isOpaque && '?', checksFirst && '!'].filter(Boolean).join(' ');
    expect(Object.fromEntries(statements.map((sql) => [sql, shown(result[sql])]))).toEqual(ACCESSES);
  },
  TIMEOUT,
);
