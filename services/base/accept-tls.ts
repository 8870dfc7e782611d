/** The server's side of TLS for Node and Go clients, with a trusted certificate for whichever name the client expects. */
import type { Socket } from 'node:net';
import type * as Stream from 'node:stream';
import type * as Tls from 'node:tls';
import { asHost } from '../../programs/os/base/as-host.ts';
import { testAuthority } from '../../programs/os/tls/authority.ts';
import { HEADER, isStandIn, TYPE } from '../../programs/os/tls/record-layout.ts';
import type { ServiceHost } from '../../programs/hosting/host.ts';
import { seededSession, type SeededSession } from './seeded-tls.ts';

const recordSize = (bytes: Buffer): number => (bytes.length < HEADER ? Infinity : HEADER + bytes.readUInt16BE(3));

/** A client may send no server name, so the certificate then has all names of the machine. */
function namesFor({ thread: { machine } }: ServiceHost, serverName: string): readonly string[] {
  const aliases = [...machine.settings.names].flatMap(([name, { versions }]) =>
    versions.some(({ machines }) => machines.includes(machine.name)) ? name : [],
  );
  const names = serverName === '' ? [machine.name, ...aliases] : [serverName];
  return [...names, machine.address].filter((name) => /^[ -~]+$/.test(name));
}

/** Waits for the client's first bytes, and passes on the cleartext stream. Without a handshake, that is the socket itself. */
export function acceptTls(host: ServiceHost, socket: Socket, accepted: (stream: Stream.Duplex) => void): void {
  let first = Buffer.alloc(0);
  const abandon = (): void => void socket.destroy();
  const peek = (chunk: Buffer): void => {
    first = Buffer.concat([first, chunk]);
    const isTls = first[0] === TYPE.handshake;
    if (isTls && first.length < recordSize(first)) return;
    socket.off('data', peek).off('end', abandon);
    if (isTls && !isStandIn(first.toString('latin1'))) {
      const session = asHost(() => seededSession(first, (name) => namesFor(host, name)));
      if (session !== undefined) return accepted(seededStream(host, socket, session).on('error', abandon));
      host.gap(
        'TLS from a Go program needs version 1.3 and X25519: remove MaxVersion and CurvePreferences from its tls.Config',
      );
      return abandon();
    }
    socket.pause().unshift(first);
    if (isTls) return accepted(nodeStream(host, socket).on('error', abandon));
    accepted(socket);
    socket.resume();
  };
  socket.on('data', peek).on('end', abandon).on('error', abandon);
}

const contexts = new WeakMap<ServiceHost, Map<string, Tls.SecureContext>>();

function nodeStream(host: ServiceHost, socket: Socket): Stream.Duplex {
  const { TLSSocket, createSecureContext } = host.require<typeof Tls>('tls');
  const known = contexts.get(host) ?? new Map<string, Tls.SecureContext>();
  contexts.set(host, known);
  const contextFor = (name: string): Tls.SecureContext => {
    if (!known.has(name))
      known.set(name, createSecureContext(asHost(() => testAuthority().issue(namesFor(host, name)))));
    return known.get(name) as Tls.SecureContext;
  };
  return new TLSSocket(socket, {
    isServer: true,
    secureContext: contextFor(''),
    SNICallback: (name, done) => done(null, contextFor(name)),
  });
}

function seededStream(host: ServiceHost, socket: Socket, session: SeededSession): Stream.Duplex {
  const stream = new (host.require<typeof Stream>('stream').Duplex)({
    allowHalfOpen: false,
    read() {},
    writev: (chunks, done) =>
      void socket.write(
        asHost(() => session.write(Buffer.concat(chunks.map(({ chunk }) => chunk as Buffer)))),
        done,
      ),
    final: (done) =>
      void socket.end(
        asHost(() => session.close()),
        () => done(),
      ),
  });
  let unread = Buffer.alloc(0);
  socket.on('data', (chunk: Buffer) => {
    unread = Buffer.concat([unread, chunk]);
    while (unread.length >= recordSize(unread)) {
      const record = unread.subarray(0, recordSize(unread));
      unread = unread.subarray(record.length);
      stream.push(asHost(() => session.read(record)));
    }
  });
  socket.on('end', () => stream.push(null)).on('close', () => stream.destroy());
  socket.write(session.flight);
  return stream.on('close', () => socket.destroy());
}
