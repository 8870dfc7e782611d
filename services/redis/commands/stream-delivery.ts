/** The commands that deliver, claim and acknowledge the entries of streams. */
import type { Call } from '../core/call.ts';
import { KEY, type Args, type CommandTable } from '../core/command.ts';
import { claimCommand } from '../core/dump.ts';
import { formatId, MAX_ID, Stream, type Group, type Pending, type StreamId } from '../data/stream.ts';
import { integer, integerIn, MAX_LONG } from '../protocol/numbers.ts';
import { fail, failSyntax, map, NIL_ARRAY, type Reply } from '../protocol/reply.ts';
import { Options, timeoutOf } from './arguments.ts';
import { byName, consumerOf } from './stream-groups.ts';
import { boundOf, entryReply, idOf, idOrUndefined } from './streams.ts';

export const STREAM_DELIVERY_COMMANDS: CommandTable = {
  xread: [-4, 'readonly blocking', streamKeys, read],
  xreadgroup: [-7, 'write blocking', streamKeys, read],
  xack: [-4, 'write fast', KEY, xack],
  xpending: [-3, 'readonly', KEY, xpending],
  xclaim: [-6, 'write fast', KEY, xclaim],
  xautoclaim: [-6, 'write fast', KEY, xautoclaim],
};

function streamKeys(words: readonly string[]): string[] {
  const rest = words.slice(words.findIndex((word) => /^streams$/i.test(word)) + 1);
  return rest.slice(0, rest.length >> 1);
}

function groupIn(call: Call, key: string, name: string, context = ''): readonly [Stream, Group] {
  const stream = call.get(key, Stream);
  const group = stream?.groups.get(name) ?? fail(`NOGROUP No such key '${key}' or consumer group '${name}'${context}`);
  return [stream as Stream, group];
}

interface Reading {
  count: number;
  timeout?: number;
  member?: { readonly group: string; readonly consumer: string };
  skipsAck?: boolean;
}

function readOptions(call: Call, options: Options): Reading {
  const { name } = call.command;
  const reading: Reading = { count: Infinity };
  const onlyForGroups = (option: string): true =>
    name === 'xreadgroup' ||
    fail(`ERR The ${option} option is only supported by XREADGROUP. You called XREAD instead.`);
  while (!options.accept('streams', 1)) {
    if (options.accept('block', 1)) {
      if (call.client.kind === 'script')
        fail(`ERR ${call.words[0]} command is not allowed with BLOCK option from scripts`);
      reading.timeout = timeoutOf(call, options.next(), 'ms');
    } else if (options.accept('count', 1)) reading.count = Math.max(0, integer(options.next())) || Infinity;
    else if (options.accept('group', 2) && onlyForGroups('GROUP'))
      reading.member = { group: options.next(), consumer: options.next() };
    else reading.skipsAck = options.accept('noack') ? onlyForGroups('NOACK') : failSyntax();
  }
  if (options.remaining % 2 === 1) {
    const [shown, symbol] = call.server.isRedis72 ? [`'${name}'`, name === 'xread' ? '$' : '>'] : ['XREAD', '$'];
    fail(`ERR Unbalanced ${shown} list of streams: for each stream key an ID or '${symbol}' must be specified.`);
  }
  if (name === 'xreadgroup' && reading.member === undefined) fail('ERR Missing GROUP option for XREADGROUP');
  return reading;
}

const READ_CONTEXT = ' in XREADGROUP with GROUP option';

/** Returns the id after which reading starts, or undefined for the entries that are new to the group. */
function positionOf(call: Call, { member }: Reading, key: string, text: string): StreamId | undefined {
  const stream = member === undefined ? call.get(key, Stream) : groupIn(call, key, member.group, READ_CONTEXT)[0];
  if (text === '$' && member !== undefined)
    fail(
      'ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by specifying a proper ID, or use the > ID to get new messages. The $ ID would just return an empty result set.',
    );
  if (text === '>' && member === undefined)
    fail('ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.');
  return text === '>' ? undefined : text === '$' ? (stream?.lastId ?? 0n) : idOf(text);
}

