/** Converts between Redis' replies and Lua's values. */
import type { Resp } from '../protocol/encode.ts';
import { strtod } from '../protocol/numbers.ts';
import { Aggregate, BigNumber, Double, RedisError, Status, Verbatim, type Reply } from '../protocol/reply.ts';
import type { Token } from './interpreter.ts';
import { Tag } from './prelude.ts';

/** The types of the package's encoding. */
const TYPE = { null: 0, integer: 1, bulk: 2, array: 3, status: 4, error: 5, boolean: 7, double: 8, map: 9, set: 10 };
const BIG_NUMBER = 11;
const VERBATIM = 12;

const int32 = (n: number): string => String.fromCharCode(n & 255, (n >> 8) & 255, (n >> 16) & 255, n >>> 24);
const header = (type: number, length: number): string => String.fromCharCode(type) + int32(length);
const sized = (type: number, text: string): string => header(type, text.length) + text;
const bytesOf = ({ buffer }: { readonly buffer: ArrayBufferLike }): string => Buffer.from(buffer).toString('latin1');

/** Encodes the reply to a `redis.call` for the package. */
export function toLua(reply: Reply, resp: Resp): string {
  if (typeof reply === 'string') return sized(TYPE.bulk, reply);
  if (typeof reply === 'number') return sized(TYPE.integer, int32(reply) + int32(Math.floor(reply / 2 ** 32)));
  if (typeof reply === 'bigint') return sized(TYPE.integer, bytesOf(BigInt64Array.of(reply)));
  if (typeof reply === 'boolean')
    return resp === 2 ? toLua(Number(reply), 2) : sized(TYPE.boolean, reply ? '\x01' : '\0');
  if (reply === null || typeof reply === 'symbol') return header(TYPE.null, 0);
  if (reply instanceof RedisError) return sized(TYPE.error, reply.message);
  if (reply instanceof Status) return sized(TYPE.status, reply.text);
  if ('text' in reply) {
    if (resp === 2) return sized(TYPE.bulk, reply.text);
    if (reply instanceof Verbatim) return sized(VERBATIM, int32(reply.format.length) + reply.format + reply.text);
    if (reply instanceof Double) return sized(TYPE.double, bytesOf(Float64Array.of(strtod(reply.text))));
    return sized(BIG_NUMBER, reply.text);
  }
  const [items, kind] = reply instanceof Aggregate ? [reply.items, resp === 3 && reply.kind] : [reply];
  let text =
    kind === 'map' ? header(TYPE.map, items.length / 2) : header(kind === 'set' ? TYPE.set : TYPE.array, items.length);
  for (const item of items) text += toLua(item, resp);
  return text;
}

const oneLine = (text: string): string => text.replace(/[\r\n]/g, ' ');

/** Decodes a script's result. `resp` is the script's own version, and `double` formats as the server does. */
export function fromLua(tokens: readonly Token[], resp: Resp, double: (value: number) => Double): Reply {
  let at = 0;
  const next = (): Reply => {
    const tag = tokens[at++] as Token;
    if (typeof tag !== 'number') return tag;
    const value = tokens[at++] as Token;
    if (tag === Tag.integer) return value;
    if (tag === Tag.boolean) return resp === 3 ? value === 1 : value || null;
    if (typeof value === 'number') {
      const items = Array.from({ length: value }, next);
      return tag === Tag.array ? items : new Aggregate(tag === Tag.map ? 'map' : 'set', items);
    }
    const text = value as string;
    if (tag === Tag.status) return new Status(text);
    if (tag === Tag.error) return new RedisError(text);
    if (tag === Tag.double) return double(strtod(text));
    return tag === Tag.bigNumber
      ? new BigNumber(oneLine(text))
      : new Verbatim(next() as string, text.padEnd(3).slice(0, 3));
  };
  return next();
}
