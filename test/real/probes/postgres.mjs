// Observes how PostgreSQL fails. The argument names the probe. A line that starts with `>` requests a fault.
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const codeOf = (error) => (/^\d/.test(error.code) ? error.code : 'closed');
const show = async (label, value) => console.log(`${label}: ${await value}`);

/** Returns a function that runs SQL, and returns the first row of its last result, its row count or its error code. */
async function connect(options) {
  const client = new pg.Client(options);
  const ended = new Promise((resolve) => client.on('error', (error) => resolve(codeOf(error))));
  await client.connect();
  const shown = ({ command, rows, rowCount }) => rows[0]?.join(' ') ?? `${command} ${rowCount ?? ''}`.trim();
  const sql = (text, values) =>
    client.query({ text, values, rowMode: 'array' }).then((all) => shown([all].flat().at(-1)), codeOf);
  return Object.assign(sql, { client, ended });
}

async function eventually(isDone) {
  for (const end = Date.now() + 20_000; Date.now() < end; await sleep(50)) if (await isDone()) return true;
  return false;
}

const STATEMENTS = {
  statement_timeout: 'set statement_timeout = 100; select pg_sleep(20)',
  lock_timeout: "set lock_timeout = '100ms'; select pg_advisory_lock(1)",
  pg_settings: `set lock_timeout = '2min'; set tcp_keepalives_idle = '1min'; select string_agg(setting, ' ' order by name)
    from pg_settings where name in ('deadlock_timeout', 'lock_timeout', 'max_connections', 'tcp_keepalives_idle')`,
  'keep-alive of 0': 'set tcp_keepalives_interval = 0; show tcp_keepalives_interval',
  'keep-alive after a rollback': 'begin; set tcp_keepalives_count = 4; rollback; show tcp_keepalives_count',
  'keep-alives that Linux rejects': `set tcp_keepalives_count = 127; set tcp_keepalives_count = 128;
    set tcp_keepalives_idle = 60000; select current_setting('tcp_keepalives_count'), current_setting('tcp_keepalives_idle'),
    set_config('tcp_keepalives_interval', '10h', false)`,
  'count with a unit': "set tcp_keepalives_count = '3s'",
  set_config: "select set_config('tcp_user_timeout', '1min', true), set_config('tcp_keepalives_idle', '2min', true)",
  'stored by a role': 'create role plain; set role plain; alter role plain set tcp_keepalives_idle = 9',
  defaults: `create table dated (a date default current_date, b timestamptz default current_timestamp(3));
    select string_agg(column_default, ' ' order by column_name) from information_schema.columns where table_name = 'dated'`,
  'names in statistics': 'select s.relname from pg_statio_user_tables s',
  addresses: 'select inet_server_port(), inet_client_port() > 0, inet_client_addr() <> inet_server_addr()',
  'physical slot': "select slot_name, current_setting('wal_level') from pg_create_physical_replication_slot('s')",
  'logical slot': "select pg_create_logical_replication_slot('l', 'pgoutput')",
  'now() in a procedure': `do $$ declare first timestamptz := now(); begin perform pg_sleep(0.1); assert now() = first;
    commit; perform pg_sleep(0.1); assert now() > first and clock_timestamp() - now() > '50ms'; end $$`,
};

// Each list of queries is followed by an error.
const [ON, OFF] = [2000, 0].map((ms) => `idle_in_transaction_session_timeout = ${ms}`);
const ABORTED = {
  'SET LOCAL': ['begin', `set local ${ON}`],
  'SET in the query of BEGIN': [`set ${ON}; begin`],
  set_config: ['begin', "select set_config('idle_in_transaction_session_timeout', '2s', false)"],
  'SET LOCAL to 0': [`set ${ON}`, 'begin', `set local ${OFF}`],
  'a committed SET': [`begin; set ${ON}; set local ${OFF}; commit and chain`],
  'a savepoint': [`begin; set local ${ON}; savepoint a; set local ${OFF}`],
  'a released savepoint': ['begin', `set local ${ON}; savepoint A; savepoint b`, 'release "a"'],
  'a rollback to a savepoint': [`begin; set ${ON}; savepoint a; set ${OFF}; savepoint b; rollback to a`],
};

async function afterError(queries) {
  const sql = await connect();
  for (const text of [...queries, 'select 1 / 0']) await sql(text);
  return Promise.race([sql.ended, sleep(7000, 'open')]);
}

async function sessions(sql) {
  await sql('select pg_advisory_lock(1)');
  for (const [label, text] of Object.entries(STATEMENTS)) await show(label, (await connect())(text));
  for (const [name, rest] of [
    ['idle_session_timeout', ''],
    ['idle_in_transaction_session_timeout', 'begin'],
  ]) {
    const idle = await connect();
    await idle(`set ${name} = 100; ${rest}`);
    await show(name, idle.ended);
  }
  const isFree = async (key) => (await sql(`select pg_try_advisory_xact_lock(${key})`)) === 'true';
  for (const interval of [0, 100]) {
    const busy = await connect({ options: `-c client_connection_check_interval=${interval}` });
    void busy(`select pg_advisory_lock(${interval}), pg_sleep(100)`);
    await eventually(async () => !(await isFree(interval)));
    busy.client.connection.stream.destroy();
  }
  await show(
    'a connection check ends a statement',
    eventually(() => isFree(100)),
  );
  await show('a statement ends without one', isFree(0));
  const ends = Object.entries(ABORTED).map(([label, queries]) => [label, afterError(queries)]);
  for (const [label, end] of ends) await show(`idle after ${label} and an error`, end);
}

const isRejected = (isExpected) => eventually(() => connect().then(() => false, isExpected));