function read(call: Call, args: Args): Reply {
  const options = new Options(args);
  const reading = readOptions(call, options);
  const keys = options.take(options.remaining / 2);
  const positions = keys.map((key) => positionOf(call, reading, key, options.next()));
  const found = (own: Call, key: string, index: number): Reply[][] => {
    const entries = readOne(own, reading, key, positions[index]);
    return entries === undefined ? [] : [[key, entries]];
  };
  const reply = (pairs: Reply[][]): Reply => (call.resp === 3 ? map(pairs.flat()) : pairs);
  const results = keys.flatMap((key, index) => found(call, key, index));
  if (results.length > 0) return reply(results);
  if (reading.timeout === undefined || !call.mayBlock) return NIL_ARRAY;
  const serve = (later: Call, key: string): Reply | undefined => {
    const { member } = reading;
    const stream = later.peek(key)?.value;
    if (member === undefined && !(stream instanceof Stream)) return undefined;
    if (member !== undefined && !call.server.isRedis72) {
      if (!(stream instanceof Stream)) fail('UNBLOCKED the stream key no longer exists');
      if (!stream.groups.has(member.group))
        fail('NOGROUP the consumer group this client was blocked on no longer exists');
    }
    const pairs = found(later, key, keys.indexOf(key));
    return pairs.length > 0 ? reply(pairs) : undefined;
  };
  return call.block({ reason: 'an entry', timeout: reading.timeout, keys, serve });
}

function readOne(call: Call, reading: Reading, key: string, after: StreamId | undefined): Reply[] | undefined {
  const { member, count, skipsAck } = reading;
  if (member === undefined) {
    const entries = call.get(key, Stream)?.entries.range((after as StreamId) + 1n, MAX_ID, count) ?? [];
    return entries.length > 0 ? entries.map(entryReply) : undefined;
  }
  const [stream, group] = groupIn(call, key, member.group, READ_CONTEXT);
  const entries = after === undefined ? stream.entries.range(group.lastId + 1n, MAX_ID, count) : [];
  const hasNothing = after === undefined && entries.length === 0;
  if (hasNothing && !call.server.isRedis72) return undefined;
  const consumer = consumerOf(call, key, member.group, group, member.consumer);
  if (hasNothing) return undefined;
  if (after !== undefined)
    return consumer.pending.range(after + 1n, MAX_ID, count).map((pending) => {
      const entry = stream.entries.get(pending.id);
      if (entry === undefined) return [formatId(pending.id), NIL_ARRAY];
      Object.assign(pending, { deliveredAt: call.now, deliveries: pending.deliveries + 1 });
      return entryReply(entry);
    });
  for (const { id } of entries) {
    stream.advance(group, id, call.server.isRedis72);
    if (skipsAck) continue;
    consumer.activeAt = call.now;
    call.propagate(claimCommand(key, member.group, group, group.assign(id, consumer, call.now, 1)));
  }
  propagatePosition(call, key, member.group, group);
  return entries.map(entryReply);
}

function propagatePosition(call: Call, key: string, name: string, { lastId, entriesRead }: Group): void {
  call.countChange();
  call.propagate(['XGROUP', 'SETID', key, name, formatId(lastId), 'ENTRIESREAD', String(entriesRead)]);
}

function xack(call: Call, [key, name, ...ids]: Args): Reply {
  const group = call.get(key, Stream)?.groups.get(name);
  if (group === undefined) return 0;
  const count = ids.map((text) => idOf(text)).filter((id) => group.acknowledge(id)).length;
  if (count > 0) call.countChange();
  return count;
}

function xpending(call: Call, args: Args): Reply {
  const [key, name] = args;
  if (args.length === 2) return pendingSummary(groupIn(call, key, name)[1]);
  if (args.length < 5 || args.length > 8) failSyntax();
  const options = new Options(args, 2);
  const minIdle = options.accept('idle') ? integer(options.next()) : 0;
  const first = options.next();
  const last = options.next();
  const count = Math.max(0, integer(options.next()));
  const min = boundOf(first, 'start');
  const max = boundOf(last, 'end');
  const [, group] = groupIn(call, key, name);
  const pending = options.remaining > 0 ? group.consumers.get(options.next())?.pending : group.pending;
  const idleOf = ({ deliveredAt }: Pending): number => Math.max(0, call.now - deliveredAt);
  return (pending?.range(min, max, minIdle > 0 ? Infinity : count) ?? [])
    .filter((item) => idleOf(item) >= minIdle)
    .slice(0, count)
    .map((item) => [formatId(item.id), item.consumer.name, idleOf(item), item.deliveries]);
}

function pendingSummary({ pending, consumers }: Group): Reply {
  const first = pending.at(0);
  const last = pending.at(pending.size - 1);
  if (first === undefined || last === undefined) return [0, null, null, NIL_ARRAY];
  const counts = byName(consumers).flatMap(([name, { pending: own }]) =>
    own.size > 0 ? [[name, String(own.size)]] : [],
  );
  return [pending.size, formatId(first.id), formatId(last.id), counts];
}

