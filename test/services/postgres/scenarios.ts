/** The scenarios of postgres.test.ts. */
import { fileURLToPath } from 'node:url';
import { databasesIn } from '../../../programs/clients/load/databases.ts';
import { finalState, machinesIn, postgres, testAuthority } from '../../../entries/programs.ts';
import { constant, defineScenario, holds, ms, run } from '../../../sim/index.ts';

const TWICE = 'select order_id, count(*) from charges group by 1 having count(*) > 1';
const shown = (read) =>
  finalState('shows', () => JSON.stringify(read(), (_, v) => (typeof v === 'bigint' ? `${v}n` : v)));

export const tour = () => ({
  programs: {
    db: postgres({ migrations: 'schema.sql', password: 'secret', maxConnections: 6 }),
    app: { main: 'tour.cjs' },
  },
  checks: ({ db }) => [
    db.noRows('no order is charged twice', TWICE),
    shown(() =>
      db.query(
        `select 2::int8 ^ 2 as a, 9007199254740993 as b, 1.50 as c, $1::text[] as d, $2::jsonb as e, opened, null as f, true as g
         from accounts where id = 1`,
        [['x"y', null], { n: 1 }],
      ),
    ),
  ],
});

const slow = () => postgres({ migrations: 'schema.sql', node: { disk: { fsync: constant(ms(200)) } } });
const writing = (checks) => () => ({ programs: { db: slow(), app: { main: 'writer.cjs' } }, checks });

export const writer = writing(({ db }) => [
  db.noRows('no order is charged twice', TWICE),
  shown(() => db.query('select count(*) from charges')),
]);
export const mistake = writing(({ db }) => [db.noRows('typo', 'select order from charges')]);
export const uncreated = writing(({ db }) => [db.noRows('no job is left', 'select from jobs')]);
export const unusable = () => ({
  programs: { db: postgres({ binaries: 'unusable' }) },
  checks: ({ db }) => [db.noRows('nothing', 'select where false')],
});
export const broken = () => ({ programs: { db: postgres({ migrations: 'broken.sql' }) } });

export const two = () => ({
  programs: { db: slow(), other: slow(), app: { main: 'writer.cjs', args: ['other'] } },
  checks: ({ db, other }) => [shown(() => [db, other].map((one) => one.query('select from charges').length))],
});

/** A load generator that runs two queries in each database, at two times. */
const reading = (databasesOf) => () => {
  const seen = [];
  const read = (world) =>
    seen.push(
      databasesOf(world).map(({ host, name, query }) => [host, name, query('select id from charges'), query('bad')]),
    );
  const driver = (world) => ({
    reports: {},
    start: ({ loop }) => [ms(1_000), ms(3_000)].forEach((delay) => loop.after(delay, () => read(world))),
  });
  const load = { workload: { kind: 'closed' }, prepare: () => ({ driver }) };
  return { programs: { db: slow(), app: { main: 'writer.cjs' }, load }, checks: [shown(() => seen)] };
};
export const reader = reading(databasesIn);
export const noReader = reading(() => []);

const unused = defineScenario({
  name: 'unused',
  question: 'Does it start?',
  duration: '1s',
  recovery: false,
  build: ({ world }) => machinesIn(fileURLToPath(new URL('.', import.meta.url)))(world, { db: slow() }),
  checks: () => [],
  expect: holds(),
});

export const nested = writing(({ db }) => [
  shown(() => (run(unused, { seed: '1' }), [db.query('select from charges').length])),
]);

export const contention = () => ({
  programs: { db: postgres({ migrations: 'schema.sql' }), app: { main: 'transfers.cjs', instances: 2 } },
  checks: ({ db }) => [db.noRows('money is conserved', 'select sum(balance) from accounts having sum(balance) <> 200')],
});

export const settings = () => ({ programs: { db: postgres(), app: { main: 'settings.cjs' } } });

const running = (args, engine?) => () => ({
  programs: { db: postgres({ engine }), app: { main: 'statements.cjs', args } },
});
const HEAVY = 'select sum(length(md5(n::text))) from generate_series(1, 1000000) n';
const GROWING = ['create table t (n int)', 'insert into t values (1)', 'select from t', 'insert into t values (2)'];

export const overTimeout = running(['set statement_timeout = 1', HEAVY]);
export const withinTimeout = running(["set statement_timeout = '1h'", HEAVY]);
export const growingEmbedded = running(GROWING, 'pglite');

const loggingIn =
  (...args) =>
  () => ({
    programs: { db: postgres(), app: { main: 'logins.cjs', args: args.map((one) => JSON.stringify(one)) } },
  });
export const ownAuthority = loggingIn({ ca: testAuthority('other').cert }, 100);
export const afterRestart = loggingIn(false, 1_200, 1_500);
