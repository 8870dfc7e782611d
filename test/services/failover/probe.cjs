// Prints what a client sees on a standby. The arguments are the hosts of the primary and the standby, and a delay.
const { setTimeout: sleep } = require('node:timers/promises');
const { Client } = require('pg');

const [primaryHost, standbyHost, delay] = process.argv.slice(2);
const WRITE = 'insert into items default values';
const STATE = `select pg_is_in_recovery(), current_setting('in_hot_standby') a, current_setting('transaction_read_only') b`;

const CASES = [
  [STATE],
  ['show transaction_read_only', 'show in_hot_standby', 'show default_transaction_read_only'],
  ["select setting from pg_settings where name in ('in_hot_standby', 'default_transaction_read_only') order by name"],
  ['select count(*) from items'],
  [WRITE, 'update items set id = 2', 'delete from items', 'truncate items'],
  ['select from items for update', "select nextval('items_id_seq')", 'create temp table t ()'],
  ['begin', WRITE, 'select 1', 'commit'],
  ['begin read write', 'select 1', WRITE],
  ['START TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ WRITE'],
  ['begin', 'set transaction read write', 'select 1'],
  ['set transaction_read_only = off', "set transaction_read_only to 'false'", 'set transaction_read_only = on'],
  ["select set_config('transaction_read_only', 'off', false)"],
  ['set default_transaction_read_only = off', WRITE],
  ['set default_transaction_read_only = on', 'show default_transaction_read_only'],
  ["select set_config('default_transaction_read_only', 'off', false)", WRITE],
  ['set session characteristics as transaction read write', WRITE],
  ['discard all', 'reset all', STATE, WRITE],
  ['begin isolation level serializable'],
  ['listen jobs', 'notify jobs', "select pg_notify('jobs', '')", 'unlisten *'],
  ['vacuum items', 'analyze items', 'reindex table items'],
  ['begin', 'lock items in row exclusive mode', 'lock items'],
  ['select txid_current()', 'select pg_current_wal_lsn()'],
  ['select pg_try_advisory_lock(1)', 'select pg_advisory_xact_lock(2, 3)', 'select pg_advisory_unlock(1)'],
  ["select 'begin read write' as text"],
  [
    'do $$ begin notify jobs; end $$',
    "do 'begin if true then lock items; end if; end'",
    'do $$ begin listen jobs; end $$',
  ],
  ["do $$ begin execute 'notify jobs'; end $$", "do $$ begin execute format('lock %I', 'items'); end $$"],
  ['do $$ begin if false then notify jobs; end if; lock items in access share mode; end $$'],
  ['do $$ declare n int; lock int; begin lock := 1; n := case when true then lock else lock end; end $$'],
  ['do $$ begin notify jobs; exception when read_only_sql_transaction then null; end $$'],
  ['select announce()', 'call freeze_items()'],
];

const ROUTINES = `create function announce() returns void language sql as 'notify jobs';
create procedure freeze_items() language plpgsql as $$ begin lock table items in share mode; end $$;
select announce(); call freeze_items()`;

async function connect(host, options) {
  const client = new Client({ host, port: 5432, user: 'postgres', database: 'postgres', options });
  client.status = {};
  client.connection.on('parameterStatus', (one) => (client.status[one.parameterName] = one.parameterValue));
  await client.connect();
  return client;
}

const outcomeOf = (client, sql) =>
  client.query(sql).then(
    ({ rows }) => JSON.stringify(rows),
    ({ code, message }) => `${code} ${message}`,
  );

async function main() {
  await sleep(Number(delay));
  const primary = await connect(primaryHost);
  await primary.query(
    `create table items (id serial); ${ROUTINES}; ${WRITE}; select pg_advisory_lock(1), pg_advisory_lock(2, 3)`,
  );
  console.log(`primary: ${await outcomeOf(primary, STATE)}`);
  const first = await connect(standbyHost, '-c default_transaction_read_only=off');
  while ((await outcomeOf(first, 'table items')).startsWith('42P01')) await sleep(50);
  console.log(`ParameterStatus: ${first.status.in_hot_standby} ${first.status.default_transaction_read_only}`);
  console.log(`start-up option: ${await outcomeOf(first, WRITE)}`);
  for (const statements of CASES) {
    const client = await connect(standbyHost);
    const outcomes = [];
    for (const sql of statements) outcomes.push(await outcomeOf(client, sql));
    console.log(`${statements.join('; ')}: ${outcomes.join('; ')}`);
    await client.end();
  }
  await Promise.all([primary.end(), first.end()]);
}

main();
