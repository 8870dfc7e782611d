/** The commands for hashes. */
import type { Call } from '../core/call.ts';
import { arityError, KEY, type Args, type CommandTable } from '../core/command.ts';
import { Hash, type Members } from '../data/collections.ts';
import { formatSum, longDouble } from '../protocol/long-double.ts';
import { long } from '../protocol/numbers.ts';
import { fail, map, OK, type Reply } from '../protocol/reply.ts';
import { pairsOf } from './arguments.ts';
import { addLongs, integerReply } from './strings.ts';

export const HASH_COMMANDS: CommandTable = {
  hset: [-4, 'write denyoom fast', KEY, hset],
  hmset: [-4, 'write denyoom fast', KEY, (call, args) => (hset(call, args), OK)],
  hsetnx: [
    4,
    'write denyoom fast',
    KEY,
    (call, args) => (call.get(args[0], Hash)?.has(args[1]) ? 0 : hset(call, args)),
  ],
  hget: [3, 'readonly fast', KEY, (call, [key, field]) => call.get(key, Hash)?.get(field) ?? null],
  hmget: [-3, 'readonly fast', KEY, hmget],
  hdel: [-3, 'write fast', KEY, (call, args) => removeMembers(call, args, Hash, 'hdel')],
  hlen: [2, 'readonly fast', KEY, (call, [key]) => call.get(key, Hash)?.size ?? 0],
  hstrlen: [3, 'readonly fast', KEY, (call, [key, field]) => call.get(key, Hash)?.get(field)?.length ?? 0],
  hexists: [3, 'readonly fast', KEY, (call, [key, field]) => (call.get(key, Hash)?.has(field) ? 1 : 0)],
  hkeys: [2, 'readonly', KEY, (call, [key]) => call.get(key, Hash)?.keys() ?? []],
  hvals: [2, 'readonly', KEY, (call, [key]) => (call.get(key, Hash)?.entries() ?? []).map(([, value]) => value)],
  hgetall: [2, 'readonly', KEY, (call, [key]) => map(call.get(key, Hash)?.entries().flat() ?? [])],
  hincrby: [4, 'write denyoom fast', KEY, hincrby],
  hincrbyfloat: [4, 'write denyoom fast', KEY, hincrbyfloat],
};

function hset(call: Call, [key, ...rest]: Args): number {
  if (rest.length % 2 === 1) fail(arityError(call.command.name));
  const hash = call.obtain(key, Hash);
  const added = pairsOf(rest).filter(([field, value]) => hash.set(field, value)).length;
  call.changed(key, 'hset');
  return added;
}

function hmget(call: Call, [key, ...fields]: Args): Reply {
  const hash = call.get(key, Hash);
  return fields.map((field) => hash?.get(field) ?? null);
}

/** HDEL, SREM and ZREM. */
export function removeMembers(call: Call, [key, ...names]: Args, type: new () => Members, event: string): number {
  const members = call.get(key, type);
  const count = names.filter((name) => members?.delete(name)).length;
  if (count > 0) call.changed(key, event);
  return count;
}

function hincrby(call: Call, [key, field, text]: Args): Reply {
  const amount = long(text);
  const sum = addLongs(long(call.get(key, Hash)?.get(field) ?? '0', 'ERR hash value is not an integer'), amount);
  call.obtain(key, Hash).set(field, String(sum));
  call.changed(key, 'hincrby');
  return integerReply(sum);
}

function hincrbyfloat(call: Call, [key, field, text]: Args): Reply {
  const amount = longDouble(text);
  if (amount === 'infinite') fail('ERR value is NaN or Infinity');
  const sum = formatSum(longDouble(call.get(key, Hash)?.get(field) ?? '0', 'ERR hash value is not a float'), amount);
  call.obtain(key, Hash).set(field, sum);
  call.changed(key, 'hincrbyfloat');
  call.propagate(['HSET', key, field, sum]);
  return sum;
}
