/** The values of keys. */
import { Hash, List, MemberSet, SortedSet } from './collections.ts';
import { Group, Stream, type StreamEntry } from './stream.ts';

/** A string that commands change in place, such as a bitmap. */
export class Bytes {
  readonly type = 'string';
  /** Zero beyond `length`. */
  buffer: Buffer;
  length: number;

  constructor(text = '') {
    this.buffer = Buffer.from(text, 'latin1');
    this.length = text.length;
  }

  /** Pads the string with zeros to at least `length` bytes. */
  grow(length: number): void {
    if (length > this.buffer.length) {
      const larger = Buffer.alloc(Math.max(length, Math.min(2 * this.buffer.length, length + 2 ** 26)));
      this.buffer.copy(larger);
      this.buffer = larger;
    }
    this.length = Math.max(this.length, length);
  }

  write(offset: number, text: string): void {
    this.grow(offset + text.length);
    this.buffer.write(text, offset, 'latin1');
  }

  slice(start = 0, end = this.length): string {
    return this.buffer.toString('latin1', start, end);
  }
}

export type Collection = Hash | List | MemberSet | SortedSet | Stream;
export type Value = string | Bytes | Collection;
export type TypeName = Exclude<Value, string>['type'];

export const typeOf = (value: Value): TypeName => (typeof value === 'string' ? 'string' : value.type);

export const isString = (value: Value): value is string | Bytes => typeof value === 'string' || value instanceof Bytes;

/** The bytes that Redis needs for each element besides its text, in the compact and in the general encoding. */
const OVERHEAD = { list: [2, 2], hash: [4, 48], set: [2, 40], zset: [8, 96], stream: [12, 12] } as const;

/** Estimates the bytes that Redis needs for a key and its value. */
export function memoryOf(key: string, value: Value): number {
  if (isString(value)) return 56 + key.length + value.length;
  return 72 + key.length + value.bytes + value.size * OVERHEAD[value.type][value.size > 128 ? 1 : 0];
}

export function copyOf(value: Value): Value {
  if (isString(value)) return value.slice();
  if (value instanceof Stream) return copyStream(value);
  if (value instanceof List) return listOf(value.slice());
  if (value instanceof MemberSet) return setOf(value.keys());
  if (value instanceof SortedSet) return sortedSetOf(value.entries());
  const hash = new Hash();
  for (const [field, text] of value.entries()) hash.set(field, text);
  return hash;
}

export function listOf(items: readonly string[]): List {
  const list = new List();
  for (const item of items) list.push('right', item);
  return list;
}

export function setOf(members: Iterable<string>): MemberSet {
  const set = new MemberSet();
  for (const member of members) set.add(member);
  return set;
}

export function sortedSetOf(scores: Iterable<readonly [string, number]>): SortedSet {
  const sorted = new SortedSet();
  for (const [member, score] of scores) sorted.set(member, score);
  return sorted;
}

function copyStream(stream: Stream): Stream {
  const { bytes, nodes, lastId, maxDeletedId, entriesAdded } = stream;
  const copy = Object.assign(new Stream(), { bytes, nodes, lastId, maxDeletedId, entriesAdded });
  let node: StreamEntry['node'] | undefined;
  for (const entry of stream.entries.slice()) {
    if (node?.first !== entry.node.first) node = { ...entry.node };
    copy.entries.add({ ...entry, node });
  }
  for (const [name, group] of stream.groups) {
    const own = new Group(group.lastId, group.entriesRead);
    copy.groups.set(name, own);
    for (const { name: consumerName, seenAt, activeAt, pending } of group.consumers.values()) {
      const consumer = Object.assign(own.addConsumer(consumerName, seenAt), { activeAt });
      for (const { id, deliveredAt, deliveries } of pending.slice()) own.assign(id, consumer, deliveredAt, deliveries);
    }
  }
  return copy;
}
