/** The commands for keys of any type, and for databases. */
import type { Call } from '../core/call.ts';
import { ALL_KEYS, KEY, NO_KEYS, SUBCOMMAND_KEY, TWO_KEYS, type Args, type CommandTable } from '../core/command.ts';
import type { Database, Entry } from '../core/database.ts';
import { copyOf, typeOf, type Value } from '../data/value.ts';
import { globFilter } from '../protocol/glob.ts';
import { integerIn } from '../protocol/numbers.ts';
import { fail, failSyntax, OK, Status, type Reply } from '../protocol/reply.ts';
import { expiryTime, keyword, Options } from './arguments.ts';
import { encodingOf } from './encoding.ts';
import { expireKey, persistKey } from './strings.ts';

export const KEY_COMMANDS: CommandTable = {
  del: [-2, 'write', ALL_KEYS, del],
  unlink: [-2, 'write fast', ALL_KEYS, del],
  exists: [-2, 'readonly fast', ALL_KEYS, (call, keys) => keys.filter((key) => call.peek(key)).length],
  touch: [-2, 'readonly fast', ALL_KEYS, (call, keys) => keys.filter((key) => call.value(key) !== undefined).length],
  type: [2, 'readonly fast', KEY, type],
  keys: [2, 'readonly', NO_KEYS, (call, [pattern]) => liveKeys(call).filter(globFilter(pattern))],
  randomkey: [1, 'readonly', NO_KEYS, randomkey],
  dbsize: [1, 'readonly fast', NO_KEYS, ({ db }) => db.keys.size],
  rename: [3, 'write', TWO_KEYS, (call, args) => (rename(call, args, true), OK)],
  renamenx: [3, 'write fast', TWO_KEYS, (call, args) => rename(call, args, false)],
  move: [3, 'write fast', KEY, move],
  copy: [-3, 'write denyoom', TWO_KEYS, copy],
  select: [2, 'loading stale fast', NO_KEYS, (call, [db]) => ((call.client.db = databaseOf(call, db).index), OK)],
  swapdb: [3, 'write fast', NO_KEYS, swapdb],
  flushdb: [-1, 'write', NO_KEYS, (call, args) => flush(call, args, [call.db])],
  flushall: [-1, 'write', NO_KEYS, (call, args) => flush(call, args, call.server.databases)],
  expire: [-3, 'write fast', KEY, (call, args) => expire(call, args, 'ex')],
  pexpire: [-3, 'write fast', KEY, (call, args) => expire(call, args, 'px')],
  expireat: [-3, 'write fast', KEY, (call, args) => expire(call, args, 'exat')],
  pexpireat: [-3, 'write fast', KEY, (call, args) => expire(call, args, 'pxat')],
  persist: [2, 'write fast', KEY, (call, [key]) => Number(call.peek(key) !== undefined && persistKey(call, key))],
  ttl: [2, 'readonly fast', KEY, (call, [key]) => ttl(call, key, call.now, 1_000)],
  pttl: [2, 'readonly fast', KEY, (call, [key]) => ttl(call, key, call.now, 1)],
  expiretime: [2, 'readonly fast', KEY, (call, [key]) => ttl(call, key, 0, 1_000)],
  pexpiretime: [2, 'readonly fast', KEY, (call, [key]) => ttl(call, key, 0, 1)],
  'object|encoding': [
    3,
    'readonly',
    SUBCOMMAND_KEY,
    (c, [key]) => inspect(c, key, ({ value }) => encodingOf(c, value)),
  ],
  'object|refcount': [3, 'readonly', SUBCOMMAND_KEY, (call, [key]) => inspect(call, key, () => 1)],
  'object|idletime': [3, 'readonly', SUBCOMMAND_KEY, (call, [key]) => usage(call, key, false)],
  'object|freq': [3, 'readonly', SUBCOMMAND_KEY, (call, [key]) => usage(call, key, true)],
  'memory|usage': [-3, 'readonly', SUBCOMMAND_KEY, (call, [key]) => inspect(call, key, ({ memory }) => memory)],
};

function del(call: Call, keys: Args): Reply {
  return keys.filter((key) => call.delete(key)).length;
}

function inspect(call: Call, key: string, read: (entry: Entry) => Reply): Reply {
  const entry = call.peek(key);
  return entry === undefined ? null : read(entry);
}

function type(call: Call, [key]: Args): Reply {
  const entry = call.peek(key);
  return new Status(entry === undefined ? 'none' : typeOf(entry.value));
}

function usage(call: Call, key: string, wantsFrequency: boolean): Reply {
  const { eviction } = call.server;
  const problem = wantsFrequency ? 'not selected, access frequency' : 'selected, idle time';
  const note = 'when switching between policies at runtime LRU and LFU data will take some time to adjust.';
  return inspect(call, key, (entry) => {
    if (eviction.isLfu !== wantsFrequency)
      fail(`ERR An LFU maxmemory policy is ${problem} not tracked. Please note that ${note}`);
    return wantsFrequency ? eviction.frequencyOf(entry) : eviction.idleSeconds(entry);
  });
}

