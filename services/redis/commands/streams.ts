/** The commands that add, read and remove the entries of streams. */
import type { Call } from '../core/call.ts';
import { arityError, KEY, type Args, type CommandTable } from '../core/command.ts';
import { formatId, MAX_ID, MAX_SEQUENCE, Stream, type StreamEntry, type StreamId } from '../data/stream.ts';
import { integer } from '../protocol/numbers.ts';
import { fail, failSyntax, NIL_ARRAY, OK, type Reply } from '../protocol/reply.ts';
import { Options } from './arguments.ts';

export const STREAM_COMMANDS: CommandTable = {
  xadd: [-5, 'write denyoom fast', KEY, xadd],
  xtrim: [-4, 'write', KEY, xtrim],
  xdel: [-3, 'write fast', KEY, xdel],
  xlen: [2, 'readonly fast', KEY, (call, [key]) => call.get(key, Stream)?.size ?? 0],
  xrange: [-4, 'readonly', KEY, (call, args) => range(call, args, false)],
  xrevrange: [-4, 'readonly', KEY, (call, args) => range(call, args, true)],
  xsetid: [-3, 'write denyoom fast', KEY, xsetid],
};

export function idOrUndefined(text: string, missingSequence = 0n): StreamId | undefined {
  const [, time, sequence] = /^\+?(\d{1,100})(?:-\+?(\d{1,100}))?$/.exec(text) ?? [];
  if (time === undefined) return undefined;
  const high = BigInt(time);
  const low = sequence === undefined ? missingSequence : BigInt(sequence);
  return high > MAX_SEQUENCE || low > MAX_SEQUENCE ? undefined : (high << 64n) | low;
}

export const idOf = (text: string, missingSequence?: bigint): StreamId =>
  idOrUndefined(text, missingSequence) ?? fail('ERR Invalid stream ID specified as stream command argument');

/** Returns the inclusive bound of a range. */
export function boundOf(text: string, side: 'start' | 'end'): StreamId {
  if (text === '-' || text === '+') return text === '-' ? 0n : MAX_ID;
  const isOpen = text[0] === '(';
  const id = idOf(text.slice(isOpen ? 1 : 0), side === 'end' ? MAX_SEQUENCE : 0n);
  const bound = isOpen ? id + (side === 'end' ? -1n : 1n) : id;
  return bound < 0n || bound > MAX_ID ? fail(`ERR invalid ${side} ID for the interval`) : bound;
}

export const entryReply = ({ id, fields }: StreamEntry): Reply => [formatId(id), fields];

interface Trimming {
  maxLength?: number;
  minId?: StreamId;
  isApproximate?: boolean;
  limit?: number;
  mustExist?: boolean;
}

/** For XADD, it stops at the id. */
function trimOptions(options: Options, isAdd: boolean): Trimming {
  const trimming: Trimming = {};
  const hasStrategy = (): boolean => trimming.maxLength !== undefined || trimming.minId !== undefined;
  const size = (name: string): number => {
    const value = integer(options.next());
    return value < 0 ? fail(`ERR The ${name} argument must be >= 0.`) : value;
  };
  while (options.remaining > 0) {
    const strategy = options.acceptAny(['maxlen', 'minid'], 1);
    if (strategy !== undefined) {
      if (hasStrategy()) fail('ERR syntax error, MAXLEN and MINID options at the same time are not compatible');
      trimming.isApproximate = options.acceptAny(['~', '='], 1) === '~';
      if (strategy === 'maxlen') trimming.maxLength = size('MAXLEN');
      else trimming.minId = idOf(options.next());
    } else if (options.accept('limit', 1)) trimming.limit = size('LIMIT');
    else if (!isAdd) failSyntax();
    else if (options.accept('nomkstream')) trimming.mustExist = true;
    else {
      requestedId(options.peek() as string);
      break;
    }
  }
  if (trimming.limit && !hasStrategy())
    fail('ERR syntax error, LIMIT cannot be used without specifying a trimming strategy');
  if (!isAdd && !hasStrategy()) fail('ERR syntax error, XTRIM must be called with a trimming strategy');
  if (trimming.limit !== undefined && !trimming.isApproximate)
    fail('ERR syntax error, LIMIT cannot be used without the special ~ option');
  return trimming;
}

function trim(
  call: Call,
  stream: Stream,
  { maxLength = Infinity, minId = 0n, isApproximate, limit }: Trimming,
): number {
  const { entries } = stream;
  let count = Math.max(stream.size - maxLength, entries.rankOf(minId));
  if (isApproximate) {
    const most = (limit ?? (100 * call.server.config.number('stream-node-max-entries') || 10_000)) || Infinity;
    const excess = count;
    count = 0;
    for (let node; (node = entries.at(count)?.node); count += node.live)
      if (count + node.live > Math.min(excess, most) || (maxLength === Infinity && node.last >= minId)) break;
  }
  for (const entry of entries.slice(0, count)) stream.remove(entry);
  return count;
}

