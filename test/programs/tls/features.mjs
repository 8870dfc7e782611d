/** Prints what TLS connections report. The output must be the same in Node and on a simulated machine. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { constants, createHash } from 'node:crypto';
import { once } from 'node:events';
import net from 'node:net';
import { Duplex, PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import tls from 'node:tls';

const { good, expired, future, misnamed, foreign, foreignExpired, user } = JSON.parse(process.env.CERTIFICATES);
const { ca } = good;
const host = '127.0.0.1';

async function listening(server) {
  await once(server.listen(0, host).unref(), 'listening');
  return server.address().port;
}

/** Starts a server that answers with `respond(socket)`. */
const serve = (options, respond = () => 'hello') =>
  listening(tls.createServer({ ...good, ...options }, (socket) => socket.on('error', () => {}).end(respond(socket))));

const connect = (port, options) => tls.connect({ port, host, servername: 'api', ca, ...options });
const outcome = (socket) => text(socket).catch((error) => error.code);

for (const [name, { cert, key }] of Object.entries({ good, expired, future, misnamed, foreign, foreignExpired, user }))
  console.log(name, await outcome(connect(await serve({ cert, key }))));
console.log('by address', await outcome(connect(await serve(), { servername: undefined })));
console.log('whole foreign chain', await outcome(connect(await serve(foreign))));
console.log('unchecked', await outcome(connect(await serve(expired), { rejectUnauthorized: false })));

const describe = (socket) =>
  `${socket.getPeerCertificate().subject?.CN} ${socket.authorizationError} resumed: ${socket.isSessionReused()}`;
for (const maxVersion of ['TLSv1.2', 'TLSv1.3']) {
  const port = await serve({ requestCert: true, rejectUnauthorized: false, maxVersion }, describe);
  for (const { cert, key } of [user, expired, foreign, {}]) {
    const first = connect(port, { cert, key });
    const [[session], answer] = await Promise.all([once(first, 'session'), outcome(first)]);
    console.log(maxVersion, answer, '|', await outcome(connect(port, { cert, key, session })));
  }
  console.log('without a certificate', await outcome(connect(await serve({ requestCert: true, maxVersion }))));
}

const SNICallback = (name, done) => setTimeout(done, 1, null, name === 'other' && tls.createSecureContext(misnamed));
const selected = await serve({ SNICallback, ALPNProtocols: ['b', 'a'] }, (s) => `${s.servername} ${s.alpnProtocol}`);
console.log(await outcome(connect(selected, { servername: 'other', ALPNProtocols: ['a', 'b'] })));
console.log(await outcome(connect(selected, { ALPNProtocols: ['c'] })));
console.log(await outcome(connect(await serve({ minVersion: 'TLSv1.3' }), { maxVersion: 'TLSv1.2' })));

// A server keeps sessions in its own store, and staples an OCSP response.
const store = new Map();
const secureOptions = constants.SSL_OP_NO_TICKET;
const storing = tls.createServer({ ...good, maxVersion: 'TLSv1.2', secureOptions }, (s) => s.end(describe(s)));
storing.on('newSession', (id, session, done) => setTimeout(done, 1, void store.set(id.toString('hex'), session)));
storing.on('resumeSession', (id, done) => setTimeout(done, 1, null, store.get(id.toString('hex'))));
storing.on('OCSPRequest', (_certificate, _issuer, done) => done(null, Buffer.from('stapled')));
const stapled = connect(await listening(storing), { requestOCSP: true });
const [[response], [saved]] = await Promise.all([once(stapled, 'OCSPResponse'), once(stapled, 'session')]);
console.log(
  String(response),
  await outcome(stapled),
  await outcome(connect(storing.address().port, { session: saved })),
);

const plain = await listening(net.createServer((socket) => socket.resume().end('HTTP/1.1 400 Bad Request\r\n\r\n')));
const mistaken = connect(plain);
mistaken.write('GET / HTTP/1.1\r\n\r\n');
const [error] = await once(mistaken, 'error');
console.log(error.code, error.message.replace(/\w+:error/, 'error').trim());

// A connection is upgraded after a greeting, as in PostgreSQL and SMTP. The client uses a plain Duplex.
const upgrading = await listening(
  net.createServer(async (socket) => {
    await once(socket, 'data');
    socket.write('ready');
    const secure = new tls.TLSSocket(socket, { isServer: true, ...good });
    secure.pipe(secure);
  }),
);
const raw = net.connect(upgrading, host);
raw.write('upgrade');
await once(raw, 'data');
const transport = Duplex.from({ readable: raw.pipe(new PassThrough()), writable: raw });
const echo = tls.connect({ socket: transport, servername: 'api', ca }).end('0123456789'.repeat(30_000));
console.log(
  'echo',
  createHash('sha256')
    .update(await text(echo))
    .digest('hex'),
);

const storage = new AsyncLocalStorage();
const port = await serve();
const stored = await new Promise((resolve) =>
  storage.run('request 7', () => connect(port).once('data', () => resolve(storage.getStore()))),
);
console.log(stored);
