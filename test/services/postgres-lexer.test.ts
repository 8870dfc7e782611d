import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { contentOf, tokenize } from '../../services/postgres/virtual/lexer.ts';
import { hostDependence, virtualEdits } from '../../services/postgres/virtual/rewrite.ts';

const SEEDED = { seed: 38, numRuns: 300 };
const FRAGMENTS = ["'", '"', '\\', '$', '$$', '--', '/*', '*/', '\n', ' ', ';', 'e', 'é', '1', '.', 'current_date'];
const text = fc.array(fc.constantFrom(...FRAGMENTS), { maxLength: 12 }).map((parts) => parts.join(''));

const QUOTINGS = [
  (value) => `'${value.replaceAll("'", "''")}'`,
  (value) => `E'${value.replaceAll(/['\\]/g, '\\$&').replaceAll('\n', '\\n')}'`,
  (value) => `e'' -- continued\n'${value.replaceAll(/['\\]/g, '$&$&')}'`,
  (value) => `$tag$${value}$tag$`,
];
const quoting = fc.constantFrom(...QUOTINGS);
const token = fc.oneof(
  fc.tuple(quoting, text).map(([quote, value]) => ({ kind: 'string', sql: quote(value), value })),
  text.map((value) => ({ kind: 'identifier', sql: `"${value.replaceAll('"', '""')}"` })),
  ...Object.entries({
    word: ['e', 'a$b$', 'été', '_1'],
    number: ['1', '1.', '.5', '1e-3', '0x1F', '1_000'],
    parameter: ['$1', '$12'],
    symbol: [';', '(', '=', '.', '-', '*'],
  }).map(([kind, all]) => fc.constantFrom(...all).map((sql) => ({ kind, sql }))),
);
const space = fc.constantFrom(' ', '\t\n', " -- it's $$\n", ' /* \' /* " */ -- */ ');

const rewritten = (sql) =>
  virtualEdits(sql).reduceRight((all, edit) => all.slice(0, edit.start) + edit.text + all.slice(edit.end), sql);

describe('the lexer', () => {
  test('finds the tokens from which a text was generated', async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(token, space)), (parts) => {
        const sql = parts.map(([one, gap]) => `${one.sql}${gap},`).join('');
        const found = tokenize(sql).filter((_, i) => i % 2 === 0);
        const described = found.map((one) => ({
          kind: one.kind,
          sql: sql.slice(one.start, one.end),
          value: one.kind === 'string' ? contentOf(sql, one).text : undefined,
        }));
        expect(described).toEqual(parts.map(([one]) => ({ ...one })));
      }),
      SEEDED,
    );
  });

  test('returns ordered tokens and edits for any text', async () => {
    await fc.assert(
      fc.property(text, text, (a, b) => {
        const sql = `do ${a}${b}`;
        for (const spans of [tokenize(sql), virtualEdits(sql)]) {
          const bounds = [0, ...spans.flatMap(({ start, end }) => [start, end]), sql.length];
          expect(bounds).toEqual(bounds.toSorted((x, y) => x - y));
        }
      }),
      SEEDED,
    );
  });

  test.each(["'", '/*', '$a', "''\n", '(', '--'])('handles %j repeated 100,000 times', (unit) => {
    expect(virtualEdits(`select current_date, ${unit.repeat(100_000)}`)).toHaveLength(1);
  });
});

describe('the rewriting of the clock', () => {
  const DATE = 'pg_catalog."current_date"()';

  test.each([
    'select @',
    'select distinct on (a) @ from t',
    'create table t (day date default @ not null)',
    "create function f(language text) returns date as 'select @' language sql",
    "do language plpgsql $$ begin execute 'select ''current_date'', ' || '@' using 'current_date'; end $$",
    "do $$ declare q text := 'select @'; begin execute q; raise notice 'current_date'; end $$",
    "do $$ begin execute format('select %L, @', 'current_date'); end $$",
    'select t.current_date, 1 as current_date, f(x) current_date, "current_date", my_current_date -- current_date',
    "insert into notes values ('select current_date', $$do 'current_date'$$) on conflict do nothing",
    "create function f() returns int as 'current_date' language plv8",
  ])('changes only the marked keyword of: %s', (sql) => {
    expect(rewritten(sql.replace('@', 'CURRENT_DATE'))).toBe(sql.replace('@', DATE));
  });

  test('reaches a body in any quoting, and leaves the strings in it alone', async () => {
    await fc.assert(
      fc.property(quoting, fc.constantFrom(...QUOTINGS.slice(0, 3)), text, (outer, inner, data) => {
        const block = (keyword) => `do ${outer(`begin perform ${inner(data)}, ${keyword}; end`)}`;
        expect(rewritten(block('current_date'))).toBe(block(DATE));
      }),
      SEEDED,
    );
  });

  test('keeps precisions, and seeds samples', () => {
    expect(rewritten('select LocalTime (3) from t tablesample system (f(1))')).toBe(
      'select pg_catalog."localtime" (3) from t tablesample system (f(1)) REPEATABLE (pg_catalog.random())',
    );
    expect(virtualEdits('select from t tablesample system (1) repeatable (2)')).toEqual([]);
  });

  test.each([
    ['explain analyze select 1', true],
    ['explain (format json, analyze) select 1', true],
    ['select n_live_tup from pg_stat_user_tables', true],
    ['select relname, count(*) from pg_stat_user_tables group by 1', false],
    ['select d.* from pg_catalog.pg_statio_all_tables as st join pg_description d on objoid = st.relid', false],
    ['select * from "pg_statio_user_tables"', true],
    ['select s.* from pg_statio_user_tables s', true],
    ['select to_json(s) from pg_stat_user_indexes s', true],
    ['select relname from pg_statio_user_tables order by "heap_blks_hit"', true],
    ['select d from pg_stat_user_tables s(a, b, c, d)', true],
    ['table pg_catalog.pg_stat_user_tables', true],
    ['select pg_current_wal_lsn()', true],
    ['explain (analyze, timing off, summary off) select 1', false],
    ["explain select 'pg_stat_database' from pg_stat_activity", false],
    ["select pg_read_file('postmaster.pid')", true],
    ['select * from pg_catalog.pg_config', true],
    ["select pg_config, 'pg_ls_dir()' from tenants", false],
    ["begin; copy t (a) from '/tmp/t.csv'", true],
    ["copy (select a from t) to program 'cat'", true],
    ['copy (select a from "T") to stdout', false],
    ['select copy from "T"', false],
  ])('knows whether %s depends on the host', (sql, depends) => {
    expect(hostDependence(sql) !== undefined).toBe(depends);
  });
});
