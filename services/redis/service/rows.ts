/** Formats the value of a key as JSON data. */
import { decodeBytes, parseBytes } from '../../base/row-values.ts';
import { Hash, List, MemberSet, SortedSet } from '../data/collections.ts';
import { formatId, type Stream } from '../data/stream.ts';
import { isString, type Value } from '../data/value.ts';

export function jsonOf(value: Value): unknown {
  if (isString(value)) return parseBytes(value.slice());
  if (value instanceof List) return value.slice().map(parseBytes);
  if (value instanceof MemberSet) return value.keys().sort().map(parseBytes);
  if (value instanceof Hash) return fieldsOf(value.entries().flat());
  if (!(value instanceof SortedSet)) return streamOf(value);
  return value.order
    .slice()
    .map(({ member, score }) => ({ member: parseBytes(member), score: Number.isFinite(score) ? score : `${score}` }));
}

/** Names and values alternate in `flat`. */
function fieldsOf(flat: readonly string[]): Record<string, unknown> {
  const pairs = flat.flatMap((name, i) => (i % 2 === 0 ? [[name, flat[i + 1] as string] as const] : []));
  pairs.sort(([a], [b]) => (a < b ? -1 : Number(a > b)));
  return Object.fromEntries(pairs.map(([name, text]) => [decodeBytes(name), parseBytes(text)]));
}

/** A group's consumers are left out, because it is chance which of them gets an entry. */
function streamOf({ entries, groups, size }: Stream): unknown {
  const progress = [...groups].map(([name, { lastId, pending }]) => [
    decodeBytes(name),
    { unread: size - entries.rankOf(lastId + 1n), pending: pending.size },
  ]);
  return {
    entries: entries.slice().map(({ id, fields }) => ({ id: formatId(id), fields: fieldsOf(fields) })),
    groups: Object.fromEntries(progress) as unknown,
  };
}
