/** Client-side caching: invalidation messages for the keys that clients have read. */
import { push } from '../protocol/reply.ts';
import type { Client } from './client.ts';
import { addTo } from './database.ts';
import type { RedisServer } from './server.ts';

export interface TrackingMode {
  /** Of `bcast`, `optin`, `optout` and `noloop`. */
  readonly flags: ReadonlySet<string>;
  readonly prefixes: readonly string[];
  /** The id of the client that receives the messages, or 0. */
  readonly redirect: number;
}

export class Tracking {
  readonly modes = new Map<Client, TrackingMode>();
  /** As in Redis, the table ignores the database. */
  private readonly readers = new Map<string, Set<Client>>();
  private readonly server: RedisServer;

  constructor(server: RedisServer) {
    this.server = server;
  }

  remember(client: Client, keys: () => readonly string[]): void {
    const flags = this.modes.get(client)?.flags;
    if (flags === undefined || flags.has('bcast')) return;
    if (flags.has('optin') ? !client.hasCachingException : flags.has('optout') && client.hasCachingException) return;
    for (const key of keys()) addTo(this.readers, key, client);
  }

  invalidate(key: string, writer: Client | undefined): void {
    if (this.modes.size === 0) return;
    const readers = this.readers.get(key);
    this.readers.delete(key);
    for (const [client, mode] of this.modes) {
      const { flags, prefixes } = mode;
      const isAffected = flags.has('bcast') ? prefixes.some((prefix) => key.startsWith(prefix)) : readers?.has(client);
      if (isAffected && !(flags.has('noloop') && client === writer)) this.send(client, mode, [key]);
    }
  }

  invalidateAll(): void {
    this.readers.clear();
    for (const [client, mode] of this.modes) this.send(client, mode, null);
  }

  private send(client: Client, { redirect }: TrackingMode, keys: readonly string[] | null): void {
    const target = redirect === 0 ? client : this.server.clients.get(redirect);
    if (target === undefined) {
      if (client.resp === 3) client.push(push(['tracking-redir-broken', redirect]));
    } else if (target.resp === 3) target.push(push(['invalidate', keys]), true);
    else if (redirect !== 0 && target.isSubscribed) target.push(push(['message', '__redis__:invalidate', keys]), true);
  }
}
