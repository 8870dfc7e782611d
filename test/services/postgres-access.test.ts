/** The tables that statements read and write. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { message } from '../../services/postgres/engine/wire.ts';
import { SessionAccess, WITHOUT_CATALOG } from '../../services/postgres/sql/access.ts';
import { PostgresDecoder } from '../../services/postgres/steps.ts';

const newSession = () => new SessionAccess(() => WITHOUT_CATALOG);

/** Formats an access as `reads > writes`, with `?` if it is opaque and `…` if it is pending. */
const shown = ({ reads, writes, isOpaque, isPending }) =>
  [...reads.toSorted(), '>', ...writes.toSorted(), isOpaque && '?', isPending && '…'].filter(Boolean).join(' ');

const SQL = [
  ['select 1', '>'],
  ['SELECT * FROM a, ONLY b x, s.c AS y JOIN public.d USING (id) WHERE a.n IN (1, 2) ORDER BY 1, n', 'a b d s.c >'],
  ['select (select max(n) from a), exists (select from b) from (select * from c) t, (d cross join e)', 'a b c d e >'],
  ['select * from a left join b on a.x = any(array[b.p, b.q]) and a.y is distinct from z, c', 'a b c >'],
  ['select extract(day from t), substring(s from n for 2), trim(both from s), t at time zone z from a', 'a >'],
  ['select * from a for update of a, b skip locked', 'a >'],
  ['select * from a for no key update nowait', 'a >'],
  ["select 'from x', a.from, 1 as from /* from y */ from a -- join z", 'a >'],
  ['with a as (select * from a), b(n) as materialized (select 1 from a, c) select * from b, public.b', 'a b c >'],
  ['with recursive t(n) as (select 1 from a union all select n from t) table t', 'a >'],
  ['select * from (with t as (select 1) select * from t) x, t', 't >'],
  ['select * from unnest($1::int[]) with ordinality u(a, b), lateral (values (1), (2)) v(n), a', 'a >'],
  ['select n::numeric(9, 2), cast(n as varchar(3)), count(*) filter (where x) over (order by n) from a', 'a >'],
  ['select * from pg_class, information_schema.tables, pg_catalog.pg_type', '>'],
  ['insert into a (x, y) values (1, now()), (2, default) returning x, y', '> a'],
  ['insert into a select x, y from b on conflict (x) do update set x = 1, y = excluded.y', 'a b > a'],
  ['update only a t set x = 1, y = (select 1 from b) from c, d where t.id = c.id returning x, y', 'a b c d > a'],
  ['delete from a using b join c using (id), d where true', 'a b c d > a'],
  ['with gone as (delete from a returning *), u as (update c set n = 1) insert into b table gone', 'a c > a b c'],
  [
    'merge into a using b on true when matched then update set x = 1, y = 2 when not matched then insert (x) values (1)',
    'a b > a',
  ],
  ['truncate table a, only b restart identity', '> a b'],
  ['copy a (x) to stdout', 'a >'],
  ['copy (select * from a) to stdout', 'a >'],
  ['explain update a set x = 1', '>'],
  ['select pg_advisory_xact_lock(hashtext($1))', '>'],
  ['select transfer(1, 2)', '> ?'],
  ['select distinct on (x) price_of(x) from a', 'a > ?'],
  ['select * from billing.open_invoices($1)', '> ?'],
  ['call settle()', '> ?'],
  ['do $$ begin if true then update a set x = 1; end if; end $$', 'a > a ?'],
  ['begin; update a set x = 1; commit', 'a > a'],
  ['begin; update a set x = 1; rollback', 'a >'],
];

const DATA_LAYERS = [
  [
    'postgres.js',
    'select b.oid, b.typarray from pg_catalog.pg_type a left join pg_catalog.pg_type b on b.oid = a.typelem',
    '>',
  ],
  ['postgres.js', 'insert into "users" ("name","age")values($1,$2) returning *', '> users'],
  [
    'Prisma',
    'UPDATE "public"."Item" SET "n" = ("public"."Item"."n" - $1) WHERE ("public"."Item"."id" = $2 AND 1=1) RETURNING "public"."Item"."id", "public"."Item"."kind"::text',
    'Item > Item',
  ],
  [
    'Prisma',
    `SELECT "t1"."id", "U_p"."__prisma_data__" AS "p" FROM "public"."User" AS "t1" LEFT JOIN LATERAL (SELECT COALESCE(JSONB_AGG("__prisma_data__"), '[]') AS "__prisma_data__" FROM (SELECT "t2".* FROM "public"."Post" AS "t2") AS "t3") AS "U_p" ON true`,
    'Post User >',
  ],
  ['Prisma', 'INSERT INTO "shop"."Order" ("s") VALUES (CAST($1::text AS "shop"."Status"))', '> shop.Order'],
  [
    'TypeORM',
    'SELECT DISTINCT "distinctAlias"."U_id" AS "ids" FROM (SELECT "U"."id" AS "U_id" FROM "user" "U" LEFT JOIN "order" "o" ON "o"."u"="U"."id") "distinctAlias" ORDER BY "U_id" ASC LIMIT 1',
    'order user >',
  ],
  ['TypeORM', 'INSERT INTO "order"("id", "n") VALUES (DEFAULT, $1) ON CONFLICT DO NOTHING', 'order > order'],
  [
    'Sequelize',
    'SELECT "U".* FROM "Users" AS "U" LEFT OUTER JOIN ( "UserTags" AS "t->UT" INNER JOIN "Tags" AS "t" ON "t"."id" = "t->UT"."id") ON true;',
    'Tags UserTags Users >',
  ],
  [
    'Sequelize',
    'CREATE OR REPLACE FUNCTION pg_temp.testfunc(OUT response "Users", OUT e text) RETURNS RECORD AS $func_1$ BEGIN INSERT INTO "Users" ("id") VALUES (DEFAULT) RETURNING * INTO response; EXCEPTION WHEN unique_violation THEN GET STACKED DIAGNOSTICS e = PG_EXCEPTION_DETAIL; END $func_1$ LANGUAGE plpgsql; SELECT (testfunc.response)."id" FROM pg_temp.testfunc(); DROP FUNCTION IF EXISTS pg_temp.testfunc();',
    '> Users ?',
  ],
  ['Knex', 'delete from "carts" where "id" in (select "cart" from "items" where "n" = $1)', 'carts items > carts'],
  [
    'Drizzle',
    `select "id", "u_p"."data" as "p" from "users" "u" left join lateral (select coalesce(json_agg(json_build_array("u_p"."id")), '[]'::json) as "data" from "posts" "u_p") "u_p" on true`,
    'posts users >',
  ],
  [
    'MikroORM',
    'update "book" set "n" = case when ("id" = 1) then 2 else "n" end, "at" = current_timestamp(3) where "id" in (1)',
    'book > book',
  ],
  ['pgx', 'copy "events" ( "a", "b" ) from stdin binary;', '> events'],
  ['pgx', '-- name: Get :one\nSELECT id FROM accounts WHERE id = $1 LIMIT 1 FOR NO KEY UPDATE', 'accounts >'],
  [
    'GORM',
    'INSERT INTO "tags" ("n") VALUES ($1),($2) ON CONFLICT ("id") DO UPDATE SET "n"="excluded"."n" RETURNING "id"',
    'tags > tags',
  ],
];

