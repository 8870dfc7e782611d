/** One execution of a command: how its handler reads and changes keys. */
import { Bytes, isString, typeOf, type Collection, type Value } from '../data/value.ts';
import type { Resp } from '../protocol/encode.ts';
import { formatG17, formatShortest } from '../protocol/numbers.ts';
import { Double, fail, NO_REPLY, type Reply } from '../protocol/reply.ts';
import type { Block } from './blocking.ts';
import type { Client } from './client.ts';
import type { Command } from './command.ts';
import type { Database, Entry } from './database.ts';
import type { RedisServer } from './server.ts';

const EVENT_KINDS = { string: '$', list: 'l', set: 's', hash: 'h', zset: 'z', stream: 't' } as const;

export function failWrongType(): never {
  fail('WRONGTYPE Operation against a key holding the wrong kind of value');
}

export class Call {
  readonly server: RedisServer;
  readonly client: Client;
  readonly command: Command;
  readonly words: readonly string[];
  readonly db: Database;
  /** In milliseconds since 1970. It stands still during a transaction or script. */
  readonly now: number;
  /** Whether the command itself is its effect. */
  hasChanged = false;
  hasPropagated = false;

  constructor(server: RedisServer, client: Client, command: Command, words: readonly string[], now = server.now) {
    this.server = server;
    this.client = client;
    this.command = command;
    this.words = words;
    this.db = server.databases[client.db] as Database;
    this.now = now;
  }

  get resp(): Resp {
    return this.client.resp;
  }

  get mayBlock(): boolean {
    return this.client.kind === 'normal' && this.server.depth <= 1;
  }

  /** Whether commands come from the AOF or the primary, which decide when keys expire. */
  get isReplay(): boolean {
    return this.client.kind === 'replay' || this.client.kind === 'primary';
  }

  block(block: Block): Reply {
    this.server.blocking.add(this, block);
    return NO_REPLY;
  }

  /** Returns a random integer below `count`. A handle must not use up the machine's random numbers. */
  pick(count: number): number {
    return this.client.kind === 'reader' ? 0 : Math.floor(this.server.host.random() * count);
  }

  double(value: number): Double {
    return new Double(this.server.isRedis72 ? formatShortest(value) : formatG17(value));
  }

  /** Returns a key's entry without counting an access. An expired key is deleted, or only hidden on a replica. */
  peek(key: string, db = this.db): Entry | undefined {
    // A command changes collections and expiries in place, after it has looked up their key.
    if (this.server.beforeChange !== undefined && this.command.flags.has('write')) this.server.beforeChange(db, key);
    const entry = db.keys.get(key);
    if (entry === undefined || !db.isExpired(key, this.now) || this.isReplay) return entry;
    const { isReplica, pause } = this.server;
    const mayDelete = isReplica ? this.command.flags.has('write') : pause === undefined;
    if (mayDelete && this.client.kind !== 'reader') db.drop(key, 'expired');
    return undefined;
  }

  value(key: string): Value | undefined {
    const entry = this.peek(key);
    if (this.client.kind === 'reader') return entry?.value;
    if (entry !== undefined && !this.client.flags.has('no-touch')) this.server.eviction.touch(entry);
    if (this.command.flags.has('readonly')) {
      this.server.stats[entry === undefined ? 'misses' : 'hits']++;
      if (entry === undefined) this.db.notify('m', 'keymiss', key);
    }
    return entry?.value;
  }

  get<T extends Collection>(key: string, type: new () => T): T | undefined {
    const value = this.value(key);
    return value === undefined || value instanceof type ? value : failWrongType();
  }

  /** Returns the collection, which is created if it is missing. The caller must add to it, and call `changed`. */
  obtain<T extends Collection>(key: string, type: new () => T): T {
    return this.get(key, type) ?? (this.db.put(key, new type()).value as T);
  }

  /** Returns a string in whichever form it is stored. */
  stored(key: string): string | Bytes | undefined {
    const value = this.value(key);
    return value === undefined || isString(value) ? value : failWrongType();
  }

  string(key: string): string | undefined {
    return this.stored(key)?.slice();
  }

  /** Returns a string that can be changed in place, which is created if it is missing. */
  bytes(key: string): Bytes {
    const value = this.stored(key);
    return value instanceof Bytes ? value : (this.db.put(key, new Bytes(value)).value as Bytes);
  }

  /** Replaces a key's value, and removes its expiry. An empty collection other than a stream deletes the key. */
  store(key: string, value: Value, event: string, kind?: string): void {
    if (isEmpty(value)) return void this.delete(key);
    this.peek(key);
    this.db.put(key, value);
    this.db.expiries.delete(key);
    this.changed(key, event, kind);
  }

  /** Returns whether the key existed. */
  delete(key: string): boolean {
    if (this.peek(key) === undefined) return false;
    this.db.delete(key);
    this.changed(key, 'del', 'g');
    return true;
  }

  /** Reports a change of a key, and deletes a collection that it has emptied. `kind` defaults to the value's type. */
  changed(key: string, event: string, kind?: string, db = this.db): void {
    const value = db.keys.get(key)?.value;
    this.countChange();
    db.notify(kind ?? (value === undefined ? 'g' : EVENT_KINDS[typeOf(value)]), event, key);
    if (value !== undefined && isEmpty(value)) {
      db.delete(key);
      db.notify('g', 'del', key);
    }
    db.signal(key, this.server.caller);
  }

  /** Reports a change that WATCH does not see, such as one of a consumer group. */
  countChange(): void {
    this.hasChanged = true;
    this.server.stats.changes++;
  }

  /** Adds an effect in place of the command itself. */
  propagate(words: readonly string[]): void {
    this.hasPropagated = true;
    this.server.effects.add(this.db.index, words);
  }
}

const isEmpty = (value: Value): boolean => !isString(value) && value.type !== 'stream' && value.size === 0;