interface Claim {
  readonly minIdle: number;
  deliveredAt: number;
  deliveries: number;
  isForced: boolean;
  isIdOnly: boolean;
}

/** Returns the reply for a claimed entry. A pending entry that the stream no longer has is dropped. */
function claimOne(call: Call, [key, name, consumerName]: Args, claim: Claim, id: StreamId): Reply | undefined {
  const [stream, group] = groupIn(call, key, name);
  const entry = stream.entries.get(id);
  const before = group.pending.get(id);
  if (entry === undefined) {
    if (group.acknowledge(id)) {
      call.countChange();
      call.propagate(['XACK', key, name, formatId(id)]);
    }
    return undefined;
  }
  if (before === undefined ? !claim.isForced : claim.minIdle > 0 && call.now - before.deliveredAt < claim.minIdle)
    return undefined;
  const consumer = Object.assign(consumerOf(call, key, name, group, consumerName), { activeAt: call.now });
  const deliveries = claim.deliveries >= 0 ? claim.deliveries : (before?.deliveries ?? 1) + (claim.isIdOnly ? 0 : 1);
  call.countChange();
  call.propagate(claimCommand(key, name, group, group.assign(id, consumer, claim.deliveredAt, deliveries)));
  return claim.isIdOnly ? formatId(id) : entryReply(entry);
}

function claimOf({ now, command }: Call, text: string): Claim {
  const minIdle = integer(text, `ERR Invalid min-idle-time argument for ${command.name.toUpperCase()}`);
  return { minIdle, deliveredAt: now, deliveries: -1, isForced: false, isIdOnly: false };
}

function xclaim(call: Call, args: Args): Reply {
  const [key, name, consumerName] = args;
  const [, group] = groupIn(call, key, name);
  const claim = claimOf(call, args[3]);
  const options = new Options(args, 4);
  const ids: StreamId[] = [];
  while (idOrUndefined(options.peek() ?? '') !== undefined) ids.push(idOf(options.next()));
  const value = (option: string): number => integer(options.next(), `ERR Invalid ${option} option argument for XCLAIM`);
  let lastId = 0n;
  while (options.remaining > 0) {
    if (options.accept('force')) claim.isForced = true;
    else if (options.accept('justid')) claim.isIdOnly = true;
    else if (options.accept('idle', 1)) claim.deliveredAt = call.now - value('IDLE');
    else if (options.accept('time', 1)) claim.deliveredAt = value('TIME');
    else if (options.accept('retrycount', 1)) claim.deliveries = value('RETRYCOUNT');
    else if (options.accept('lastid', 1)) lastId = idOf(options.next());
    else fail(`ERR Unrecognized XCLAIM option '${options.next()}'`);
  }
  if (claim.deliveredAt < 0 || claim.deliveredAt > call.now) claim.deliveredAt = call.now;
  if (lastId > group.lastId) propagatePosition(call, key, name, Object.assign(group, { lastId }));
  if (call.server.isRedis72) consumerOf(call, key, name, group, consumerName);
  return ids.map((id) => claimOne(call, args, claim, id)).filter((reply) => reply !== undefined);
}

function xautoclaim(call: Call, args: Args): Reply {
  const [key, name, consumerName] = args;
  const claim = claimOf(call, args[3]);
  const start = boundOf(args[4], 'start');
  const options = new Options(args, 5);
  let count = 100;
  while (options.remaining > 0) {
    if (options.accept('count', 1)) count = integerIn(options.next(), 1, MAX_LONG / 16n, 'ERR COUNT must be > 0');
    else claim.isIdOnly = options.accept('justid') || failSyntax();
  }
  const [stream, group] = groupIn(call, key, name);
  if (call.server.isRedis72) consumerOf(call, key, name, group, consumerName);
  const claimed: Reply[] = [];
  const deleted: string[] = [];
  for (const [attempt, { id }] of group.pending.range(start, MAX_ID, 10 * count + 1).entries()) {
    if (attempt === 10 * count || claimed.length + deleted.length === count) return [formatId(id), claimed, deleted];
    const reply = claimOne(call, args, claim, id);
    if (reply !== undefined) claimed.push(reply);
    else if (stream.entries.get(id) === undefined) deleted.push(formatId(id));
  }
  return ['0-0', claimed, deleted];
}
