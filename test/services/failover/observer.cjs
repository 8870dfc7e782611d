// Prints each change of the address of db, and of the outcome of a write on a new connection to it.
const { resolve4 } = require('node:dns/promises');
const { Client } = require('pg');

const last = {};
function report(what, value) {
  if (last[what] !== value) console.log(`${what} ${(last[what] = value)}`);
}

let acknowledged = 0;
setInterval(async () => {
  const [{ address, ttl }] = await resolve4('db', { ttl: true });
  report('dns', `${address} ${ttl}`);
  const client = new Client({ host: 'db', user: 'postgres', connectionTimeoutMillis: 200, query_timeout: 200 });
  try {
    await client.on('error', () => {}).connect();
    const { rows } = await client.query('insert into notes default values returning (select count(*) from notes)');
    report('write', rows[0].count >= acknowledged++ ? 'ok' : 'lost');
  } catch (error) {
    report('write', error.code === '25006' ? error.code : 'down');
  }
  await client.end();
}, 500);

const idle = new Client({ host: 'db', user: 'postgres' });
idle.on('error', (error) => last.idle ?? report('idle', error.code ?? 'closed'));
setTimeout(() => idle.connect(), 100);
