/** The phrases that the sentences of several models share (see `ctx.narrator`). */
import type { Context } from '../../sim/index.ts';
import { truncate } from '../../sim/base/text.ts';

export type Narrated = Pick<Context, 'narrator'>;

const LONGEST_VALUE = 60;
const MAX_ITEMS = 4;

/** Formats a stored value. A list shows its newest items. */
export function formatValue(value: unknown): string {
  if (value === undefined || value === null) return 'nothing';
  if (Array.isArray(value))
    return `[${value.length > MAX_ITEMS ? '…, ' : ''}${value.slice(-MAX_ITEMS).map(formatValue).join(', ')}]`;
  if (typeof value !== 'object') return truncate(String(value), LONGEST_VALUE);
  const fields = Object.entries(value).map(([name, item]) => `${name}: ${typeof item === 'object' ? '…' : item}`);
  return `{${truncate(fields.join(', '), LONGEST_VALUE)}}`;
}

/** Returns `k3 = users-22`. */
export const formatEntry = (key: string, value: unknown): string => `${key} = ${formatValue(value)}`;

export const readSentence = (key: string, value: unknown, { narrator }: Narrated): string =>
  `reads ${key}${narrator?.forSender} and finds ${formatValue(value)}`;

export const writeSentence = (key: string, value: unknown, { narrator }: Narrated): string =>
  `${value === undefined ? `deletes ${key}` : `writes ${formatEntry(key, value)}`}${narrator?.forSender}`;
