/** Accepts connections, and closes idle ones. */
import type * as Net from 'node:net';
import type { Client } from './client.ts';
import type { RedisServer } from './server.ts';

export function listen(server: RedisServer, port: number, address: string | undefined): Net.Server {
  const { config, host } = server;
  let isSweeping = false;
  const sweepLater = (): void => {
    if (isSweeping || config.number('timeout') === 0 || server.clients.size === 0) return;
    isSweeping = true;
    server.after(1_000, () => {
      isSweeping = false;
      for (const client of server.clients.values()) if (isIdle(server, client)) client.close();
      sweepLater();
    });
  };
  config.watch('timeout', sweepLater);
  if (port !== 0) config.set('port', String(port));
  const listener = host.require<typeof Net>('net').createServer({ noDelay: true, allowHalfOpen: true }, (socket) =>
    server.turn(() => {
      accept(server, socket);
      sweepLater();
    }),
  );
  return address === undefined ? listener.listen(port) : listener.listen(port, address);
}

function isIdle({ config, now, monitors }: RedisServer, client: Client): boolean {
  const timeout = config.number('timeout');
  const isWaiting = client.blocked !== undefined || client.postponed !== undefined || client.isSubscribed;
  const isExempt = client.kind !== 'normal' || isWaiting || monitors.has(client);
  return timeout > 0 && !isExempt && Math.floor(now / 1_000) - Math.floor(client.activeAt / 1_000) > timeout;
}

function accept(server: RedisServer, socket: Net.Socket): void {
  const { config, stats } = server;
  // The close event follows every error.
  socket.on('error', () => {});
  if (server.clients.size >= config.number('maxclients')) {
    stats.rejectedConnections++;
    socket.resume().write('-ERR max number of clients reached\r\n');
    return socket.destroySoon();
  }
  stats.connections++;
  const client = server.createClient('normal', socket);
  client.isAuthenticated = !server.needsAuthentication;
  server.clients.set(client.id, client);
  if (config.number('tcp-keepalive') > 0) socket.setKeepAlive(true, config.number('tcp-keepalive') * 1_000);
  socket.on('data', (chunk: Buffer) => server.turn(() => client.receive(chunk.toString('latin1'))));
  socket.on('end', () => server.turn(() => client.closeAfterReply()));
  socket.on('close', () => server.turn(() => client.close()));
}
