// Each request carries `<label>-<n>`, where the label is unique to its line and n is the client's operation.
import { AsyncLocalStorage } from 'node:async_hooks';
import { writeFile } from 'node:fs/promises';
import http from 'node:http';
import net from 'node:net';
import { Redis } from 'ioredis';
import pg from 'pg';
import { createClient } from 'redis';

type Done = (value?: unknown) => void;

const connectionString = 'postgres://postgres@db/postgres';
const pool = new pg.Pool({ connectionString, max: 1 });
const single = new pg.Client({ connectionString });
await single.connect();
const lazy = new Redis('redis://cache', { lazyConnect: true });
const batching = new Redis('redis://cache', { enableAutoPipelining: true });
const cache = await createClient({ url: 'redis://cache' }).connect();
const agent = new http.Agent({ keepAlive: true, maxSockets: 1 });

function withCallbacks(n: string, done: Done): void {
  single.query(`select 'queued-${n}'`, () => {
    http.get(`http://echo/agent-${n}`, { agent }, (response) => {
      response.resume();
      const socket = net.connect(7, 'echo').on('data', done);
      socket.write(`plain-${n}`);
    });
  });
}

async function handle(n: string): Promise<void> {
  await lazy.set(`offline-${n}`, 'é');
  await cache.set(`corked-${n}`, 'é');
  await batching.incr(`batched-${n}`);
  await pool.query(`select 'pooled-${n}'`);
  const client = await pool.connect();
  await client.query('select $1::text', [`held-${n}`]);
  client.release();
  await pool.query(`select 'handed-${n}'`);
  await (await fetch(`http://echo/fetched-${n}`)).text();
  await new Promise((done) => withCallbacks(n, done));
  await writeFile(`/tmp/file-${n}`, n, { flag: 'a' });
}

const storage = new AsyncLocalStorage<string>();
http
  .createServer((request, response) => {
    request.resume().on('end', async () => {
      await storage.run('store', handle, String(request.url).slice(1));
      response.end(new Error('the digest covers this stack').stack);
    });
  })
  .listen(80);
