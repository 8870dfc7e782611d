/**
 * The socket calls. WASI can only accept connections, so the module `orrery` adds the other BSD calls, with Linux's
 * numbers for families and options. Go's overlay imports them in programs/wasi/go/overlay-syscall.ts.
 */
import { bytesOf } from '../../os/network/address.ts';
import { ERRNO, Flag, WASI } from '../abi.ts';
import type { Call, Imports, WasiContext } from '../descriptor.ts';
import type { FileSystem } from '../files/file-system.ts';
import { Domain, readAddress, writeAddress } from './addresses.ts';
import { DatagramSocket } from './datagram-socket.ts';
import { LocalSocket } from './local-socket.ts';
import { optionOf, Socket } from './socket.ts';
import { StreamSocket } from './stream-socket.ts';
import { TcpSocket } from './tcp-socket.ts';

const STREAM = 1;
const DATAGRAM = 2;
const PEEK = 2;
const DONT_WAIT = 64;

/** Makes a call whose first argument is a socket. The action returns 0 or a negated `ERRNO`. */
const socketCall =
  ({ descriptors }: WasiContext, action: (socket: Socket, ...args: number[]) => number): Call =>
  (fd: number, ...args: number[]) => {
    const socket = descriptors.get(fd);
    if (socket instanceof Socket) return -action(socket, ...args) || 0;
    return socket === undefined ? ERRNO.EBADF : ERRNO.ENOTSOCK;
  };

const isBlocking = (socket: Socket): boolean => (socket.flags & Flag.nonBlocking) === 0;

/** On a blocking socket, repeats an attempt that would block. Results are negated, as in `socketCall`. */
function retry(
  context: WasiContext,
  socket: Socket,
  until: 'isReadable' | 'isWritable',
  attempt: () => number,
): number {
  const result = attempt();
  if (result !== -ERRNO.EAGAIN || !isBlocking(socket)) return result;
  return -context.wait(
    () => socket[until](),
    () => -retry(context, socket, until, attempt) || 0,
  );
}

function openingCalls(context: WasiContext, files: FileSystem): Readonly<Record<string, Call>> {
  const { memory, descriptors } = context;
  const create = (domain: number, kind: number): Socket | undefined => {
    if (domain === Domain.unix) return kind === STREAM ? new LocalSocket(context, files) : undefined;
    if (domain !== Domain.ip4 && domain !== Domain.ip6) return undefined;
    return kind === STREAM
      ? new TcpSocket(context, domain)
      : kind === DATAGRAM
        ? new DatagramSocket(context, domain)
        : undefined;
  };
  return {
    sock_open(domain: number, kind: number, result: number) {
      const socket = create(domain, kind);
      if (socket !== undefined) return memory.setU32(result, descriptors.add(socket));
      return context.unsupported('a raw socket or a Unix datagram socket', 'use TCP, UDP or a Unix stream socket');
    },
    sock_set_folder: socketCall(context, (socket, at, length) => {
      if (socket instanceof LocalSocket) socket.folder = memory.range(at, length).toString('latin1');
      return 0;
    }),
    sock_bind: socketCall(context, (socket, at) => {
      const address = readAddress(memory, at);
      return address.domain === socket.domain ? socket.bind(address) : -ERRNO.EAFNOSUPPORT;
    }),
    sock_listen: socketCall(context, (socket) => (socket instanceof StreamSocket ? socket.listen() : -ERRNO.ENOTSUP)),
    sock_connect: socketCall(context, (socket, at) => {
      const address = readAddress(memory, at);
      const result = address.domain === socket.domain ? socket.connect(address) : -ERRNO.EAFNOSUPPORT;
      if (result !== -ERRNO.EINPROGRESS || !isBlocking(socket)) return result;
      return retry(context, socket, 'isWritable', () => (socket.isWritable() ? socket.takeError() : -ERRNO.EAGAIN));
    }),
    sock_name: socketCall(context, (socket, isPeer, result) => {
      const address = isPeer === 0 ? socket.local : socket.peer;
      return address === undefined ? -ERRNO.ENOTCONN : writeAddress(memory, result, socket.domain, address);
    }),
    sock_get_option: socketCall(context, (socket, level, name, result) =>
      memory.setU32(result, socket.option(optionOf(level, name))),
    ),
    sock_set_option: socketCall(context, (socket, level, name, value) =>
      socket.setOption(optionOf(level, name), value),
    ),
  };
}

function transferCalls(context: WasiContext, transferred: () => void): Readonly<Record<string, Call>> {
  const { memory } = context;
  return {
    // It reports the whole length of a datagram, even if only a part fits.
    sock_recv_from: socketCall(context, (socket, at, size, flags, from, length) => {
      if (flags & PEEK) return -context.unsupported('MSG_PEEK', 'read into a buffer instead');
      const attempt = (): number => {
        const target = memory.range(at, size);
        const result = socket.receive(size);
        if (typeof result === 'number') return result || memory.setU32(length, 0);
        transferred();
        target.write(result.data, 'latin1');
        if (result.from !== undefined) writeAddress(memory, from, socket.domain, result.from);
        return memory.setU32(length, result.data.length);
      };
      return flags & DONT_WAIT ? attempt() : retry(context, socket, 'isReadable', attempt);
    }),
    sock_send_to: socketCall(context, (socket, at, size, to, length) =>
      retry(context, socket, 'isWritable', () => {
        const address = readAddress(memory, to);
        const isGiven = address.domain !== Domain.none;
        if (isGiven && address.domain !== socket.domain) return -ERRNO.EAFNOSUPPORT;
        const sent = socket.send(memory.range(at, size).toString('latin1'), isGiven ? address : undefined);
        return sent < 0 ? sent : memory.setU32(length, sent);
      }),
    ),
  };
}

/** `transferred` is called when the program has received data. */
export function socketImports(context: WasiContext, files: FileSystem, transferred: () => void): Imports {
  const { memory, descriptors, network } = context;
  return {
    [WASI]: {
      sock_accept: socketCall(context, (socket, flags, result) =>
        retry(context, socket, 'isReadable', () => {
          const accepted = socket instanceof StreamSocket ? socket.accept() : -ERRNO.ENOTSUP;
          if (typeof accepted === 'number') return accepted;
          accepted.flags = flags;
          return memory.setU32(result, descriptors.add(accepted));
        }),
      ),
      sock_shutdown: socketCall(context, (socket, how) =>
        socket instanceof StreamSocket ? socket.shutdown(how) : -ERRNO.ENOTCONN,
      ),
    },
    orrery: {
      ...openingCalls(context, files),
      ...transferCalls(context, transferred),
      host_name: (at: number, size: number, length: number) =>
        memory.setU32(length, memory.range(at, size).write(context.machine.name)),
      host_address(result: number) {
        memory.range(result, 4).set(bytesOf(network.address));
        return 0;
      },
    },
  };
}
