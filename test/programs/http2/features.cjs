/** Uses each feature of HTTP/2, and prints the events of each stream in their order. */
const { AsyncLocalStorage } = require('node:async_hooks');
const { once } = require('node:events');
const fs = require('node:fs');
const http2 = require('node:http2');

const { NGHTTP2_CANCEL, NGHTTP2_REFUSED_STREAM } = http2.constants;
const LARGE = Buffer.alloc(300_000, 'orrery');
const EVENTS = ['headers', 'response', 'push', 'trailers', 'aborted', 'error', 'end'];

const routes = {
  '/echo': (stream) => stream.pipe(stream),
  '/empty': (stream) => stream.respond({ ':status': 204 }),
  '/trailers'(stream) {
    stream.additionalHeaders({ ':status': 103 });
    stream.respond({}, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers({ sum: 3 })).end('abc');
  },
  '/push'(stream) {
    stream.pushStream({ ':path': '/pushed' }, (_, pushed) => pushed.end('pushed'));
    stream.end('page');
  },
  '/secret': (stream, headers) => stream.end(String(headers[http2.sensitiveHeaders])),
  '/refuse': (stream) => stream.close(NGHTTP2_REFUSED_STREAM),
  '/file': (stream) => stream.respondWithFile(__filename, {}, { offset: 4, length: 17 }),
  '/descriptor': (stream) => stream.respondWithFD(fs.openSync(__filename), {}, { length: 3 }),
  '/open': (stream) => stream.respond(),
};

async function trace(name, stream) {
  const events = [];
  const chunks = [];
  for (const event of EVENTS)
    stream.on(event, (value) => events.push(`${event}(${value?.code ?? value?.[':status'] ?? value?.sum ?? ''})`));
  stream.on('data', (chunk) => chunks.push(chunk));
  await new Promise((resolve) => stream.on('close', resolve));
  const body = Buffer.concat(chunks);
  return `${name}: ${events.join(' ')} code ${stream.rstCode} body ${body.equals(LARGE) ? 'large' : body}`;
}

async function main() {
  const server = http2.createServer({ settings: { maxConcurrentStreams: 2, customSettings: { 55: 7 } } });
  server.on('stream', (stream, headers) => routes[headers[':path']](stream.on('error', Boolean), headers));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = http2.connect(`http://127.0.0.1:${server.address().port}`, { remoteCustomSettings: [55] });
  const request = (path, headers) => client.request({ ':path': path, ...headers });
  const show = async (name, stream = request(name)) => console.log(await trace(name, stream));
  console.log(JSON.stringify((await once(client, 'remoteSettings'))[0]));

  await show('/echo', request('/echo', { ':method': 'POST' }).end(LARGE));
  for (const path of ['/empty', '/trailers', '/refuse', '/file', '/descriptor']) await show(path);
  const pushed = new Promise((resolve) => client.once('stream', (stream) => resolve(trace('pushed', stream))));
  await show('/push');
  console.log(await pushed);
  await show('/secret', request('/secret', { token: 'a', [http2.sensitiveHeaders]: ['token'] }));
  await show('many headers', request('/empty', { many: Array.from({ length: 200 }, String) }));
  const open = request('/open');
  open.on('response', () => open.close(NGHTTP2_CANCEL));
  await show('cancelled', open);
  console.log((await Promise.all([1, 2, 3, 4, 5].map((n) => trace(n, request('/empty'))))).join('\n'));

  const context = new AsyncLocalStorage();
  const [, , payload] = await new Promise((resolve) =>
    context.run('ping', () =>
      client.ping(Buffer.from('12345678'), (...results) => resolve(results, console.log(context.getStore()))),
    ),
  );
  console.log(String(payload), client.state.nextStreamID);
  await new Promise((resolve) => client.close(resolve));
  server.close(() => console.log('closed'));
}

main();
