/** One of the numbered databases. It stores keys; `Call` adds the rules by which commands see them. */
import { Dict } from '../data/dict.ts';
import { memoryOf, type Value } from '../data/value.ts';
import type { Client } from './client.ts';
import { INITIAL_FREQUENCY } from './eviction.ts';
import { Expiries } from './expiries.ts';
import type { RedisServer } from './server.ts';

export interface Entry {
  value: Value;
  /** The time of the last access in milliseconds. */
  accessedAt: number;
  /** The logarithmic access counter of the LFU policies. */
  frequency: number;
  memory: number;
}

export class Database {
  readonly index: number;
  keys = new Dict<Entry>();
  expiries: Expiries;
  memory = 0;
  readonly watchers = new Map<string, Set<Client>>();
  /** The clients that are blocked on each key, in the order in which they blocked. */
  readonly waiters = new Map<string, Set<Client>>();
  private readonly server: RedisServer;

  constructor(server: RedisServer, index: number) {
    this.server = server;
    this.index = index;
    this.expiries = new Expiries(server.expiry);
  }

  isExpired(key: string, now: number): boolean {
    return this.expiries.size > 0 && now > (this.expiries.get(key) ?? Infinity);
  }

  /** Adds or replaces a value. The key keeps its expiry. */
  put(key: string, value: Value): Entry {
    this.server.beforeChange?.(this, key);
    const existing = this.keys.get(key);
    if (existing !== undefined) return Object.assign(existing, { value, accessedAt: this.server.now });
    const entry = { value, accessedAt: this.server.now, frequency: INITIAL_FREQUENCY, memory: 0 };
    this.keys.set(key, entry);
    this.notify('n', 'new', key);
    return entry;
  }

  delete(key: string): void {
    this.server.beforeChange?.(this, key);
    this.memory -= this.keys.get(key)?.memory ?? 0;
    this.keys.delete(key);
    this.expiries.delete(key);
  }

  expireAt(key: string, time: number): void {
    this.expiries.set(key, time);
    this.server.expiry.schedule(time);
    this.server.host.noteExpiry?.((time - this.server.now) * 1_000);
  }

  /** Deletes a key on the server's own initiative. */
  drop(key: string, event: 'expired' | 'evicted'): void {
    this.delete(key);
    this.reportDrop(key, event);
  }

  reportDrop(key: string, event: 'expired' | 'evicted'): void {
    this.server.stats[event]++;
    this.server.effects.add(this.index, ['DEL', key]);
    this.signal(key);
    this.notify(event === 'expired' ? 'x' : 'e', event, key);
  }

  /** Accounts for a change of a key, and informs the clients that watch, track or wait for it. */
  signal(key: string, writer?: Client): void {
    const entry = this.keys.get(key);
    if (entry !== undefined) {
      this.memory -= entry.memory;
      this.memory += entry.memory = memoryOf(key, entry.value);
    }
    for (const client of this.watchers.get(key) ?? []) {
      const isStale = entry === undefined && client.watched.some((w) => w.db === this && w.key === key && w.wasExpired);
      if (!isStale) client.isWatchBroken = true;
    }
    this.server.blocking.signal(this, key);
    this.server.tracking.invalidate(key, writer);
  }

  /** Publishes a keyspace notification. `kind` is the event's letter in `notify-keyspace-events`. */
  notify(kind: string, event: string, key: string): void {
    const { config, pubsub } = this.server;
    const flags = config.get('notify-keyspace-events');
    if (!flags.includes(kind) && !(flags.includes('A') && kind !== 'n' && kind !== 'm')) return;
    if (flags.includes('K')) pubsub.publish(`__keyspace@${this.index}__:${key}`, event);
    if (flags.includes('E')) pubsub.publish(`__keyevent@${this.index}__:${event}`, key);
  }

  /** Replaces all keys, by default with none. Watchers and waiters stay with the database's number. */
  replace(contents?: Contents): void {
    const { beforeChange, expiry } = this.server;
    const { keys, expiries, memory } = contents ?? {
      keys: new Dict<Entry>(),
      expiries: new Expiries(expiry),
      memory: 0,
    };
    if (beforeChange !== undefined) for (const key of [...this.keys.keys(), ...keys.keys()]) beforeChange(this, key);
    const affected = [...this.watchers.keys(), ...this.waiters.keys()].filter((key) => {
      const isLive = keys.has(key) && this.server.now <= (expiries.get(key) ?? Infinity);
      return this.keys.has(key) || isLive;
    });
    Object.assign(this, { keys, expiries, memory });
    for (const key of affected) this.signal(key);
  }
}

type Contents = Pick<Database, 'keys' | 'expiries' | 'memory'>;

export function addTo<T>(index: Map<string, Set<T>>, key: string, item: T): void {
  index.set(key, (index.get(key) ?? new Set<T>()).add(item));
}

export function removeFrom<T>(index: Map<string, Set<T>>, key: string, item: T): void {
  const items = index.get(key);
  if (items?.delete(item) && items.size === 0) index.delete(key);
}
