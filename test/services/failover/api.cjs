// Writes a row for each request. With the argument `discards`, a connection that has failed leaves the pool.
const { createServer } = require('node:http');
const { Pool } = require('pg');

const discardsAll = process.argv[2] === 'discards';
const pool = new Pool({ host: 'db', user: 'postgres', connectionTimeoutMillis: 400, query_timeout: 400 });
pool.on('error', () => {}).on('connect', (client) => client.on('error', () => {}));

async function write() {
  const client = await pool.connect();
  try {
    await client.query("insert into notes (body) values ('hello')");
    client.release();
  } catch (error) {
    client.release(discardsAll || error.severity !== 'ERROR');
    throw error;
  }
}

createServer((_request, response) =>
  write().then(
    () => response.end(),
    (error) => response.writeHead(500).end(error.message),
  ),
).listen(80);
