/** Serves a stub over HTTP/1.1, with or without TLS on each port. */
import type * as Http from 'node:http';
import type * as Net from 'node:net';
import type { Micros } from '../../sim/index.ts';
import { asHost } from '../../programs/os/base/as-host.ts';
import { acceptTls } from '../base/accept-tls.ts';
import type { ServiceHost } from '../../programs/hosting/host.ts';
import { parseBody, parseForm } from './call.ts';
import { textOf } from './routes.ts';
import type { Reply, Stub } from './stub.ts';

/** An outside API is slower than a database, which leaves time for races. */
const RESPONSE_TIME: Micros = 20_000;

function write(outgoing: Http.ServerResponse, { status, headers = {}, body }: Reply): void {
  outgoing.statusCode = status;
  outgoing.setHeader('content-type', typeof body === 'string' ? 'text/plain; charset=utf-8' : 'application/json');
  for (const [name, value] of Object.entries(headers))
    outgoing.setHeader(
      name,
      textOf(value ?? '').replace(/[^ -~]+/g, (text) => Buffer.from(text).toString('hex').replace(/../g, '%$&')),
    );
  outgoing.end(textOf(body));
}

function respond(
  host: ServiceHost,
  stub: Stub,
  session: string,
  incoming: Http.IncomingMessage,
  text: string,
  send: (reply: Reply) => void,
): void {
  const { method = '', url = '', headers } = incoming;
  const [path = ''] = url.split('?', 1);
  const report = host.request(session, () => `${method} ${url} ${text.replace(/\s+/g, ' ')}`.trimEnd());
  const request = asHost(() => ({
    method,
    path,
    host: (headers.host ?? '').replace(/\.?(:\d*)?$/, '').toLowerCase(),
    query: parseForm(url.slice(path.length)),
    headers: { ...headers },
    body: parseBody(text, headers['content-type'] ?? ''),
    client: session.replace(/:\w+$/, ''),
    at: host.ctx.trueTime,
  }));
  const reply = stub.respond(request, host.ctx.requestFault());
  host.after(RESPONSE_TIME * host.ctx.slowdown, () => {
    const { status, note, body, isError } = reply;
    report.ends(() => (note === undefined ? `${status} ${JSON.stringify(body)}` : `${status}, ${note}`), isError);
    send(reply);
  });
}

export function listen(host: ServiceHost, ports: readonly number[], stub: Stub): void {
  const sessions = new WeakMap<object, string>();
  const listener: Http.RequestListener = (incoming, outgoing) => {
    const session = sessions.get(incoming.socket) as string;
    const chunks: Buffer[] = [];
    incoming.on('data', (chunk: Buffer) => chunks.push(chunk));
    incoming.on('end', () =>
      respond(host, stub, session, incoming, Buffer.concat(chunks).toString(), (reply) => write(outgoing, reply)),
    );
  };
  let server: Http.Server | undefined;
  const accept = (socket: Net.Socket): void => {
    const session = host.sessionOf(socket);
    acceptTls(host, socket, (stream) => {
      sessions.set(stream, session);
      server ??= host.require<typeof Http>('http').createServer({ keepAliveTimeout: 0 }, listener);
      server.emit('connection', stream);
    });
  };
  for (const port of ports) host.require<typeof Net>('net').createServer({ noDelay: true }, accept).listen(port);
}
