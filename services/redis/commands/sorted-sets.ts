/** The commands that change and combine sorted sets. */
import { failWrongType, type Call } from '../core/call.ts';
import { KEY, keyCountAt, type Args, type CommandTable } from '../core/command.ts';
import { MemberSet, SortedSet, type Scored } from '../data/collections.ts';
import { sortedSetOf } from '../data/value.ts';
import { double, integer, nonNegative } from '../protocol/numbers.ts';
import { fail, failSyntax, type Reply } from '../protocol/reply.ts';
import { keyword, multiPopOptions, Options, pairsOf, timeoutOf } from './arguments.ts';
import { removeMembers } from './hashes.ts';
import { popFirst } from './popping.ts';

export const SORTED_SET_COMMANDS: CommandTable = {
  zadd: [-4, 'write denyoom fast', KEY, (call, args) => zadd(call, args, [])],
  zincrby: [4, 'write denyoom fast', KEY, (call, args) => zadd(call, args, ['incr'])],
  zrem: [-3, 'write fast', KEY, (call, args) => removeMembers(call, args, SortedSet, 'zrem')],
  zcard: [2, 'readonly fast', KEY, (call, [key]) => call.get(key, SortedSet)?.size ?? 0],
  zscore: [3, 'readonly fast', KEY, (call, args) => scores(call, args)[0] ?? null],
  zmscore: [-3, 'readonly fast', KEY, scores],
  zpopmin: [-2, 'write fast', KEY, (call, args) => pop(call, args, 'min')],
  zpopmax: [-2, 'write fast', KEY, (call, args) => pop(call, args, 'max')],
  bzpopmin: [-3, 'write noscript blocking fast', [1, -2, 1], (call, args) => blockingPop(call, args, 'min')],
  bzpopmax: [-3, 'write noscript blocking fast', [1, -2, 1], (call, args) => blockingPop(call, args, 'max')],
  zmpop: [-4, 'write', keyCountAt(1), (call, args) => multiPop(call, args)],
  bzmpop: [-5, 'write blocking', keyCountAt(2), (call, [timeout, ...args]) => multiPop(call, args, timeout)],
  zunion: [-3, 'readonly', keyCountAt(1), combine],
  zinter: [-3, 'readonly', keyCountAt(1), combine],
  zdiff: [-3, 'readonly', keyCountAt(1), combine],
  zintercard: [-3, 'readonly', keyCountAt(1), combine],
  zunionstore: [-4, 'write denyoom', keyCountAt(2, true), combine],
  zinterstore: [-4, 'write denyoom', keyCountAt(2, true), combine],
  zdiffstore: [-4, 'write denyoom', keyCountAt(2, true), combine],
};

const withScore = (call: Call, { member, score }: Scored): Reply[] => [member, call.double(score)];

export function scoredReply(call: Call, items: readonly Scored[], hasScores: boolean): Reply {
  if (!hasScores) return items.map(({ member }) => member);
  const pairs = items.map((item) => withScore(call, item));
  return call.resp === 3 ? pairs : pairs.flat();
}

function zadd(call: Call, args: Args, implied: readonly string[]): Reply {
  const options = new Options(args, 1);
  const flags = new Set(implied);
  for (let flag; (flag = options.acceptAny(['nx', 'xx', 'gt', 'lt', 'ch', 'incr']));) flags.add(flag);
  if (options.remaining === 0 || options.remaining % 2 === 1) failSyntax();
  if (flags.has('nx') && flags.has('xx')) fail('ERR XX and NX options at the same time are not compatible');
  if (['nx', 'gt', 'lt'].filter((flag) => flags.has(flag)).length > 1)
    fail('ERR GT, LT, and/or NX options at the same time are not compatible');
  if (flags.has('incr') && options.remaining > 2) fail('ERR INCR option supports a single increment-element pair');
  const items = pairsOf(options.take()).map(([score, member]) => ({ member, score: double(score) }));
  return addScored(call, args[0], items, flags);
}

/** `flags` are the options of ZADD, in lower case. */
export function addScored(call: Call, key: string, items: readonly Scored[], flags: ReadonlySet<string>): Reply {
  const sorted = flags.has('xx') ? (call.get(key, SortedSet) ?? new SortedSet()) : call.obtain(key, SortedSet);
  let added = 0;
  let updated = 0;
  let last: Reply = null;
  for (const { member, score: given } of items) {
    const before = sorted.get(member);
    if (flags.has(before === undefined ? 'xx' : 'nx')) continue;
    const score = flags.has('incr') && before !== undefined ? before + given : given;
    if (Number.isNaN(score)) fail('ERR resulting score is not a number (NaN)');
    if (before !== undefined && ((flags.has('gt') && score <= before) || (flags.has('lt') && score >= before)))
      continue;
    if (flags.has('incr')) last = call.double(score);
    if (score === before) continue;
    if (sorted.set(member, score)) added++;
    else updated++;
  }
  if (added + updated > 0) call.changed(key, flags.has('incr') ? 'zincr' : 'zadd');
  return flags.has('incr') ? last : added + (flags.has('ch') ? updated : 0);
}

