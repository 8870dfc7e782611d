/** Stores values by path. `/slow` takes 100 ms, `/never` does not answer, and `/status/503` answers with that status. */
import { createServer } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { text } from 'node:stream/consumers';

const values = new Map();
const { CERT: cert, KEY: key, ECHO } = process.env;

async function handle(request, response) {
  const { method, url, headers } = request;
  const body = await text(request);
  if (ECHO) console.log(method, url, headers['content-type'], headers['x-tenant'], body);
  if (url === '/never') return;
  if (url === '/slow') return void setTimeout(() => response.end(), 100);
  if (url.startsWith('/status/')) return void response.writeHead(Number(url.slice(8))).end();
  if (method === 'PUT') values.set(url, body);
  if (url.startsWith('/keys/') && !values.has(url)) response.statusCode = 404;
  response.end(values.get(url));
}

const server = cert === undefined ? createServer(handle) : createSecureServer({ cert, key }, handle);
server.listen(3000).on('connection', () => console.log('connection'));