const liveKeys = ({ db, now }: Call): string[] => db.keys.keys().filter((key) => !db.isExpired(key, now));

function randomkey(call: Call): Reply {
  const { keys } = call.db;
  const key = keys.size === 0 ? null : keys.keyAt(call.pick(keys.size));
  if (key === null || call.peek(key) !== undefined) return key;
  const live = liveKeys(call);
  return live[call.pick(live.length)] ?? null;
}

function databaseOf({ server }: Call, text: string, error?: string): Database {
  return server.databases[integerIn(text, -(2 ** 31), 2 ** 31 - 1, error)] ?? fail('ERR DB index is out of range');
}

/** Puts a value under a new name, with the expiry of the key `source`. */
function place(call: Call, source: string, value: Value, db: Database, key: string): void {
  const expiry = call.db.expiries.get(source);
  db.delete(key);
  db.put(key, value);
  if (expiry !== undefined) db.expireAt(key, expiry);
}

function transfer(call: Call, source: string, value: Value, db: Database, key: string, event: string): number {
  place(call, source, value, db, key);
  call.db.delete(source);
  call.changed(source, `${event}_from`, 'g');
  call.changed(key, `${event}_to`, 'g', db);
  return 1;
}

function rename(call: Call, [source, key]: Args, overwrites: boolean): number {
  const value = call.value(source) ?? fail('ERR no such key');
  if (source === key || (call.peek(key) !== undefined && !overwrites)) return 0;
  return transfer(call, source, value, call.db, key, 'rename');
}

const SAME_OBJECT = 'ERR source and destination objects are the same';

function move(call: Call, [key, index]: Args): Reply {
  const db = databaseOf(call, index);
  if (db === call.db) fail(SAME_OBJECT);
  const value = call.value(key);
  return value === undefined || call.peek(key, db) !== undefined ? 0 : transfer(call, key, value, db, key, 'move');
}

function copy(call: Call, args: Args): Reply {
  const [source, key] = args;
  const options = new Options(args, 2);
  let db = call.db;
  let overwrites = false;
  while (options.remaining > 0) {
    if (options.accept('replace')) overwrites = true;
    else db = options.accept('db', 1) ? databaseOf(call, options.next()) : failSyntax();
  }
  if (db === call.db && source === key) fail(SAME_OBJECT);
  const value = call.value(source);
  if (value === undefined || (call.peek(key, db) !== undefined && !overwrites)) return 0;
  place(call, source, copyOf(value), db, key);
  call.changed(key, 'copy_to', 'g', db);
  return 1;
}

function swapdb(call: Call, [first, second]: Args): Reply {
  integerIn(first, -(2 ** 31), 2 ** 31 - 1, 'ERR invalid first DB index');
  const b = databaseOf(call, second, 'ERR invalid second DB index');
  const a = databaseOf(call, first);
  const { keys, expiries, memory } = a;
  if (a !== b) {
    a.replace(b);
    b.replace({ keys, expiries, memory });
  }
  call.countChange();
  return OK;
}

function flush(call: Call, args: Args, databases: readonly Database[]): Reply {
  if (args.length > 1) failSyntax();
  if (args.length === 1) keyword(args[0], ['sync', 'async']);
  for (const db of databases) db.replace();
  call.server.tracking.invalidateAll();
  call.countChange();
  return OK;
}

function expire(call: Call, [key, amount, ...rest]: Args, unit: string): Reply {
  const flags = new Set(
    rest.map((flag) => (/^(nx|xx|gt|lt)$/i.test(flag) ? flag.toLowerCase() : fail(`ERR Unsupported option ${flag}`))),
  );
  if (flags.has('nx') && flags.size > 1) fail('ERR NX and XX, GT or LT options at the same time are not compatible');
  if (flags.has('gt') && flags.has('lt')) fail('ERR GT and LT options at the same time are not compatible');
  const time = expiryTime(call, amount, unit, false);
  if (call.value(key) === undefined) return 0;
  const current = call.db.expiries.get(key) ?? Infinity;
  if (flags.has(current === Infinity ? 'xx' : 'nx')) return 0;
  if ((flags.has('gt') && time <= current) || (flags.has('lt') && time >= current)) return 0;
  expireKey(call, key, time);
  return 1;
}

function ttl(call: Call, key: string, since: number, unit: number): Reply {
  if (call.peek(key) === undefined) return -2;
  const expiry = call.db.expiries.get(key);
  return expiry === undefined ? -1 : Math.round(Math.max(0, expiry - since) / unit);
}