async function restarts(sql) {
  await sql('create table kept (id serial); create unlogged table cache as select 1');
  for (const fault of ['terminate', 'kill']) {
    await sql('insert into kept default values');
    await sql('begin; delete from kept');
    console.log(`> ${fault}`);
    await show(`session after ${fault}`, sql.ended);
    if (fault === 'kill') {
      const refused = await isRejected(({ code }) => code === 'ECONNREFUSED');
      console.log('> start');
      const starting = await isRejected(
        ({ code, message }) => code === '57P03' && message === 'the database system is starting up',
      );
      console.log('> recover');
      await show('refused, starting up', [refused, starting]);
    }
    while (!(sql = await connect().catch(() => undefined))) await sleep(10);
    await show(
      `rows, unlogged rows and id after ${fault}`,
      sql("select count(*), (select count(*) from cache), nextval('kept_id_seq') from kept"),
    );
  }
}

const MAINTENANCE = [
  'vacuum full keyed',
  'vacuum (analyze, full) keyed',
  'vacuum (full false) keyed',
  'vacuum full missing',
  'reindex table keyed',
  'reindex table flags',
  'reindex schema public',
  'cluster keyed using keyed_pkey',
  'alter table keyed alter id type int8',
  'alter table keyed add unique (id)',
  'alter table keyed alter id set statistics 5',
  'truncate keyed',
  'create index concurrently if not exists keyed_pkey on keyed (id)',
  'create index concurrently late on keyed (id)',
  'select indexrelid::regclass, indisready from pg_index where not indisvalid',
  'reindex index concurrently keyed_pkey',
];

async function disk(sql) {
  const grow = "insert into log select repeat('x', 1000) from generate_series(1, 30)";
  await sql(`create table log (line text); create table flags as select generate_series(1, 3) id, 0 n;
    create function grow() returns void language sql as $$ ${grow} $$`);
  await sql('create table keyed (id int primary key); insert into keyed select generate_series(1, 500)');
  await sql('vacuum keyed');
  console.log('> fill');
  await eventually(async () => (await sql(grow)) !== 'INSERT 30');
  const count = await sql('select count(*) from log');
  await show('insert', sql(grow));
  await show('insert with a parameter', sql(`${grow} where $1 returning 1`, [true]));
  await show('insert in a function', sql('select grow()'));
  await show('new table', sql('create table more (id int primary key)'));
  await show('transaction', [
    await sql(`begin; set local statement_timeout = '1min'; ${grow}; select 1`),
    await sql('select 1'),
    await sql('commit'),
  ]);
  await show('failed inserts leave no rows', sql('select count(*) = $1 from log', [count]));
  await show('insert of no rows', sql(`${grow} where false`));
  await show('update within a page', sql('update flags set n = $1 where id = 1', [7]));
  await show('row lock', sql('select n from flags where id = 1 for update'));
  await show('delete', sql('delete from flags where id = 2'));
  await show('other error', sql('select 1 / n from flags where id = $1', [3]));
  await show('results of two statements', (await sql.client.query('select 1; select 2 -- end')).length);
  await show('new connection', (await connect())('select count(*) from flags'));
  for (const text of MAINTENANCE) await show(text, sql(text));
  for (const text of ['vacuum full keyed', 'reindex table keyed'])
    await show(`prepared ${text}`, sql.client.query({ text, name: text }).catch(codeOf));
  console.log('> free');
  await show(
    'inserts work again',
    eventually(async () => (await sql(grow)) === 'INSERT 30'),
  );
}

// The server's own settings are an idle time of 1 s, an interval of 1 s and 2 probes.
const SLOW = { options: '-c tcp_keepalives_idle=0' };
const HOLDERS = [
  ['server settings', {}, ''],
  ['SET', SLOW, "set tcp_keepalives_idle = '1s'"],
  ['set_config', SLOW, "select set_config('tcp_keepalives_idle', '1', false)"],
  ['role', { user: 'quick' }, ''],
  ['connection string', { user: 'slow', options: '-c tcp_keepalives_idle=1' }, ''],
  ['tcp_user_timeout with data', SLOW, "set tcp_user_timeout = '3s'; listen news"],
  ['tcp_user_timeout with probes', {}, 'set tcp_user_timeout = 3000; set tcp_keepalives_count = 100'],
  ['tcp_user_timeout alone', SLOW, 'set tcp_user_timeout = 3000'],
  ['unacknowledged data', {}, 'listen news; set tcp_keepalives_idle = 6'],
  ['default interval', {}, 'set tcp_keepalives_interval = 0'],
  ['default idle time', { user: 'slow' }, ''],
  ['SET LOCAL that has ended', SLOW, 'begin; set local tcp_keepalives_idle = 1; commit'],
];

async function holder(sql) {
  await sql(`create user slow; alter role slow set tcp_keepalives_idle = 0; create user quick;
    alter role quick set tcp_keepalives_idle = 0; do $$ begin
    execute format('alter role quick in database %I set tcp_keepalives_idle = %L', current_database(), '1s'); end $$`);
  for (const [key, [, options, setUp]] of HOLDERS.entries())
    await (
      await connect(options)
    )(`${setUp}; select pg_advisory_lock(${key})`);
  await sleep(1e6);
}

async function vanished(sql) {
  await eventually(
    async () => (await sql("select count(*) from pg_locks where locktype = 'advisory'")) === `${HOLDERS.length}`,
  );
  await sleep(500);
  console.log('> vanish');
  for (let second = 0; second < 14; second++) await Promise.all([sql('notify news'), sleep(1000)]);
  for (const [key, [label]] of HOLDERS.entries())
    await show(`lock is free with ${label}`, sql(`select pg_try_advisory_lock(${key})`));
}

await { sessions, restarts, disk, holder, vanished }[process.argv[2]](await connect());
process.exit();
