/** The commands for sets. */
import type { Call } from '../core/call.ts';
import { ALL_KEYS, KEY, keyCountAt, TWO_KEYS, type Args, type CommandTable } from '../core/command.ts';
import { MemberSet } from '../data/collections.ts';
import { setOf } from '../data/value.ts';
import { integerIn, MAX_LONG, nonNegative } from '../protocol/numbers.ts';
import { fail, failSyntax, set, type Reply } from '../protocol/reply.ts';
import { Options } from './arguments.ts';
import { removeMembers } from './hashes.ts';

export const SET_COMMANDS: CommandTable = {
  sadd: [-3, 'write denyoom fast', KEY, (call, [key, ...members]) => add(call, key, members)],
  srem: [-3, 'write fast', KEY, (call, args) => removeMembers(call, args, MemberSet, 'srem')],
  smove: [4, 'write fast', TWO_KEYS, smove],
  scard: [2, 'readonly fast', KEY, (call, [key]) => read(call, key).size],
  smembers: [2, 'readonly', KEY, (call, [key]) => set(read(call, key).keys())],
  sismember: [3, 'readonly fast', KEY, (call, [key, member]) => Number(read(call, key).has(member))],
  smismember: [-3, 'readonly fast', KEY, smismember],
  sinter: [-2, 'readonly', ALL_KEYS, (call, keys) => set(intersection(call, keys).keys())],
  sunion: [-2, 'readonly', ALL_KEYS, (call, keys) => set(union(call, keys).keys())],
  sdiff: [-2, 'readonly', ALL_KEYS, (call, keys) => set(difference(call, keys).keys())],
  sinterstore: [-3, 'write denyoom', ALL_KEYS, (call, [key, ...keys]) => store(call, key, intersection(call, keys))],
  sunionstore: [-3, 'write denyoom', ALL_KEYS, (call, [key, ...keys]) => store(call, key, union(call, keys))],
  sdiffstore: [-3, 'write denyoom', ALL_KEYS, (call, [key, ...keys]) => store(call, key, difference(call, keys))],
  sintercard: [-3, 'readonly', keyCountAt(1), sintercard],
};

const read = (call: Call, key: string): MemberSet => call.get(key, MemberSet) ?? new MemberSet();

function add(call: Call, key: string, members: readonly string[]): number {
  const target = call.obtain(key, MemberSet);
  const added = members.filter((member) => target.add(member)).length;
  if (added > 0) call.changed(key, 'sadd');
  return added;
}

function smove(call: Call, [source, target, member]: Args): Reply {
  const from = call.get(source, MemberSet);
  if (from === undefined) return 0;
  call.get(target, MemberSet);
  if (source === target) return Number(from.has(member));
  if (!from.delete(member)) return 0;
  call.changed(source, 'srem');
  add(call, target, [member]);
  return 1;
}

function smismember(call: Call, [key, ...members]: Args): Reply {
  const found = read(call, key);
  return members.map((member) => Number(found.has(member)));
}

function intersection(call: Call, keys: readonly string[]): MemberSet {
  const [smallest, ...others] = keys.map((key) => read(call, key)).sort((a, b) => a.size - b.size);
  return setOf(smallest?.keys().filter((member) => others.every((other) => other.has(member))) ?? []);
}

const union = (call: Call, keys: readonly string[]): MemberSet => setOf(keys.flatMap((key) => read(call, key).keys()));

function difference(call: Call, keys: readonly string[]): MemberSet {
  const [first, ...others] = keys.map((key) => read(call, key));
  return setOf(first?.keys().filter((member) => !others.some((other) => other.has(member))) ?? []);
}

function store(call: Call, key: string, members: MemberSet): Reply {
  call.store(key, members, call.command.name);
  return members.size;
}

function sintercard(call: Call, args: Args): Reply {
  const options = new Options(args);
  const count = integerIn(options.next(), 1, MAX_LONG, 'ERR numkeys should be greater than 0');
  if (count > options.remaining) fail("ERR Number of keys can't be greater than number of args");
  const keys = options.take(count);
  let limit = 0;
  while (options.remaining > 0)
    limit = options.accept('limit', 1) ? nonNegative(options.next(), "ERR LIMIT can't be negative") : failSyntax();
  return Math.min(intersection(call, keys).size, limit || Infinity);
}
