/** Writes commands and replies in RESP2 and RESP3. */
import { Aggregate, BigNumber, Double, NIL_ARRAY, NO_REPLY, RedisError, Verbatim, type Reply } from './reply.ts';

export type Resp = 2 | 3;

const PREFIXES = { map: '%', set: '~', push: '>' } as const;

const bulk = (text: string): string => `$${text.length}\r\n${text}\r\n`;
const oneLine = (text: string): string => text.replace(/[\r\n]/g, ' ');

export const encodeCommand = (words: readonly string[]): string => encodeReply(words, 2);

export function encodeReply(reply: Reply, resp: Resp): string {
  if (typeof reply === 'string') return bulk(reply);
  if (typeof reply === 'number') return `:${Number.isSafeInteger(reply) ? reply : BigInt(reply)}\r\n`;
  if (typeof reply === 'bigint') return `:${reply}\r\n`;
  if (typeof reply === 'boolean') return resp === 3 ? `#${reply ? 't' : 'f'}\r\n` : `:${Number(reply)}\r\n`;
  if (reply === null) return resp === 3 ? '_\r\n' : '$-1\r\n';
  if (reply === NIL_ARRAY) return resp === 3 ? '_\r\n' : '*-1\r\n';
  if (reply === NO_REPLY) return '';
  if (reply instanceof RedisError) return `-${oneLine(reply.message)}\r\n`;
  if (reply instanceof Double) return resp === 3 ? `,${reply.text}\r\n` : bulk(reply.text);
  if (reply instanceof BigNumber) return resp === 3 ? `(${reply.text}\r\n` : bulk(reply.text);
  if (reply instanceof Verbatim)
    return resp === 3 ? `=${reply.text.length + 4}\r\n${reply.format}:${reply.text}\r\n` : bulk(reply.text);
  if (reply instanceof Aggregate) return withItems(headerOf(reply, resp), reply.items, resp);
  return 'text' in reply ? `+${oneLine(reply.text)}\r\n` : withItems(`*${reply.length}\r\n`, reply, resp);
}

function headerOf({ kind, items: { length } }: Aggregate, resp: Resp): string {
  if (kind === 'sequence') return '';
  return resp === 2 ? `*${length}\r\n` : `${PREFIXES[kind]}${kind === 'map' ? length / 2 : length}\r\n`;
}

function withItems(header: string, items: readonly Reply[], resp: Resp): string {
  let text = header;
  for (const item of items) text += encodeReply(item, resp);
  return text;
}
