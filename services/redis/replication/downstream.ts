/** A server's replicas: PSYNC, the stream to them, their acknowledgements, and the clients that wait for those. */
import type { Call } from '../core/call.ts';
import type { Client } from '../core/client.ts';
import type { Args } from '../core/command.ts';
import type { RedisServer } from '../core/server.ts';
import { encodeCommand, encodeReply } from '../protocol/encode.ts';
import { integer } from '../protocol/numbers.ts';
import { fail, failSyntax, NO_REPLY, OK, type Reply } from '../protocol/reply.ts';
import type { History } from './history.ts';

/** Orrery's replicas announce this capability, because its snapshots are not in the RDB format. */
export const CAPABILITY = 'orrery-snapshot';

export interface Replica {
  readonly ip: string;
  readonly port: number;
  isOnline: boolean;
  /** The offsets that it has applied, and synced to its AOF. */
  applied: number;
  durable: number;
  ackedAt: number;
}

export class Downstream {
  readonly replicas = new Map<Client, Replica>();
  /** The clients that are blocked in WAIT or WAITAOF. Each function returns the reply once there is one. */
  readonly waiters = new Map<Client, () => Reply | undefined>();
  private readonly server: RedisServer;
  private readonly history: History;
  private readonly snapshot: () => string;
  private readonly ports = new WeakMap<Client, number>();
  private readonly capable = new WeakSet<Client>();
  private isTicking = false;

  constructor(server: RedisServer, history: History, snapshot: () => string) {
    this.server = server;
    this.history = history;
    this.snapshot = snapshot;
    server.hooks.closed.push((client) => {
      this.replicas.delete(client);
      this.waiters.delete(client);
    });
  }

  /** The number of replicas that count for `min-replicas-to-write`. */
  get good(): number {
    return this.count((replica) => this.lagOf(replica) <= this.server.config.number('min-replicas-max-lag'));
  }

  count(isWanted: (replica: Replica) => boolean): number {
    return [...this.replicas.values()].filter((replica) => replica.isOnline && isWanted(replica)).length;
  }

  /** In seconds. */
  lagOf({ ackedAt }: Replica): number {
    return Math.floor(this.server.now / 1000) - Math.floor(ackedAt / 1000);
  }

  feed(text: string): void {
    this.history.append(text);
    for (const [client, { isOnline }] of this.replicas) if (isOnline) client.write(text);
  }

  requestAcks(): void {
    if (this.replicas.size > 0) this.feed(encodeCommand(['REPLCONF', 'GETACK', '*']));
  }

  disconnect(): void {
    for (const client of this.replicas.keys()) client.close();
  }

  releaseWaiters(): void {
    for (const [client, replyOf] of this.waiters) {
      const reply = replyOf();
      if (reply === undefined) continue;
      this.waiters.delete(client);
      this.server.blocking.release(client, reply);
    }
  }

  replconf({ client }: Call, args: Args): Reply {
    if (args.length % 2 !== 0) failSyntax();
    const replica = this.replicas.get(client);
    for (let i = 0; i < args.length; i += 2) {
      const option = args[i]?.toLowerCase();
      const value = args[i + 1] as string;
      if (option === 'listening-port') this.ports.set(client, integer(value));
      else if (option === 'capa' && value === CAPABILITY) this.capable.add(client);
      else if (option === 'ack' && replica) [replica.applied, replica.ackedAt] = [integer(value), this.server.now];
      else if (option === 'fack' && replica) replica.durable = integer(value);
    }
    this.releaseWaiters();
    return /^ack$/i.test(args[0]) ? NO_REPLY : OK;
  }

  psync({ client }: Call, [id, next]: Args): Reply {
    const { server, history } = this;
    if (!this.capable.has(client)) server.unsupported('PSYNC from a program');
    if (this.replicas.has(client)) fail('ERR Replica already connected');
    const missing = history.since(id, integer(next) - 1);
    const ip = (client.socket?.remoteAddress ?? '').replace(/^::ffff:/, '');
    const replica = {
      ip,
      port: this.ports.get(client) ?? 0,
      isOnline: false,
      applied: 0,
      durable: -1,
      ackedAt: server.now,
    };
    const start = (text: string): void => {
      client.write(text);
      client.outputLimit.queued = 0;
      replica.isOnline = true;
      replica.ackedAt = server.now;
    };
    const startFully = (): void => {
      history.isRecorded = true;
      if (!client.isClosed) start(`+FULLRESYNC ${history.id} ${history.offset}\r\n${encodeReply(this.snapshot(), 2)}`);
    };
    client.kind = 'replica';
    this.replicas.set(client, replica);
    const delay = server.config.isOn('repl-diskless-sync') ? server.config.number('repl-diskless-sync-delay') : 0;
    if (missing === undefined) server.after(1000 * delay, startFully);
    else start(`+CONTINUE ${history.id}\r\n${missing}`);
    if (!this.isTicking) this.tickLater(1);
    return NO_REPLY;
  }

  private tickLater(count: number): void {
    const { server } = this;
    this.isTicking = this.replicas.size > 0;
    if (!this.isTicking) return;
    server.after(1000, () => {
      const pings = !server.isReplica && count % server.config.number('repl-ping-replica-period') === 0;
      if (pings && this.history.isRecorded) this.feed(encodeCommand(['PING']));
      for (const [client, replica] of this.replicas)
        if (replica.isOnline && this.lagOf(replica) > server.config.number('repl-timeout')) client.close();
      this.tickLater(count + 1);
    });
  }
}
