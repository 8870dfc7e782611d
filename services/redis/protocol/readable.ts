/** Formats commands and replies for reports, in one short line. */
import { Aggregate, NIL_ARRAY, NO_REPLY, RedisError, Status, type Reply } from './reply.ts';

const MAX_WORD = 80;
const MAX_LINE = 300;

/** Quotes bytes as redis-cli does. */
export function quote(bytes: string): string {
  const escape = (char: string): string =>
    /["\\\n\r\t]/.test(char)
      ? JSON.stringify(char).slice(1, -1)
      : `\\x${char.charCodeAt(0).toString(16).padStart(2, '0')}`;
  return `"${bytes.replace(/[^ -~]|["\\]/g, escape)}"`;
}

function formatWord(bytes: string, isQuoted: boolean, isWhole = false): string {
  const start = isWhole ? bytes : bytes.slice(0, MAX_WORD);
  const rest = bytes.length > start.length ? `… (${bytes.length} bytes)` : '';
  if (!isQuoted && /^[!-~]+$/.test(start)) return start + rest;
  const decoded = Buffer.from(start, 'latin1').toString();
  const text = rest === '' ? decoded : decoded.replace(/\ufffd$/, '');
  return (/[\ufffd\p{Cc}]/u.test(text.replace(/[\n\r\t]/g, '')) ? quote(start) : JSON.stringify(text)) + rest;
}

function formatList<T>(
  items: readonly T[],
  separator: string,
  isWhole: boolean,
  format: (item: T, index: number) => string,
): string {
  let line = '';
  for (const [index, item] of items.entries()) {
    if (!isWhole && line.length > MAX_LINE) return `${line}${separator}… (${items.length - index} more)`;
    line += (index === 0 ? '' : separator) + format(item, index);
  }
  return line;
}

/** Passwords are left out, and the script of an EVAL is always abbreviated. */
export function formatCommand(words: readonly string[], isWhole = false): string {
  const name = (words[0] ?? '').toUpperCase();
  const auth = name === 'HELLO' ? words.findIndex((word) => word.toUpperCase() === 'AUTH') : -1;
  const secret = name === 'AUTH' ? words.length - 1 : auth < 0 ? -1 : auth + 2;
  return formatList(words, ' ', isWhole, (word, index) => {
    if (index === 0) return formatWord(/^[!-~]+$/.test(word) ? name : word, false);
    return index === secret ? '(redacted)' : formatWord(word, false, isWhole && !(name === 'EVAL' && index === 1));
  });
}

export function formatReply(reply: Reply, isWhole = false): string {
  if (reply === null || reply === NIL_ARRAY) return '(nil)';
  if (reply === NO_REPLY) return '(no reply)';
  if (typeof reply === 'string') return formatWord(reply, true, isWhole);
  if (typeof reply !== 'object') return String(reply);
  if (reply instanceof RedisError) return Buffer.from(reply.message.slice(0, MAX_LINE), 'latin1').toString();
  if (reply instanceof Aggregate) return formatReply(reply.items, isWhole);
  if ('text' in reply) return formatWord(reply.text, !(reply instanceof Status) && reply.text.length > MAX_WORD);
  return `[${formatList(reply, ', ', isWhole, (item) => formatReply(item, isWhole))}]`;
}
