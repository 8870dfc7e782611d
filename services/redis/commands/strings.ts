/** The commands for strings. */
import type { Call } from '../core/call.ts';
import { ALL_KEYS, arityError, KEY, type Args, type CommandTable } from '../core/command.ts';
import { isString } from '../data/value.ts';
import { formatSum, longDouble } from '../protocol/long-double.ts';
import { fitsLong, integer, long, MIN_LONG } from '../protocol/numbers.ts';
import { fail, failSyntax, OK, type Reply } from '../protocol/reply.ts';
import { checkStringLength, expiryTime, Options, pairsOf, sliceBounds } from './arguments.ts';

export const STRING_COMMANDS: CommandTable = {
  get: [2, 'readonly fast', KEY, (call, [key]) => call.string(key) ?? null],
  set: [-3, 'write denyoom', KEY, set],
  setnx: [3, 'write denyoom fast', KEY, (call, args) => setIfAllNew(call, args)],
  setex: [4, 'write denyoom', KEY, (call, args) => setExpiring(call, args, 'ex')],
  psetex: [4, 'write denyoom', KEY, (call, args) => setExpiring(call, args, 'px')],
  getset: [3, 'write denyoom fast', KEY, getset],
  getdel: [2, 'write fast', KEY, getdel],
  getex: [-2, 'write fast', KEY, getex],
  mget: [-2, 'readonly fast', ALL_KEYS, (call, keys) => keys.map((key) => stringOrNull(call, key))],
  mset: [-3, 'write denyoom', [1, -1, 2], mset],
  msetnx: [-3, 'write denyoom', [1, -1, 2], setIfAllNew],
  strlen: [2, 'readonly fast', KEY, (call, [key]) => call.stored(key)?.length ?? 0],
  append: [3, 'write denyoom fast', KEY, append],
  setrange: [4, 'write denyoom', KEY, setrange],
  getrange: [4, 'readonly', KEY, getrange],
  substr: [4, 'readonly', KEY, getrange],
  incr: [2, 'write denyoom fast', KEY, (call, [key]) => increment(call, key, 1n)],
  decr: [2, 'write denyoom fast', KEY, (call, [key]) => increment(call, key, -1n)],
  incrby: [3, 'write denyoom fast', KEY, (call, [key, amount]) => increment(call, key, long(amount))],
  decrby: [3, 'write denyoom fast', KEY, decrby],
  incrbyfloat: [3, 'write denyoom fast', KEY, incrbyfloat],
};

const UNITS = ['ex', 'px', 'exat', 'pxat'];

/** Parses the options of SET and GETEX. `keep` is the option that excludes an expiry. */
function expiryOptions(call: Call, options: Options, keep: string, others: readonly string[]) {
  const flags = new Set<string>();
  let unit: string | undefined;
  let amount = '';
  while (options.remaining > 0) {
    const given = options.acceptAny(UNITS, 1);
    if (given !== undefined) [unit, amount] = [given, options.next()];
    flags.add(given ?? options.acceptAny([keep, ...others]) ?? failSyntax());
  }
  const isAmbiguous = [keep, ...UNITS].filter((name) => flags.has(name)).length > 1;
  if (isAmbiguous || (flags.has('nx') && flags.has('xx'))) failSyntax();
  return { flags, time: () => (unit === undefined ? undefined : expiryTime(call, amount, unit, true)) };
}

function set(call: Call, args: Args): Reply {
  const [key, value] = args;
  const { flags, time } = expiryOptions(call, new Options(args, 2), 'keepttl', ['nx', 'xx', 'get']);
  const expiry = time();
  const before = flags.has('get') ? (call.string(key) ?? null) : undefined;
  if (flags.has(call.value(key) === undefined ? 'xx' : 'nx')) return before ?? null;
  if (flags.has('keepttl')) replace(call, key, value, 'set');
  else write(call, key, value, expiry);
  return before === undefined ? OK : before;
}

function write(call: Call, key: string, value: string, expiry: number | undefined): void {
  call.store(key, value, 'set');
  if (expiry === undefined) return;
  call.db.expireAt(key, expiry);
  call.db.notify('g', 'expire', key);
  call.propagate(['SET', key, value, 'PXAT', String(expiry)]);
}

/** The key keeps its expiry. */
function replace(call: Call, key: string, value: string, event: string): void {
  call.db.put(key, value);
  call.changed(key, event);
}