/** Returns undefined for `*`. */
function requestedId(text: string): { readonly id: StreamId; readonly hasSequence: boolean } | undefined {
  return text === '*' ? undefined : { id: idOf(text.replace(/-\*$/, '-0')), hasSequence: !text.endsWith('-*') };
}

function xadd(call: Call, args: Args): Reply {
  const [key] = args;
  const options = new Options(args, 1);
  const trimming = trimOptions(options, true);
  if (options.remaining < 3 || options.remaining % 2 === 0) fail(arityError('xadd'));
  const requested = requestedId(options.next());
  if (requested?.hasSequence && requested.id === 0n) fail('ERR The ID specified in XADD must be greater than 0-0');
  if (trimming.mustExist && call.get(key, Stream) === undefined) return null;
  const stream = call.obtain(key, Stream);
  const { lastId } = stream;
  if (lastId === MAX_ID) fail('ERR The stream has exhausted the last possible ID, unable to add more items');
  let id = requested?.id ?? BigInt(call.now) << 64n;
  if (id <= lastId) {
    if (requested !== undefined && (requested.hasSequence || id >> 64n !== (lastId + 1n) >> 64n))
      fail('ERR The ID specified in XADD is equal or smaller than the target stream top item');
    id = lastId + 1n;
  }
  const { config } = call.server;
  const fields = options.take();
  const limits = { entries: config.number('stream-node-max-entries'), bytes: config.number('stream-node-max-bytes') };
  stream.append(id, fields, limits);
  call.changed(key, 'xadd');
  const isTrimmed = trim(call, stream, trimming) > 0;
  if (isTrimmed) call.changed(key, 'xtrim');
  call.propagate(['XADD', key, ...(isTrimmed ? ['MAXLEN', String(stream.size)] : []), formatId(id), ...fields]);
  return formatId(id);
}

function xtrim(call: Call, args: Args): Reply {
  const [key] = args;
  const trimming = trimOptions(new Options(args, 1), false);
  const stream = call.get(key, Stream) ?? new Stream();
  const count = trim(call, stream, trimming);
  if (count === 0) return 0;
  call.changed(key, 'xtrim');
  call.propagate(['XTRIM', key, 'MAXLEN', String(stream.size)]);
  return count;
}

function xdel(call: Call, [key, ...ids]: Args): Reply {
  const stream = call.get(key, Stream);
  if (stream === undefined) return 0;
  const before = stream.size;
  for (const id of ids.map((text) => idOf(text))) {
    const entry = stream.entries.get(id);
    if (entry === undefined) continue;
    stream.remove(entry);
    if (id > stream.maxDeletedId) stream.maxDeletedId = id;
  }
  if (stream.size < before) call.changed(key, 'xdel');
  return before - stream.size;
}

function range(call: Call, args: Args, isReversed: boolean): Reply {
  const min = boundOf(args[isReversed ? 2 : 1], 'start');
  const max = boundOf(args[isReversed ? 1 : 2], 'end');
  const options = new Options(args, 3);
  let count = Infinity;
  while (options.remaining > 0) count = options.accept('count', 1) ? integer(options.next()) : failSyntax();
  const stream = call.get(args[0], Stream);
  if (stream === undefined) return [];
  return count <= 0 ? NIL_ARRAY : stream.entries.range(min, max, count, isReversed).map(entryReply);
}

function xsetid(call: Call, args: Args): Reply {
  const id = idOf(args[1]);
  const options = new Options(args, 2);
  const reject = (problem: string): never => fail(`ERR The ID specified in XSETID is smaller than ${problem}`);
  let added: number | undefined;
  let maxDeleted = 0n;
  while (options.remaining > 0) {
    if (options.accept('entriesadded', 1)) added = integer(options.next());
    else maxDeleted = options.accept('maxdeletedid', 1) ? idOf(options.next()) : failSyntax();
    if (added !== undefined && added < 0) fail('ERR entries_added must be positive');
    if (id < maxDeleted) reject('the provided max_deleted_entry_id');
  }
  const stream = call.get(args[0], Stream) ?? fail('ERR no such key');
  if (call.server.isRedis72 && id < stream.maxDeletedId) reject('current max_deleted_entry_id');
  if (id < (stream.entries.at(stream.size - 1)?.id ?? 0n)) reject('the target stream top item');
  if (added !== undefined && added < stream.size)
    fail('ERR The entries_added specified in XSETID is smaller than the target stream length');
  stream.lastId = id;
  stream.entriesAdded = added ?? stream.entriesAdded;
  if (maxDeleted > 0n) stream.maxDeletedId = maxDeleted;
  call.countChange();
  call.db.notify('t', 'xsetid', args[0]);
  return OK;
}