function scores(call: Call, [key, ...members]: Args): Reply[] {
  const sorted = call.get(key, SortedSet);
  return members.map((member) => (sorted?.has(member) ? call.double(sorted.get(member) as number) : null));
}

type Extreme = 'min' | 'max';

function take(call: Call, key: string, sorted: SortedSet, end: Extreme, count: number): Scored[] {
  const items = end === 'min' ? sorted.order.slice(0, count) : sorted.order.slice(sorted.size - count).reverse();
  if (items.length === 0) return items;
  for (const { member } of items) sorted.delete(member);
  call.changed(key, `zpop${end}`);
  call.propagate([`ZPOP${end.toUpperCase()}`, key, String(items.length)]);
  return items;
}

function pop(call: Call, args: Args, end: Extreme): Reply {
  if (args.length > 2) failSyntax();
  const count = args.length === 2 ? nonNegative(args[1]) : 1;
  const items = take(call, args[0], call.get(args[0], SortedSet) ?? new SortedSet(), end, count);
  return args.length === 2 ? scoredReply(call, items, true) : items.flatMap((item) => withScore(call, item));
}

function blockingPop(call: Call, args: Args, end: Extreme): Reply {
  const timeout = timeoutOf(call, args.at(-1) as string, 'seconds');
  return popFirst(call, SortedSet, args.slice(0, -1), timeout, (own, key, sorted) => [
    key,
    ...take(own, key, sorted, end, 1).flatMap((item) => withScore(own, item)),
  ]);
}

function multiPop(call: Call, args: readonly string[], seconds?: string): Reply {
  const { keys, end, count } = multiPopOptions<Extreme>(args, ['min', 'max']);
  const timeout = seconds === undefined ? undefined : timeoutOf(call, seconds, 'seconds');
  return popFirst(call, SortedSet, keys, timeout, (own, key, sorted) => [
    key,
    take(own, key, sorted, end, count).map((item) => withScore(own, item)),
  ]);
}

interface Source {
  readonly members: SortedSet | MemberSet;
  weight: number;
}

const orZero = (score: number): number => (Number.isNaN(score) ? 0 : score);

const AGGREGATES = {
  sum: (a: number, b: number) => orZero(a + b),
  min: (a: number, b: number) => (b < a ? b : a),
  max: (a: number, b: number) => (b > a ? b : a),
};

function combine(call: Call, args: Args): Reply {
  const { name } = call.command;
  const isStore = name.endsWith('store');
  const isCount = name === 'zintercard';
  const isDifference = name.startsWith('zdiff');
  const options = new Options(args, isStore ? 1 : 0);
  const count = integer(options.next());
  if (count < 1) fail(`ERR at least 1 input key is needed for '${name}' command`);
  if (count > options.remaining) failSyntax();
  const sources = options.take(count).map((key): Source => {
    const members = call.value(key) ?? new SortedSet();
    return members instanceof SortedSet || members instanceof MemberSet ? { members, weight: 1 } : failWrongType();
  });
  const isWeighted = !isDifference && !isCount;
  let aggregate = AGGREGATES.sum;
  let hasScores = false;
  let limit = 0;
  while (options.remaining > 0) {
    if (isWeighted && options.accept('weights', count))
      for (const source of sources) source.weight = double(options.next(), 'ERR weight value is not a float');
    else if (isWeighted && options.accept('aggregate', 1))
      aggregate = AGGREGATES[keyword(options.next(), ['sum', 'min', 'max'])];
    else if (isCount && options.accept('limit', 1)) limit = nonNegative(options.next(), "ERR LIMIT can't be negative");
    else hasScores = (!isStore && !isCount && options.accept('withscores')) || failSyntax();
  }
  // The order of the sources decides how sums are rounded.
  if (!isDifference) sources.sort((a, b) => a.members.size - b.members.size);
  const result = sortedSetOf(
    name.startsWith('zunion') ? union(sources, aggregate) : filtered(sources, isDifference, aggregate),
  );
  if (isCount) return Math.min(result.size, limit || Infinity);
  if (!isStore) return scoredReply(call, result.order.slice(), hasScores);
  call.store(args[0], result, name);
  return result.size;
}

/** A member of a plain set has the score 1. */
const weightedScore = ({ members, weight }: Source, member: string): number => Number(members.get(member)) * weight;

function union(sources: readonly Source[], aggregate: typeof AGGREGATES.sum): Map<string, number> {
  const result = new Map<string, number>();
  for (const source of sources)
    for (const member of source.members.keys()) {
      const before = result.get(member);
      const score = orZero(weightedScore(source, member));
      result.set(member, before === undefined ? score : aggregate(before, score));
    }
  return result;
}

/** Returns the members of the first source that are in none of the others, or in all of them. */
function filtered(sources: readonly Source[], isDifference: boolean, aggregate: typeof AGGREGATES.sum) {
  const [first, ...others] = sources as readonly [Source, ...Source[]];
  const scoreOf = (member: string): number =>
    (isDifference ? [] : others).reduce(
      (score, other) => aggregate(score, weightedScore(other, member)),
      orZero(weightedScore(first, member)),
    );
  return first.members
    .keys()
    .filter((member) => others.every(({ members }) => members.has(member) !== isDifference))
    .map((member) => [member, scoreOf(member)] as const);
}