test.each([...SQL, ...DATA_LAYERS.map((row) => row.slice(1))])('%s', (sql, expected) => {
  expect(shown(newSession().add(sql)())).toBe(expected);
});

test('a COMMIT has the writes that its transaction keeps, in whatever order the accesses are requested', () => {
  const queries = [
    ['START TRANSACTION;', '> …'],
    ['insert into a default values', '> a …'],
    ['savepoint "s1"', '> …'],
    ['delete from b where f()', 'b > b ? …'],
    ['rollback to savepoint s1', '> …'],
    ['select from c', 'c > …'],
    ['commit and chain', '> a'],
    ['call p()', '> ? …'],
    ['end', '> ?'],
    ['delete from d', 'd > d'],
  ];
  const session = newSession();
  const accesses = queries.map(([sql]) => session.add(sql));
  accesses[6]();
  expect(accesses.map((access) => shown(access()))).toEqual(queries.map(([, expected]) => expected));
});

test('the COMMIT of a failed transaction writes nothing', () => {
  const calls = [];
  const decoder = new PostgresDecoder({ request: (_name, _detail, call) => calls.push(call), response() {} });
  const exchange = (request, status) => {
    decoder.fromClient(request.toString('latin1'));
    decoder.fromServer(message('Z', Buffer.from(status)).toString('latin1'));
  };
  exchange(message('', Buffer.from([0, 3, 0, 0]), 'user', 'shop', ''), 'I');
  for (const status of ['T', 'E']) {
    exchange(message('Q', 'begin'), 'T');
    exchange(message('Q', 'delete from a'), status);
    exchange(message('Q', 'commit'), 'I');
  }
  expect([calls[2], calls[5]].map(({ access }) => shown(access()))).toEqual(['> a', '>']);
});

const SEEDED = { seed: 69, numRuns: 200 };

test('finds exactly the tables of nested queries', async () => {
  const combined = (format, ...parts) =>
    fc
      .tuple(...parts)
      .map((all) => ({ sql: format(...all.map(({ sql }) => sql)), tables: all.flatMap(({ tables }) => tables) }));
  const table = fc.constantFrom('a', 'b', 'c', 'd', 'e', 'f', 'g').map((name) => ({ sql: name, tables: [name] }));
  const { query } = fc.letrec((tie) => ({
    source: fc.oneof(
      { maxDepth: 3 },
      table,
      combined((inner) => `(${inner}) as x(n)`, tie('query')),
      combined((left, right) => `(${left} left join ${right} on p = any(array[q, r]))`, tie('source'), tie('source')),
    ),
    query: fc.oneof(
      { maxDepth: 3 },
      combined((from) => `select x, extract(day from y) from ${from} order by x, y`, tie('source')),
      combined(
        (one, two, inner) => `select 1 from ${one}, ${two} where n in (${inner})`,
        table,
        tie('source'),
        tie('query'),
      ),
      combined((one, two) => `with w as (${one}) select (${two}), z from w`, tie('query'), tie('query')),
      combined((one, two) => `(${one}) union (${two})`, tie('query'), tie('query')),
    ),
  }));
  await fc.assert(
    fc.property(query, ({ sql, tables }) => {
      expect(shown(newSession().add(sql)())).toBe(shown({ reads: [...new Set(tables)], writes: [] }));
    }),
    SEEDED,
  );
});

test('accepts any sequence of tokens', async () => {
  const words = 'select with as from ( ) [ ] , . ; a "b" update insert into do $$ begin rollback to copy "'.split(' ');
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...words), { maxLength: 15, size: 'max' }), (tokens) => {
      const { reads, writes } = newSession().add(tokens.join(' '))();
      expect([...reads, ...writes].every((name) => typeof name === 'string')).toBe(true);
    }),
    SEEDED,
  );
});
