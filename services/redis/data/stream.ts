/** Streams and their consumer groups. */
import { isInteger } from '../protocol/numbers.ts';
import { RankTree } from './rank-tree.ts';

/** The milliseconds in the upper 64 bits, and the sequence number in the lower 64. */
export type StreamId = bigint;

export const MAX_SEQUENCE = 0xffff_ffff_ffff_ffffn;
export const MAX_ID: StreamId = 0xffff_ffff_ffff_ffff_ffff_ffff_ffff_ffffn;

export const formatId = (id: StreamId): string => `${id >> 64n}-${id & MAX_SEQUENCE}`;

class IdTree<T extends { readonly id: StreamId }> extends RankTree<T> {
  /** Returns the number of items with a smaller id. */
  rankOf(id: StreamId): number {
    return this.rank((item) => item.id < id);
  }

  get(id: StreamId): T | undefined {
    const item = this.at(this.rankOf(id));
    return item?.id === id ? item : undefined;
  }

  add(item: T): void {
    this.insertAt(this.rankOf(item.id), item);
  }

  /** The id must be present. */
  delete(id: StreamId): void {
    this.removeAt(this.rankOf(id));
  }

  /** Both bounds are inclusive. */
  range(min: StreamId, max: StreamId, count = Infinity, isReversed = false): T[] {
    const start = this.rankOf(min);
    const end = this.rankOf(max + 1n);
    if (isReversed) return this.slice(Math.max(start, end - count), end).reverse();
    return this.slice(start, Math.min(end, start + count));
  }
}

/** One of the listpacks in which Redis stores entries. Trimming with `~` removes only whole nodes. */
interface StreamNode {
  readonly first: StreamId;
  readonly names: readonly string[];
  last: StreamId;
  live: number;
  /** Includes deleted entries, as `bytes` does. */
  total: number;
  bytes: number;
}

export interface StreamEntry {
  readonly id: StreamId;
  /** Names and values alternate. */
  readonly fields: readonly string[];
  readonly node: StreamNode;
}

export interface Pending {
  readonly id: StreamId;
  consumer: Consumer;
  deliveredAt: number;
  deliveries: number;
}

export interface Consumer {
  readonly name: string;
  readonly pending: IdTree<Pending>;
  seenAt: number;
  /** The time of the last successful read or claim, or -1. */
  activeAt: number;
}

export class Group {
  readonly pending = new IdTree<Pending>();
  readonly consumers = new Map<string, Consumer>();
  lastId: StreamId;
  /** -1 if it is unknown. */
  entriesRead: number;

  constructor(lastId: StreamId, entriesRead: number) {
    this.lastId = lastId;
    this.entriesRead = entriesRead;
  }

  addConsumer(name: string, now: number): Consumer {
    const consumer = { name, pending: new IdTree<Pending>(), seenAt: now, activeAt: -1 };
    this.consumers.set(name, consumer);
    return consumer;
  }

  /** Makes an entry pending for `consumer`, and no longer for any other. */
  assign(id: StreamId, consumer: Consumer, deliveredAt: number, deliveries: number): Pending {
    this.acknowledge(id);
    const pending = { id, consumer, deliveredAt, deliveries };
    this.pending.add(pending);
    consumer.pending.add(pending);
    return pending;
  }

  acknowledge(id: StreamId): boolean {
    const pending = this.pending.get(id);
    if (pending === undefined) return false;
    this.pending.delete(id);
    pending.consumer.pending.delete(id);
    return true;
  }
}

/** The size of a node at which the next one starts. 0 is no limit. */
export interface NodeLimits {
  readonly entries: number;
  readonly bytes: number;
}

export class Stream {
  readonly type = 'stream';
  readonly entries = new IdTree<StreamEntry>();
  readonly groups = new Map<string, Group>();
  bytes = 0;
  nodes = 0;
  lastId: StreamId = 0n;
  maxDeletedId: StreamId = 0n;
  entriesAdded = 0;

  get size(): number {
    return this.entries.size;
  }

  get firstId(): StreamId {
    return this.entries.at(0)?.id ?? 0n;
  }

