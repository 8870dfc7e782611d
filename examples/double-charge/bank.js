/**
 * An HTTP service backed by PostgreSQL. `POST /charges` charges a purchase, and `GET /charges` lists the charged
 * purchases.
 */
import http from 'node:http';
import { json } from 'node:stream/consumers';
import { PGlite } from '@electric-sql/pglite';

const isIdempotent = process.env.IDEMPOTENT === 'yes';

const db = await PGlite.create();
await db.exec('create table charge (purchase int, amount int)');
if (isIdempotent) await db.exec('create unique index on charge (purchase)');
const insert = `insert into charge values ($1, $2) ${isIdempotent ? 'on conflict do nothing' : ''}`;

async function handle(request) {
  if (request.method === 'GET') {
    const { rows } = await db.query('select purchase from charge order by purchase');
    return rows.map(({ purchase }) => purchase);
  }
  const { purchase, amount } = await json(request);
  await db.query(insert, [purchase, amount]);
  return 'charged';
}

http
  .createServer(async (request, response) => {
    try {
      response.end(JSON.stringify(await handle(request)));
    } catch (error) {
      response.writeHead(500).end(error.message);
    }
  })
  .listen(80);
