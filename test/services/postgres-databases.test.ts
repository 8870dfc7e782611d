/** Several databases on one server, and a standby that is only a read replica. */
import { resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { postgres } from '../../entries/programs.ts';
import { temporaryProjects } from '../programs/project.ts';
import { simulate } from '../programs/simulate.ts';
import { withServer } from '../support/postgres-server.ts';

const project = temporaryProjects();

const APP = `const { Client } = require(${JSON.stringify(resolve('node_modules/pg'))});
async function ask(host, database, sql) {
  const client = new Client({ host, database, user: 'postgres', connectionTimeoutMillis: 500 }).on('error', () => {});
  console.log(await client.connect().then(() => client.query(sql)).then(({ rows }) => JSON.stringify(rows), (error) => error.code));
  client.end();
}
setTimeout(async () => {
  await ask('db', 'billing', 'insert into items values (7)');
  await ask('copy', 'billing', 'table items');
  await ask('copy', 'postgres', 'table items');
  await ask('copy', 'billing', 'select announce()');
  await ask('db', 'audit', 'select current_database() from seeded');
}, 3000);
setTimeout(() => ask('copy', 'billing', 'select count(*), pg_is_in_recovery() as standby from items'), 8000);`;

const SCENARIO = `import { postgres } from ${JSON.stringify(resolve('entries/programs.ts'))};
const migrations = [
  'init.sql',
  { database: 'billing', path: 'billing.sql' },
  { database: 'audit' },
  { sql: "create table items as select 'pen' as product" },
];
export const all = () => ({
  programs: { db: postgres({ migrations, standby: { name: 'copy', failover: false } }), app: { main: 'app.cjs' } },
  checks: ({ db }) => [db.noRows('main', "select from items where product <> 'pen'"), db.database('billing').noRows('billing', 'table items')],
});`;

withServer(
  'databases have their own tables and checks, and a read replica is not promoted @slow',
  async () => {
    const folder = project({
      'app.cjs': APP,
      'all.mjs': SCENARIO,
      'seed.sql': 'create table seeded as select 1',
      'init.sql': String.raw`alter system set synchronous_standby_names = '*';
        select 'create database billing' where not exists (select from pg_database where datname = 'billing')\gexec
        \c billing
        create table items (cents int);`,
      'billing.sql':
        "alter table items add check (cents > 0); create function announce() returns void language sql as 'notify a'",
    });
    const faults = [{ kind: 'kill', node: 'db', at: '5s', for: '4s' }];
    const settings = { setup: [{ service: 'db', database: 'audit', sql: 'seed.sql' }] };
    const { lines, verdicts } = await simulate(folder, 'all.mjs#all', { duration: '12s', faults, settings });
    expect(lines('app')).toEqual([
      '[]',
      '[{"cents":7}]',
      '[{"product":"pen"}]',
      '25006',
      '[{"current_database":"audit"}]',
      '[{"count":"1","standby":true}]',
    ]);
    expect(verdicts.map(({ status }) => status)).toEqual(['held', 'violated']);
  },
  300_000,
);

test.each([
  [{ migrations: [{}] }, 'migrations[0]'],
  [{ migrations: [{ path: 'a.sql', sql: 'select' }] }, 'migrations[0]'],
  [{ migrations: ['a.sql', { database: 'template1' }] }, 'migrations[1].database'],
  [{ migrations: [{ file: 'a.sql' }] }, 'file'],
  [{ standby: { name: 'a b' } }, 'standby.name'],
  [{ standby: { failover: false, dnsTtl: '1s' } }, 'standby.dnsTtl'],
])('rejects %j', (options, field) => {
  expect(() => postgres(options)).toThrow(field);
});
