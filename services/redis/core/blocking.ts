/** Blocked clients. Those that wait for a key are served in the order in which they blocked. */
import { catchError, NIL_ARRAY, RedisError, type Reply } from '../protocol/reply.ts';
import { Call } from './call.ts';
import type { Client } from './client.ts';
import { addTo, removeFrom, type Database } from './database.ts';
import type { RedisServer } from './server.ts';

export interface Block {
  /** What the client waits for, in reports. */
  readonly reason: string;
  /** In milliseconds. 0 is no timeout. */
  readonly timeout: number;
  /** Returns the reply after the timeout, which is nil by default. */
  readonly onTimeout?: () => Reply;
  readonly keys?: readonly string[];
  /** Called after one of the keys has changed. Returns the reply, or undefined if the client still has to wait. */
  readonly serve?: (call: Call, key: string) => Reply | undefined;
}

export interface Blocked extends Block {
  readonly call: Call;
  readonly cancelTimer: (() => void) | undefined;
}

export class Blocking {
  readonly clients = new Set<Client>();
  private readonly server: RedisServer;
  private readonly ready = new Map<string, readonly [Database, string]>();

  constructor(server: RedisServer) {
    this.server = server;
  }

  add(call: Call, block: Block): void {
    const { client, db } = call;
    const cancelTimer = block.timeout > 0 ? this.server.after(block.timeout, () => this.timeOut(client)) : undefined;
    client.blocked = { ...block, call, cancelTimer };
    this.clients.add(client);
    for (const key of block.keys ?? []) addTo(db.waiters, key, client);
  }

  /** Ends the wait without a reply. */
  remove(client: Client): void {
    const { blocked } = client;
    if (blocked === undefined) return;
    blocked.cancelTimer?.();
    for (const key of blocked.keys ?? []) removeFrom(blocked.call.db.waiters, key, client);
    client.blocked = undefined;
    this.clients.delete(client);
  }

  release(client: Client, reply: Reply): void {
    if (client.blocked === undefined) return;
    if (reply instanceof RedisError) this.server.stats.countError(reply, client.blocked.call.command, 'failed');
    this.remove(client);
    client.resume(reply);
  }

  timeOut(client: Client): void {
    this.release(client, client.blocked?.onTimeout?.() ?? NIL_ARRAY);
  }

  signal(db: Database, key: string): void {
    if (db.waiters.has(key)) this.ready.set(`${db.index} ${key}`, [db, key]);
  }

  /** Serves the clients whose keys have changed. That can change further keys, which the loop then also visits. */
  serveReady(): void {
    for (const [name, [db, key]] of this.ready) {
      this.ready.delete(name);
      for (const client of [...(db.waiters.get(key) ?? [])]) if (client.blocked) this.serve(client.blocked, key);
    }
  }

  private serve({ call: { client, command, words }, serve }: Blocked, key: string): void {
    const { server } = this;
    server.caller = client;
    const reply = catchError(() => serve?.(new Call(server, client, command, words), key));
    server.effects.commit();
    server.caller = undefined;
    if (reply === undefined) return;
    this.release(client, reply);
    for (const hook of server.hooks.executed) hook(client);
  }
}
