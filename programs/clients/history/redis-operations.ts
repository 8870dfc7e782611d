/** Maps Redis commands to operations on keys, and interprets their replies. */
import type { Invocation } from '../../../sim/index.ts';
import { plain } from '../../os/base/recorder.ts';

/** A command name followed by its arguments: `['SET', 'tea', '3']`. */
export type RedisCommand = readonly unknown[];

export interface RedisOperations {
  /** The operations of the command. The list is empty if the command is not recorded. */
  readonly invocations: readonly Invocation[];
  /** Whether a reply that is not an error means that nothing was done. */
  readonly isRefused?: (reply: unknown) => boolean;
  /** Returns the output of each operation, in order. By default it is the reply. */
  readonly outputs?: (reply: unknown) => readonly unknown[];
}

type Words = readonly unknown[];

const read = (key: unknown): Invocation => ({ f: 'read', key: String(key) });
const write = (key: unknown, input: unknown): Invocation => ({ f: 'write', key: String(key), input: plain(input) });
const add = (key: unknown, input: number): Invocation => ({ f: 'add', key: String(key), input });
const remove = (keys: Words): RedisOperations => ({ invocations: keys.map((key) => write(key, null)) });
const one = (invocation: Invocation): RedisOperations => ({ invocations: [invocation] });

const pairs = (words: Words): RedisOperations => ({
  invocations: words.flatMap((key, i) => (i % 2 === 0 ? [write(key, words[i + 1])] : [])),
});

const isNothing = (reply: unknown): boolean => reply === null || reply === undefined;

function set([key, value, ...options]: Words): RedisOperations {
  const words = options.map((option) => String(option).toUpperCase());
  // With GET the reply is the previous value, and only that value shows whether the condition was met.
  const meaning = one(write(key, value));
  if (!words.includes('GET')) return { ...meaning, isRefused: isNothing };
  if (words.includes('NX')) return { ...meaning, isRefused: (reply) => !isNothing(reply) };
  return words.includes('XX') ? { ...meaning, isRefused: isNothing } : meaning;
}

const MEANINGS: Readonly<Record<string, (words: Words) => RedisOperations>> = {
  GET: ([key]) => one(read(key)),
  MGET: (keys) => ({ invocations: keys.map(read), outputs: (reply) => reply as readonly unknown[] }),
  SET: set,
  SETNX: ([key, value]) => ({ ...one(write(key, value)), isRefused: (reply) => Number(reply) === 0 }),
  SETEX: ([key, , value]) => one(write(key, value)),
  PSETEX: ([key, , value]) => one(write(key, value)),
  GETSET: ([key, value]) => one(write(key, value)),
  MSET: pairs,
  MSETNX: (words) => ({ ...pairs(words), isRefused: (reply) => Number(reply) === 0 }),
  DEL: remove,
  UNLINK: remove,
  GETDEL: ([key]) => remove([key]),
  INCR: ([key]) => one(add(key, 1)),
  DECR: ([key]) => one(add(key, -1)),
  INCRBY: ([key, amount]) => one(add(key, Number(amount))),
  DECRBY: ([key, amount]) => one(add(key, -Number(amount))),
};

const NONE: RedisOperations = { invocations: [] };

/** Returns the operations of a command. `operation` is the scenario's own mapping, if it has one. */
export function redisOperations(
  [name, ...words]: RedisCommand,
  operation?: (command: RedisCommand) => Invocation | undefined,
): RedisOperations {
  const known = MEANINGS[String(name).toUpperCase()]?.(words);
  if (operation === undefined) return known ?? NONE;
  const invocation = operation([name, ...words]);
  if (invocation === undefined) return NONE;
  return { invocations: [invocation], ...(known?.isRefused === undefined ? {} : { isRefused: known.isRefused }) };
}
