/** Accepts SMTP connections, and applies faults to their messages. */
import type * as Net from 'node:net';
import type { Duplex } from 'node:stream';
import { asHost } from '../../programs/os/base/as-host.ts';
import type { MailMessage } from '../../programs/os/base/mailbox.ts';
import { acceptTls } from '../base/accept-tls.ts';
import type { ServiceHost } from '../../programs/hosting/host.ts';
import { Dialogue, GOODBYE, START_TLS, type Deliver } from './dialogue.ts';
import { decodeMime } from './mime.ts';

type Store = (message: Omit<MailMessage, 'at'>) => void;

/** An error reply means that the message was not accepted, so a failure after the effect is a lost reply. */
const deliverer =
  (host: ServiceHost, socket: Net.Socket, store: Store): Deliver =>
  (envelope, bytes) => {
    const message = { ...envelope, ...asHost(() => decodeMime(bytes)) };
    const report = host.request(
      host.sessionOf(socket),
      () => `SMTP message to ${message.to.join(', ')}: ${JSON.stringify(message.subject)}`,
    );
    const fault = host.ctx.requestFault();
    const reply = fault === 'rejected' ? '451 4.3.0 Try again later' : '250 2.0.0 Queued';
    if (fault !== 'rejected') store(message);
    if (fault === 'failed') socket.destroy();
    report.ends(
      () => (fault === 'failed' ? 'the connection was closed, although the message was accepted' : reply),
      fault !== undefined,
    );
    return reply;
  };

function serve(
  host: ServiceHost,
  socket: Net.Socket,
  hasImplicitTls: boolean,
  offersAuth: boolean,
  deliver: Deliver,
): void {
  const secure = (then: (stream: Duplex) => void): void =>
    acceptTls(host, socket, (stream) => (stream === socket ? void socket.destroy() : then(stream)));
  const converse = (stream: Duplex): void => {
    const dialogue = new Dialogue(host.name, stream !== socket, offersAuth, deliver);
    let rest = '';
    const read = (chunk: Buffer): void => {
      const lines = (rest + chunk.toString('latin1')).split(/\r?\n/);
      rest = lines.pop() as string;
      for (const line of lines) {
        const reply = dialogue.respond(line);
        if (socket.destroyed) return;
        if (reply !== undefined) stream.write(`${reply}\r\n`);
        if (reply !== GOODBYE && reply !== START_TLS) continue;
        stream.off('data', read);
        return reply === GOODBYE ? void stream.end() : secure(converse);
      }
    };
    stream.on('data', read);
  };
  const greet = (stream: Duplex): void => {
    stream.write(`220 ${host.name} ESMTP\r\n`);
    converse(stream);
  };
  socket.on('error', () => socket.destroy());
  if (hasImplicitTls) secure(greet);
  else greet(socket);
}

export function listen(host: ServiceHost, ports: readonly number[], offersAuth: boolean, store: Store): void {
  const { createServer } = host.require<typeof Net>('net');
  for (const port of ports)
    createServer({ noDelay: true }, (socket) =>
      serve(host, socket, port % 1_000 === 465, offersAuth, deliverer(host, socket, store)),
    ).listen(port);
}
