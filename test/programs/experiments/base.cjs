// The clients and the server that the applications share.
const http = require('node:http');
const Redis = require('ioredis');
const { Pool } = require('pg');

const isFixed = process.env.FIXED === '1';
const pool = new Pool({ host: 'db', user: 'postgres' }).on('error', () => {});
pool.on('connect', (client) => client.on('error', () => {}));
const redis = new Redis({ host: 'cache' }).on('error', () => {});
const firstRow =
  (client) =>
  async (text, ...values) =>
    (await client.query(text, values)).rows[0];
const sql = firstRow(pool);
const lock = isFixed ? 'for update' : '';
const reject = (status) => Promise.reject(Object.assign(new Error('rejected'), { status }));
const pay = (path, body, key) =>
  fetch(`http://bank${path}`, {
    method: 'POST',
    body: JSON.stringify(body),
    headers: key && { 'idempotency-key': key },
  });

async function atomically(work) {
  const client = await pool.connect();
  try {
    await client.query('begin');
    const result = await work(firstRow(client));
    await client.query('commit');
    client.release();
    return result;
  } catch (error) {
    client.release(true);
    throw error;
  }
}

const serve = (routes) =>
  http
    .createServer(async (request, response) => {
      const text = Buffer.concat(await request.toArray()).toString();
      const route = routes[`${request.method} ${request.url.replace(/\d+/, ':id')}`] ?? (() => reject(404));
      const me = request.headers.authorization?.slice(7);
      try {
        response.end(
          JSON.stringify((await route({ me, id: /\d+/.exec(request.url)?.[0], body: text && JSON.parse(text) })) ?? {}),
        );
      } catch (error) {
        response.writeHead(error.status ?? 503).end('{}');
      }
    })
    .listen(3000);

module.exports = { isFixed, pool, redis, sql, lock, reject, pay, atomically, serve };