  append(id: StreamId, fields: readonly string[], limits: NodeLimits): void {
    const bytes = sum(fields, (text) => text.length);
    const names = fields.filter((_, index) => index % 2 === 0);
    let node = this.entries.at(this.size - 1)?.node;
    if (!node || node.total >= (limits.entries || Infinity) || node.bytes + bytes >= (limits.bytes || Infinity)) {
      node = { first: id, last: id, names, live: 0, total: 0, bytes: 15 + sum(names, packedSize) };
      this.nodes++;
    }
    node.bytes += packedEntrySize(node, id, names, fields);
    node.last = this.lastId = id;
    node.live++;
    node.total++;
    this.entries.insertAt(this.size, { id, fields, node });
    this.entriesAdded++;
    this.bytes += bytes;
  }

  remove({ id, fields, node }: StreamEntry): void {
    this.entries.delete(id);
    this.bytes -= sum(fields, (text) => text.length);
    if (--node.live === 0) this.nodes--;
  }

  /** Returns how many entries had been added up to `id`, or -1 if deletions make that unknown. */
  private entriesAddedUpTo(id: StreamId, isRedis72: boolean): number {
    if (this.entriesAdded === 0) return 0;
    if (this.size === 0 && id <= this.lastId) return this.entriesAdded;
    if (isRedis72 && id > 0n && id < this.maxDeletedId) return -1;
    if (id === this.lastId) return this.entriesAdded;
    if (id > this.lastId || id > this.firstId || this.hasDeletedFrom(this.firstId)) return -1;
    return this.entriesAdded - this.size + (id === this.firstId ? 1 : 0);
  }

  private hasDeletedFrom(id: StreamId): boolean {
    return this.size > 0 && this.maxDeletedId > 0n && this.maxDeletedId >= id;
  }

  /** Whether the group's count of read entries stays correct from `id` on. */
  private isCounted(group: Group, id: StreamId, isRedis72: boolean): boolean {
    return group.entriesRead !== -1 && !(this.hasDeletedFrom(id) && (isRedis72 || this.hasDeletedFrom(this.firstId)));
  }

  /** Moves a group to its next entry. Redis 7.0 miscounts after entries that the group has not read are trimmed. */
  advance(group: Group, id: StreamId, isRedis72: boolean): void {
    const isCounted = isRedis72
      ? group.lastId >= this.firstId && this.isCounted(group, group.lastId, true)
      : this.isCounted(group, id, false);
    group.entriesRead = isCounted ? group.entriesRead + 1 : this.entriesAddedUpTo(id, isRedis72);
    group.lastId = id;
  }

  /** Returns the number of entries that the group has not read, or null if it is unknown. */
  lagOf(group: Group, isRedis72: boolean): number | null {
    const { lastId, entriesRead } = group;
    if (this.entriesAdded === 0) return 0;
    const isAllUnread = this.size === 0 || (lastId < this.firstId && this.maxDeletedId < this.firstId);
    if (isRedis72 && isAllUnread) return this.size;
    const read = this.isCounted(group, lastId, isRedis72) ? entriesRead : this.entriesAddedUpTo(lastId, isRedis72);
    return read === -1 ? null : this.entriesAdded - read;
  }
}

const sum = (texts: readonly string[], sizeOf: (text: string) => number): number =>
  texts.reduce((total, text) => total + sizeOf(text), 0);

/** Returns the bytes that a listpack needs for one element. */
function packedSize(text: string): number {
  if (isInteger(text)) {
    const value = Number(text);
    if (value >= 0 && value < 128) return 2;
    const width = [12, 15, 23, 31].findIndex((bits) => value >= -(2 ** bits) && value < 2 ** bits);
    return width < 0 ? 10 : width + 3;
  }
  const size = text.length + (text.length < 64 ? 1 : text.length < 4096 ? 2 : 5);
  return size + (size < 128 ? 1 : size < 16_383 ? 2 : 3);
}

/** An entry has flags, its distance from the node's first id, and a count. It omits names that equal the node's. */
function packedEntrySize(node: StreamNode, id: StreamId, names: readonly string[], fields: readonly string[]): number {
  const distance = [(id >> 64n) - (node.first >> 64n), (id & MAX_SEQUENCE) - (node.first & MAX_SEQUENCE)];
  const hasSameNames = names.length === node.names.length && names.every((name, index) => name === node.names[index]);
  return 4 + sum([...distance.map(String), ...fields], packedSize) + (hasSameNames ? -sum(names, packedSize) : 2);
}
