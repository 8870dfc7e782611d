/** The commands for ranks and ranges of sorted sets. Every range is first converted to ranks, in logarithmic time. */
import type { Call } from '../core/call.ts';
import { arityError, KEY, TWO_KEYS, type Args, type CommandTable } from '../core/command.ts';
import { SortedSet, type Scored } from '../data/collections.ts';
import { sortedSetOf } from '../data/value.ts';
import { integer, strtod } from '../protocol/numbers.ts';
import { fail, failSyntax, NIL_ARRAY, type Reply } from '../protocol/reply.ts';
import { keyword, Options, sliceBounds } from './arguments.ts';
import { scoredReply } from './sorted-sets.ts';

export const SORTED_RANGE_COMMANDS: CommandTable = {
  zrank: [3, 'readonly fast', KEY, (call, args) => rank(call, args, false)],
  zrevrank: [3, 'readonly fast', KEY, (call, args) => rank(call, args, true)],
  zcount: [4, 'readonly fast', KEY, (call, args) => count(call, args, 'score')],
  zlexcount: [4, 'readonly fast', KEY, (call, args) => count(call, args, 'lex')],
  zrange: [-4, 'readonly', KEY, (call, args) => range(call, args, {})],
  zrangestore: [-5, 'write denyoom', TWO_KEYS, (call, [target, ...args]) => range(call, args, { target })],
  zrevrange: [-4, 'readonly', KEY, (call, args) => range(call, args, { by: 'rank', isReversed: true })],
  zrangebyscore: [-4, 'readonly', KEY, (call, args) => range(call, args, { by: 'score', isReversed: false })],
  zrevrangebyscore: [-4, 'readonly', KEY, (call, args) => range(call, args, { by: 'score', isReversed: true })],
  zrangebylex: [-4, 'readonly', KEY, (call, args) => range(call, args, { by: 'lex', isReversed: false })],
  zrevrangebylex: [-4, 'readonly', KEY, (call, args) => range(call, args, { by: 'lex', isReversed: true })],
  zremrangebyrank: [4, 'write', KEY, (call, args) => removeRange(call, args, 'rank')],
  zremrangebyscore: [4, 'write', KEY, (call, args) => removeRange(call, args, 'score')],
  zremrangebylex: [4, 'write', KEY, (call, args) => removeRange(call, args, 'lex')],
};

/** Redis 7.2 adds WITHSCORE. */
export const SORTED_RANGE_COMMANDS_72: CommandTable = {
  zrank: [-3, 'readonly fast', KEY, (call, args) => rank(call, args, false)],
  zrevrank: [-3, 'readonly fast', KEY, (call, args) => rank(call, args, true)],
};

type By = 'rank' | 'score' | 'lex';

/** Returns the test for the items that precede a bound. */
function boundOf(by: By, text: string, isMax: boolean): (item: Scored) => boolean {
  const isOpen = text[0] === '(';
  const precedesIfEqual = isOpen !== isMax;
  if (by === 'score') {
    const bound = strtod(text.slice(isOpen ? 1 : 0).trimStart() || '0');
    if (Number.isNaN(bound)) fail('ERR min or max is not a float');
    return ({ score }) => score < bound || (precedesIfEqual && score === bound);
  }
  if (text === '-' || text === '+') return () => text === '+';
  if (!isOpen && text[0] !== '[') fail('ERR min or max not valid string range item');
  const bound = text.slice(1);
  return ({ member }) => member < bound || (precedesIfEqual && member === bound);
}

/** Returns a sorted set with the bounds of a range's slice. */
function locate(call: Call, key: string, by: By, min: string, max: string): readonly [SortedSet, number, number] {
  const read = (): SortedSet => call.get(key, SortedSet) ?? new SortedSet();
  if (by === 'rank') {
    const start = integer(min);
    const stop = integer(max);
    const sorted = read();
    return [sorted, ...sliceBounds(start, stop, sorted.size)];
  }
  const isBelow = boundOf(by, min, false);
  const isNotAbove = boundOf(by, max, true);
  const sorted = read();
  const from = sorted.order.rank(isBelow);
  return [sorted, from, Math.max(from, sorted.order.rank(isNotAbove))];
}

function rank(call: Call, args: Args, isReversed: boolean): Reply {
  if (args.length > 3) fail(arityError(call.command.name));
  const hasScore = args.length === 3 && keyword(args[2], ['withscore']) === 'withscore';
  const sorted = call.get(args[0], SortedSet);
  const score = sorted?.get(args[1]);
  if (sorted === undefined || score === undefined) return hasScore ? NIL_ARRAY : null;
  const ascending = sorted.rankOf(args[1], score);
  const found = isReversed ? sorted.size - 1 - ascending : ascending;
  return hasScore ? [found, call.double(score)] : found;
}

function count(call: Call, [key, min, max]: Args, by: By): Reply {
  const [, from, to] = locate(call, key, by, min, max);
  return to - from;
}

function removeRange(call: Call, [key, min, max]: Args, by: By): Reply {
  const [sorted, from, to] = locate(call, key, by, min, max);
  for (const { member } of sorted.order.slice(from, to)) sorted.delete(member);
  if (to > from) call.changed(key, call.command.name);
  return to - from;
}

function range(call: Call, args: readonly string[], given: { by?: By; isReversed?: boolean; target?: string }): Reply {
  const options = new Options(args);
  const key = options.next();
  const first = options.next();
  const second = options.next();
  let { by, isReversed } = given;
  let hasScores = false;
  let offset = 0;
  let limit = -1;
  while (options.remaining > 0) {
    if (given.target === undefined && options.accept('withscores')) hasScores = true;
    else if (options.accept('limit', 2)) [offset, limit] = [integer(options.next()), integer(options.next())];
    else if (isReversed === undefined && options.accept('rev')) isReversed = true;
    else if (by === undefined && options.accept('bylex')) by = 'lex';
    else by = by === undefined && options.accept('byscore') ? 'score' : failSyntax();
  }
  by ??= 'rank';
  if (limit !== -1 && by === 'rank')
    fail('ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX');
  if (hasScores && by === 'lex') fail('ERR syntax error, WITHSCORES not supported in combination with BYLEX');
  const [min, max] = isReversed && by !== 'rank' ? [second, first] : [first, second];
  const [sorted, from, to] = locate(call, key, by, min, max);
  // `start` and `end` count in the direction of the reply.
  const skipped = by === 'rank' ? 0 : offset < 0 ? to - from : offset;
  const start = (isReversed && by !== 'rank' ? sorted.size - to : from) + skipped;
  const end = start + Math.min(to - from - skipped, limit < 0 ? Infinity : limit);
  const { order, size } = sorted;
  const items = isReversed ? order.slice(size - end, size - start).reverse() : order.slice(start, end);
  if (given.target === undefined) return scoredReply(call, items, hasScores);
  call.store(given.target, sortedSetOf(items.map(({ member, score }) => [member, score])), 'zrangestore');
  return items.length;
}
