// Prints one line for each behaviour: its name, its result and the virtual time that it took, rounded down to 50 ms.
const { Client, Query } = require('pg');
const net = require('node:net');
const { setTimeout: sleep } = require('node:timers/promises');

async function connect(more) {
  const client = new Client({ host: 'db', user: 'postgres', password: 'secret', database: 'postgres', ...more });
  client.on('error', (error) => (client.failure ??= error.code));
  await client.connect();
  return client;
}
const value = async (client, sql, values) => Object.values((await client.query(sql, values)).rows[0])[0];

async function show(name, work) {
  const began = Date.now();
  const result = await work().catch((error) => error.code ?? error.message);
  console.log(JSON.stringify([name, result ?? null, Math.floor((Date.now() - began) / 50) * 50]));
}

const UPDATE = 'update accounts set balance = balance + 1 where id = ';

async function timeouts(a, b) {
  await a.query(`begin; ${UPDATE}1`);
  await show('set local', () => b.query(`begin; set local lock_timeout = 200; ${UPDATE}1`));
  await b.query('rollback');
  await show('set_config', () =>
    b.query(`select set_config('lock_timeout', $1, true), (select 1 from accounts where id = 1 for update)`, ['0.1s']),
  );
  await show('function', () => b.query('select impatient()'));
  await show('do', () => b.query(`do $$ begin set local lock_timeout = '150ms'; ${UPDATE}1; end $$`));
  const app = await connect({ user: 'app', password: 'app' });
  await show('alter role', () => app.query(`${UPDATE}1`));
  const hasty = await connect({ statement_timeout: 250, options: '-c idle_in_transaction_session_timeout=100' });
  await show('start-up', () => hasty.query(`${UPDATE}$1`, [1]));
  await show('each statement', async () => (await hasty.query('select pg_sleep(0.2); select pg_sleep(0.2)')).length);
  await show('show', async () => (await hasty.query('show statement_timeout')).rows);
  await show('invalid', () => hasty.query("set lock_timeout = 'soon'"));
  await hasty.query('begin');
  await sleep(200);
  await show('idle', async () => hasty.failure);
  await show('skip locked', () => value(b, 'select id from accounts order by id for update skip locked'));
  await app.end();
}

async function signals(a, b) {
  await b.query(`begin; ${UPDATE}2`);
  await show('deadlock', async () => {
    const first = a.query(`${UPDATE}2`).catch((error) => error.code);
    await sleep(100);
    return [(await b.query(`${UPDATE}1`)).rowCount, await first];
  });
  await a.query('rollback');
  const waiting = a.query(`${UPDATE}1`).catch((error) => error.code);
  await sleep(20);
  await show('blockers', () => value(b, 'select pg_blocking_pids($1) = array[pg_backend_pid()]', [a.processID]));
  await b.query("select pg_cancel_backend(pid) from pg_stat_activity where wait_event_type = 'Lock'");
  await show('pg_cancel_backend', () => waiting);
  await b.query('commit');
  await show('cancel request', () => {
    const packet = Buffer.alloc(16);
    [16, 80877102, a.processID, a.secretKey].forEach((field, i) => packet.writeInt32BE(field, 4 * i));
    setTimeout(() => net.connect(5432, 'db').end(packet), 100);
    return a.query('select pg_sleep(60)');
  });
  const victim = await connect();
  await b.query('select pg_terminate_backend($1)', [victim.processID]);
  await sleep(20);
  await show('pg_terminate_backend', async () => victim.failure);
}

function copy(client, sql, data) {
  return new Promise((resolve, reject) => {
    const chunks = [];
    const query = new Query(sql, (error, result) =>
      error ? reject(error) : resolve(chunks.join('') || result.rowCount),
    );
    query.handleCopyData = ({ chunk }) => chunks.push(String(chunk));
    query.handleCopyInResponse = (connection) => {
      for (const chunk of data) connection.sendCopyFromChunk(Buffer.from(chunk));
      connection.endCopyFrom();
    };
    client.query(query);
  });
}

async function main() {
  await show('password', () => connect({ password: 'wrong' }));
  await show('ssl', async () => {
    const client = await connect({ ssl: true });
    const port = await value(client, 'select inet_server_port()');
    await client.end();
    return port;
  });
  const [a, b] = [await connect(), await connect()];
  await timeouts(a, b);
  await signals(a, b);
  await show('lock upgrade', async () => {
    for (const client of [a, b]) await client.query('begin; select from accounts');
    const first = a.query('lock accounts');
    await sleep(10);
    const { detail } = await b.query('lock accounts').catch((error) => error);
    await first;
    for (const client of [a, b]) await client.query('rollback');
    return detail.startsWith(`Process ${b.processID} `) && detail.endsWith(`process ${b.processID}.`);
  });
  await show('copy in', () => copy(a, 'copy charges (order_id) from stdin', ['7\n', '7', '\n8\n']));
  await show('bad copy', () => copy(a, 'copy charges (order_id) from stdin', ['x\n']));
  await show('copy out', () => copy(a, 'copy charges (order_id) to stdout'));
  await show('portal', async () => (await a.query({ text: 'select generate_series(1, 5)', rows: 2 })).rows.length);
  await show('position', () =>
    a.query('set lock_timeout = 0; select current_date, nope').catch((error) => error.position),
  );
  await a.query('listen news');
  await show('notify', async () => {
    const heard = new Promise((resolve) => a.once('notification', resolve));
    await b.query("notify news, 'hello'");
    const { payload, processId } = await heard;
    return [payload, processId === b.processID];
  });
  await b.query('create function subscribe() returns void language plpgsql as $$ begin listen jobs; end $$');
  const subscriber = await connect();
  await subscriber.query('select subscribe()');
  await show('listen in a function', async () => {
    const heard = new Promise((resolve) => subscriber.once('notification', resolve));
    await b.query('notify jobs');
    return (await heard).channel;
  });
  await show('now', async () => Math.abs((await value(a, 'select now()')) - Date.now()) < 50);
  await show('too many', () => Promise.all([connect(), connect(), connect(), connect(), connect()]));
  console.error(
    await value(a, 'select json_build_array(txid_current(), random(), json_agg(charges))::text from charges'),
  );
}
main();
