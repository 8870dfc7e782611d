/** The commands for lists. */
import type { Call } from '../core/call.ts';
import { arityError, KEY, keyCountAt, TWO_KEYS, type Args, type CommandTable } from '../core/command.ts';
import { List, type End } from '../data/collections.ts';
import { integer, integerIn, MAX_LONG, nonNegative } from '../protocol/numbers.ts';
import { fail, failSyntax, NIL_ARRAY, OK, type Reply } from '../protocol/reply.ts';
import { keyword, multiPopOptions, Options, sliceBounds, timeoutOf } from './arguments.ts';
import { popFirst } from './popping.ts';

export const LIST_COMMANDS: CommandTable = {
  lpush: [-3, 'write denyoom fast', KEY, (call, args) => push(call, args, 'left')],
  rpush: [-3, 'write denyoom fast', KEY, (call, args) => push(call, args, 'right')],
  lpushx: [-3, 'write denyoom fast', KEY, (call, args) => (call.get(args[0], List) ? push(call, args, 'left') : 0)],
  rpushx: [-3, 'write denyoom fast', KEY, (call, args) => (call.get(args[0], List) ? push(call, args, 'right') : 0)],
  lpop: [-2, 'write fast', KEY, (call, args) => pop(call, args, 'left')],
  rpop: [-2, 'write fast', KEY, (call, args) => pop(call, args, 'right')],
  blpop: [-3, 'write noscript blocking', [1, -2, 1], (call, args) => blockingPop(call, args, 'left')],
  brpop: [-3, 'write noscript blocking', [1, -2, 1], (call, args) => blockingPop(call, args, 'right')],
  lmpop: [-4, 'write', keyCountAt(1), (call, args) => multiPop(call, args)],
  blmpop: [-5, 'write blocking', keyCountAt(2), (call, [timeout, ...args]) => multiPop(call, args, timeout)],
  lmove: [5, 'write denyoom', TWO_KEYS, (call, args) => move(call, args, args[2], args[3])],
  blmove: [6, 'write denyoom noscript blocking', TWO_KEYS, (call, args) => move(call, args, args[2], args[3], args[4])],
  rpoplpush: [3, 'write denyoom', TWO_KEYS, (call, args) => move(call, args, 'right', 'left')],
  brpoplpush: [4, 'write denyoom noscript blocking', TWO_KEYS, (c, args) => move(c, args, 'right', 'left', args[2])],
  llen: [2, 'readonly fast', KEY, (call, [key]) => call.get(key, List)?.size ?? 0],
  lindex: [3, 'readonly', KEY, lindex],
  lrange: [4, 'readonly', KEY, lrange],
  lpos: [-3, 'readonly', KEY, lpos],
  lset: [4, 'write denyoom', KEY, lset],
  linsert: [5, 'write denyoom', KEY, linsert],
  lrem: [4, 'write', KEY, lrem],
  ltrim: [4, 'write', KEY, ltrim],
};

const ENDS = ['left', 'right'] as const;

function push(call: Call, [key, ...items]: Args, end: End): Reply {
  const list = call.obtain(key, List);
  for (const item of items) list.push(end, item);
  call.changed(key, `${end[0]}push`);
  return list.size;
}

function take(call: Call, key: string, list: List, end: End, count?: number): string[] {
  const items = Array.from({ length: Math.min(count ?? 1, list.size) }, () => list.pop(end));
  if (items.length === 0) return items;
  call.changed(key, `${end[0]}pop`);
  call.propagate([end === 'left' ? 'LPOP' : 'RPOP', key, ...(count === undefined ? [] : [String(items.length)])]);
  return items;
}

function pop(call: Call, args: Args, end: End): Reply {
  if (args.length > 2) fail(arityError(call.command.name));
  const count = args.length === 2 ? nonNegative(args[1]) : undefined;
  const list = call.get(args[0], List);
  if (list === undefined) return count === undefined ? null : NIL_ARRAY;
  const items = take(call, args[0], list, end, count);
  return count === undefined ? (items[0] as string) : items;
}

function blockingPop(call: Call, args: Args, end: End): Reply {
  const timeout = timeoutOf(call, args.at(-1) as string, 'seconds');
  return popFirst(call, List, args.slice(0, -1), timeout, (own, key, list) => [key, ...take(own, key, list, end)]);
}

