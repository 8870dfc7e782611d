/** Calls between brokers and to the controller. Clients never see them, so they are JSON in frames over TCP. */
import type * as net from 'node:net';
import { FrameReader, withLength } from '../protocol/frames.ts';
import { SECOND, type Cancel, type Scheduler } from './scheduler.ts';

type Methods<M> = { readonly [K in keyof M]: (request: never) => Promise<object> };

export interface Peer<M extends Methods<M>> {
  /** Returns undefined if the connection failed or timed out. The call may still have had its effect. */
  call<K extends keyof M>(
    method: K,
    request: Parameters<M[K]>[0],
    timeout: number,
  ): Promise<Awaited<ReturnType<M[K]>> | undefined>;
}

export interface Address {
  readonly host: string;
  readonly port: number;
}

/** Returns a function that closes the server and its connections. */
export function listen(scheduler: Scheduler, port: number, serve: (socket: net.Socket) => void): Cancel {
  const sockets = new Set<net.Socket>();
  const server = scheduler.host.require<typeof net>('net').createServer({ noDelay: true }, (socket) => {
    sockets.add(socket);
    serve(socket.on('error', () => {}).on('close', () => sockets.delete(socket)));
  });
  server.listen({ port });
  const close = (): void => {
    disown();
    server.close();
    for (const socket of sockets) socket.destroy();
  };
  const disown = scheduler.own(close);
  return close;
}

function send(socket: net.Socket, message: readonly unknown[]): void {
  if (socket.writable) socket.write(withLength(Buffer.from(`    ${JSON.stringify(message)}`)));
}

function receive<T>(socket: net.Socket, take: (message: T) => void): void {
  const frames = new FrameReader();
  const next = (): T | undefined => {
    try {
      const frame = frames.next();
      const message: unknown = frame && JSON.parse(frame.toString());
      if (frame === undefined || Array.isArray(message)) return message as T | undefined;
    } catch {
      // A client has connected to the internal port.
    }
    return void socket.destroy();
  };
  socket.on('data', (chunk: Buffer) => {
    frames.add(chunk);
    for (let message = next(); message !== undefined; message = next()) take(message);
  });
}

export function serveCalls<M extends Methods<M>>(scheduler: Scheduler, port: number, methods: M): void {
  listen(scheduler, port, (socket) =>
    receive<[number, keyof M, never]>(socket, async ([id, method, request]) =>
      send(socket, [id, await methods[method](request)]),
    ),
  );
}

/** A peer in the same process. */
export const localPeer = <M extends Methods<M>>(methods: M): Peer<M> => ({
  call: async (method, request) => JSON.parse(JSON.stringify(await methods[method](request))) as never,
});

/** A peer on another machine. It connects on demand. */
export function remotePeer<M extends Methods<M>>(scheduler: Scheduler, address: Address): Peer<M> {
  const calls = new Map<number, (response?: unknown) => void>();
  let socket: net.Socket | undefined;
  let lastId = 0;
  const disconnect = (): void => {
    // A reset discards unsent requests, which the kernel would otherwise deliver long after their timeout.
    if (socket?.readyState === 'open') socket.resetAndDestroy();
    else socket?.destroy();
    socket = undefined;
    for (const end of calls.values()) end();
  };
  const connect = (): net.Socket => {
    const own = scheduler.host.require<typeof net>('net').connect({ ...address, noDelay: true });
    receive<[number, unknown]>(own, ([id, response]) => calls.get(id)?.(response));
    return own.on('error', () => {}).on('close', () => socket === own && disconnect());
  };
  scheduler.own(disconnect);
  return {
    call: (method, request, timeout) =>
      new Promise((resolve) => {
        if (scheduler.isStopped) return;
        const id = ++lastId;
        const cancel = scheduler.after(timeout, disconnect);
        calls.set(id, (response) => {
          calls.delete(id);
          cancel();
          resolve(response as never);
        });
        send((socket ??= connect()), [id, method, request]);
      }),
  };
}

/**
 * Repeats a long poll, with a backoff after a failure. `poll` returns undefined if there is nothing to poll for. The
 * result starts the loop, or replaces the poll in progress, whose response is then ignored.
 */
export function longPoll<R>(
  scheduler: Scheduler,
  poll: () => Promise<R | undefined> | undefined,
  take: (response: R) => void,
  backoff = SECOND,
): () => void {
  let latest = 0;
  const repeat = async (own: number): Promise<void> => {
    const isCurrent = (): boolean => own === latest && !scheduler.isStopped;
    // Several restarts in one turn cause only one request.
    await undefined;
    while (isCurrent()) {
      const pending = poll();
      if (pending === undefined) return;
      const response = await pending;
      if (!isCurrent()) return;
      if (response === undefined) await scheduler.sleep(backoff);
      else take(response);
    }
  };
  return () => void repeat(++latest);
}
