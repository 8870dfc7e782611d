/** The handle through which checks read a Redis service. */
import { ConfigError } from '../../../sim/index.ts';
import { formatCommand } from '../protocol/readable.ts';
import { Aggregate, RedisError, type Reply } from '../protocol/reply.ts';
import { binary } from './options.ts';

/** A reply as a RESP2 client gets it. Strings are decoded as UTF-8. */
export type RedisValue = string | number | bigint | null | readonly RedisValue[];

/** Reads one database of the current primary. A missing key reads as null or as an empty collection. */
export interface RedisReader {
  /** Returns a string. */
  get(key: string): string | null;
  /** Returns the keys that match a glob pattern, or all keys, in alphabetical order. */
  keys(pattern?: string): string[];
  /** Returns the fields of a hash. */
  hash(key: string): Record<string, string>;
  /** Returns the elements of a list. */
  list(key: string): string[];
  /** Returns the members of a set, in alphabetical order. */
  members(key: string): string[];
  /** Returns the members of a sorted set, by ascending score. */
  sortedSet(key: string): { member: string; score: number }[];
  /** Returns the entries of a stream. */
  stream(key: string): { id: string; fields: Record<string, string> }[];
  /** Runs any read-only command, such as `command('PTTL', 'lock')`. */
  command(name: string, ...args: readonly (string | number)[]): RedisValue;
}

/** What `machines` returns for a Redis service. It reads database 0. */
export interface RedisHandle extends RedisReader {
  /** Returns a reader of another database. */
  db(index: number): RedisReader;
  /** Returns the name of the machine that is the primary. */
  primary(): string;
}

const decode = (bytes: string): string => Buffer.from(bytes, 'latin1').toString();

function valueOf(reply: Reply): RedisValue {
  if (typeof reply === 'string') return decode(reply);
  if (typeof reply === 'boolean') return Number(reply);
  if (typeof reply === 'symbol') return null;
  if (typeof reply !== 'object' || reply === null) return reply;
  if (reply instanceof RedisError) return reply.message;
  return 'text' in reply ? decode(reply.text) : (reply instanceof Aggregate ? reply.items : reply).map(valueOf);
}

const pairsOf = (flat: readonly string[]): [string, string][] =>
  Array.from({ length: flat.length / 2 }, (_, i) => [flat[2 * i] as string, flat[2 * i + 1] as string]);

/** `name` is the service's name in errors. */
export function readerOf(name: string, read: (words: readonly string[]) => Reply): RedisReader {
  const command = <T>(...given: readonly (string | number)[]): T => {
    const words = given.map((word) => binary(word, `the key or argument for ${name}`));
    const reply = read(words);
    if (!(reply instanceof RedisError)) return valueOf(reply) as T;
    throw new ConfigError(name, formatCommand(words), `a read that succeeds, but Redis replied: ${reply.message}`);
  };
  return {
    command,
    get: (key) => command('GET', key),
    keys: (pattern = '*') => command<string[]>('KEYS', pattern).sort(),
    hash: (key) => Object.fromEntries(pairsOf(command('HGETALL', key))),
    list: (key) => command('LRANGE', key, 0, -1),
    members: (key) => command<string[]>('SMEMBERS', key).sort(),
    sortedSet: (key) =>
      pairsOf(command('ZRANGE', key, 0, -1, 'WITHSCORES')).map(([member, score]) => ({
        member,
        score: Number(score.replace('inf', 'Infinity')),
      })),
    stream: (key) =>
      command<[string, string[]][]>('XRANGE', key, '-', '+').map(([id, flat]) => ({
        id,
        fields: Object.fromEntries(pairsOf(flat)),
      })),
  };
}