function setExpiring(call: Call, [key, amount, value]: Args, unit: string): Reply {
  write(call, key, value, expiryTime(call, amount, unit, true));
  return OK;
}

function getset(call: Call, [key, value]: Args): Reply {
  const before = call.string(key) ?? null;
  call.store(key, value, 'set');
  call.propagate(['SET', key, value]);
  return before;
}

function getdel(call: Call, [key]: Args): Reply {
  const before = call.string(key) ?? null;
  if (call.delete(key)) call.propagate(['DEL', key]);
  return before;
}

function getex(call: Call, args: Args): Reply {
  const [key] = args;
  const { flags, time } = expiryOptions(call, new Options(args, 1), 'persist', []);
  const value = call.string(key);
  if (value === undefined) return null;
  const expiry = time();
  if (expiry !== undefined) expireKey(call, key, expiry);
  else if (flags.has('persist')) persistKey(call, key);
  return value;
}

/** Sets the expiry of an existing key, or deletes the key if the time has passed. */
export function expireKey(call: Call, key: string, time: number): void {
  if (time <= call.now && !call.isReplay && !call.server.isReplica) {
    call.delete(key);
    return call.propagate(['DEL', key]);
  }
  call.db.expireAt(key, time);
  call.changed(key, 'expire', 'g');
  call.propagate(['PEXPIREAT', key, String(time)]);
}

export function persistKey(call: Call, key: string): boolean {
  if (!call.db.expiries.delete(key)) return false;
  call.changed(key, 'persist', 'g');
  call.propagate(['PERSIST', key]);
  return true;
}

function stringOrNull(call: Call, key: string): string | null {
  const value = call.value(key);
  return value !== undefined && isString(value) ? value.slice() : null;
}

function mset(call: Call, args: Args): Reply {
  if (args.length % 2 === 1) fail(arityError(call.command.name));
  for (const [key, value] of pairsOf(args)) call.store(key, value, 'set');
  return OK;
}

function setIfAllNew(call: Call, args: Args): Reply {
  if (args.length % 2 === 0 && pairsOf(args).some(([key]) => call.value(key) !== undefined)) return 0;
  mset(call, args);
  return 1;
}

function writeAt(call: Call, key: string, offset: number, text: string): number {
  checkStringLength(call, offset + text.length);
  const bytes = call.bytes(key);
  bytes.write(offset, text);
  call.changed(key, call.command.name);
  return bytes.length;
}

function append(call: Call, [key, text]: Args): Reply {
  return writeAt(call, key, call.stored(key)?.length ?? 0, text);
}

function setrange(call: Call, [key, position, text]: Args): Reply {
  const offset = integer(position);
  if (offset < 0) fail('ERR offset is out of range');
  const length = call.stored(key)?.length ?? 0;
  return text === '' ? length : writeAt(call, key, offset, text);
}

/** Unlike in lists, an end before the first byte of a string stands for the first byte. */
export const stringBounds = (start: number, stop: number, length: number): readonly [number, number] =>
  sliceBounds(start, Math.max(stop, -length), length);

function getrange(call: Call, [key, first, last]: Args): Reply {
  const start = integer(first);
  const stop = integer(last);
  const value = call.stored(key) ?? '';
  return start < 0 && stop < start ? '' : value.slice(...stringBounds(start, stop, value.length));
}

export function addLongs(a: bigint, b: bigint): bigint {
  return fitsLong(a + b) ? a + b : fail('ERR increment or decrement would overflow');
}

function increment(call: Call, key: string, amount: bigint): Reply {
  const sum = addLongs(long(call.string(key) ?? '0'), amount);
  replace(call, key, String(sum), 'incrby');
  return integerReply(sum);
}

export const integerReply = (value: bigint): number | bigint =>
  Number.isSafeInteger(Number(value)) ? Number(value) : value;

function decrby(call: Call, [key, text]: Args): Reply {
  const amount = long(text);
  return amount === MIN_LONG ? fail('ERR decrement would overflow') : increment(call, key, -amount);
}

function incrbyfloat(call: Call, [key, amount]: Args): Reply {
  const sum = formatSum(longDouble(call.string(key) ?? '0'), longDouble(amount));
  replace(call, key, sum, 'incrbyfloat');
  call.propagate(['SET', key, sum, 'KEEPTTL']);
  return sum;
}