function multiPop(call: Call, args: readonly string[], seconds?: string): Reply {
  const { keys, end, count } = multiPopOptions(args, ENDS);
  const timeout = seconds === undefined ? undefined : timeoutOf(call, seconds, 'seconds');
  return popFirst(call, List, keys, timeout, (own, key, list) => [key, take(own, key, list, end, count)]);
}

function move(call: Call, [source, target]: Args, fromText: string, toText: string, seconds?: string): Reply {
  const from = keyword(fromText, ENDS);
  const to = keyword(toText, ENDS);
  const timeout = seconds === undefined ? undefined : timeoutOf(call, seconds, 'seconds');
  const reply = popFirst(call, List, [source], timeout, (own, _, list) => {
    const destination = own.obtain(target, List);
    const item = list.pop(from);
    destination.push(to, item);
    own.changed(target, `${to[0]}push`);
    own.changed(source, `${from[0]}pop`);
    own.propagate(['LMOVE', source, target, from, to]);
    return item;
  });
  return reply === NIL_ARRAY ? null : reply;
}

function indexIn(list: List, text: string): number {
  const index = integer(text);
  return index < 0 ? list.size + index : index;
}

function lindex(call: Call, [key, index]: Args): Reply {
  const list = call.get(key, List);
  return list?.at(indexIn(list, index)) ?? null;
}

function lrange(call: Call, [key, first, last]: Args): Reply {
  const start = integer(first);
  const stop = integer(last);
  const list = call.get(key, List);
  return list?.slice(...sliceBounds(start, stop, list.size)) ?? [];
}

/** Returns the first `count` indexes of an item among the first `span` elements, seen from one end. */
function indexesOf(list: List, item: string, fromRight: boolean, count: number, span = Infinity): number[] {
  const found: number[] = [];
  for (let step = 0; step < Math.min(span, list.size) && found.length < count; step++) {
    const index = fromRight ? list.size - 1 - step : step;
    if (list.at(index) === item) found.push(index);
  }
  return found;
}

function lpos(call: Call, args: Args): Reply {
  const options = new Options(args, 2);
  let rank = 1;
  let span = 0;
  let count: number | undefined;
  while (options.remaining > 0) {
    if (options.accept('rank', 1)) rank = integerIn(options.next(), -MAX_LONG, MAX_LONG);
    else if (options.accept('count', 1)) count = nonNegative(options.next(), "ERR COUNT can't be negative");
    else
      span = options.accept('maxlen', 1) ? nonNegative(options.next(), "ERR MAXLEN can't be negative") : failSyntax();
    if (rank === 0)
      fail(
        "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use negative to start from the end of the list",
      );
  }
  const list = call.get(args[0], List) ?? new List();
  const skipped = Math.abs(rank) - 1;
  const found = indexesOf(list, args[1], rank < 0, skipped + ((count ?? 1) || Infinity), span || Infinity).slice(
    skipped,
  );
  return count === undefined ? (found[0] ?? null) : found;
}

function lset(call: Call, [key, position, item]: Args): Reply {
  const list = call.get(key, List) ?? fail('ERR no such key');
  const index = indexIn(list, position);
  if (index < 0 || index >= list.size) fail('ERR index out of range');
  list.removeAt(index);
  list.insertAt(index, item);
  call.changed(key, 'lset');
  return OK;
}

function linsert(call: Call, [key, side, pivot, item]: Args): Reply {
  const offset = keyword(side, ['before', 'after']) === 'after' ? 1 : 0;
  const list = call.get(key, List);
  if (list === undefined) return 0;
  const [index] = indexesOf(list, pivot, false, 1);
  if (index === undefined) return -1;
  list.insertAt(index + offset, item);
  call.changed(key, 'linsert');
  return list.size;
}

function lrem(call: Call, [key, text, item]: Args): Reply {
  const count = integer(text);
  const list = call.get(key, List) ?? new List();
  const found = indexesOf(list, item, count < 0, Math.abs(count) || Infinity);
  for (const index of count < 0 ? found : found.reverse()) list.removeAt(index);
  if (found.length > 0) call.changed(key, 'lrem');
  return found.length;
}

function ltrim(call: Call, [key, first, last]: Args): Reply {
  const start = integer(first);
  const stop = integer(last);
  const list = call.get(key, List);
  if (list === undefined) return OK;
  const [from, to] = sliceBounds(start, stop, list.size);
  while (list.size > to) list.pop('right');
  while (list.size > to - from) list.pop('left');
  call.changed(key, 'ltrim');
  return OK;
}
