/** Describes a dataset as the commands that rebuild it, as a rewrite of the AOF does. */
import { Hash, List, MemberSet, SortedSet } from '../data/collections.ts';
import { formatId, type Group, type Pending, type Stream } from '../data/stream.ts';
import { isString, type Value } from '../data/value.ts';
import { formatShortest } from '../protocol/numbers.ts';
import type { Effect } from './effects.ts';
import type { RedisServer } from './server.ts';

export const dumpDataset = ({ databases }: RedisServer): Effect[] =>
  databases.flatMap(({ index, keys, expiries }) =>
    keys.entries().flatMap(([key, { value }]) => {
      const commands = dumpValue(key, value);
      const expiry = expiries.get(key);
      if (expiry !== undefined) commands.push(['PEXPIREAT', key, String(expiry)]);
      return commands.map((words) => ({ db: index, words }));
    }),
  );

function dumpValue(key: string, value: Value): string[][] {
  if (isString(value)) return [['SET', key, value.slice()]];
  if (value instanceof List) return [['RPUSH', key, ...value.slice()]];
  if (value instanceof MemberSet) return [['SADD', key, ...value.keys()]];
  if (value instanceof Hash) return [['HSET', key, ...value.entries().flat()]];
  if (value instanceof SortedSet)
    return [['ZADD', key, ...value.order.slice().flatMap(({ member, score }) => [formatShortest(score), member])]];
  return dumpStream(key, value);
}

/** Returns the command that restores a pending entry, or removes it if the stream no longer has the entry. */
export const claimCommand = (key: string, name: string, group: Group, pending: Pending): string[] =>
  [
    ['XCLAIM', key, name, pending.consumer.name, '0', formatId(pending.id), 'TIME', String(pending.deliveredAt)],
    ['RETRYCOUNT', String(pending.deliveries), 'FORCE', 'JUSTID', 'LASTID', formatId(group.lastId)],
  ].flat();

function dumpStream(key: string, stream: Stream): string[][] {
  // XCLAIM needs the entry, so a pending entry that was deleted is added and then deleted again.
  const pendingIds = [...stream.groups.values()].flatMap((group) => group.pending.slice().map(({ id }) => id));
  const deleted = [...new Set(pendingIds)].filter((id) => stream.entries.get(id) === undefined);
  const commands = [...stream.entries.slice(), ...deleted.map((id) => ({ id, fields: ['', ''] }))]
    .sort((a, b) => (a.id < b.id ? -1 : 1))
    .map(({ id, fields }) => ['XADD', key, formatId(id), ...fields]);
  if (commands.length === 0)
    commands.push(['XGROUP', 'CREATE', key, '', '0', 'MKSTREAM'], ['XGROUP', 'DESTROY', key, '']);
  for (const [name, group] of stream.groups) {
    commands.push(['XGROUP', 'CREATE', key, name, formatId(group.lastId), 'ENTRIESREAD', String(group.entriesRead)]);
    for (const consumer of group.consumers.keys()) commands.push(['XGROUP', 'CREATECONSUMER', key, name, consumer]);
    for (const pending of group.pending.slice()) commands.push(claimCommand(key, name, group, pending));
  }
  const maxDeleted = stream.maxDeletedId;
  // XSETID cannot undo XDEL's record of a deletion. Without such a record, the entries have been trimmed.
  if (maxDeleted > 0n) for (const id of deleted) commands.push(['XDEL', key, formatId(id)]);
  else if (deleted.length > 0) commands.push(['XTRIM', key, 'MAXLEN', String(stream.size)]);
  const counters = ['ENTRIESADDED', String(stream.entriesAdded), 'MAXDELETEDID', formatId(maxDeleted)];
  return [...commands, ['XSETID', key, formatId(stream.lastId), ...counters]];
}
