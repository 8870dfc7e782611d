const Client = require('pg/lib/client');
const Pool = require('pg-pool');

const pool = new Pool(
  { host: 'db', user: 'postgres', max: 2, connectionTimeoutMillis: 1000, query_timeout: 2000 },
  Client,
);
const log = (error) => console.log(error.message);
pool.on('error', log);

async function readTime() {
  const client = await pool.connect();
  try {
    const { rows } = await client.query('select now()');
    client.release();
    return rows[0];
  } catch (error) {
    client.release(error);
    throw error;
  }
}

setInterval(() => orrery.operation({ f: 'read' }, readTime).catch(log), 300);
