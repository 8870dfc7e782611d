/**
 * Finds messages in a work queue without scanning its backlog. The index is derived from the broker's state and is not
 * part of it, so it is neither recorded nor digested. It holds no object of the state.
 */
import { countBelow, partitionPoint } from '../../sim/base/binary-search.ts';
import { appendTo } from '../../sim/base/collections.ts';
import { assert, type Micros, type NodeRef } from '../../sim/index.ts';
import { placeOf, type QueuedMessage } from './queue-state.ts';

class QueueIndex {
  /** The number of messages in flight. */
  inFlight = 0;
  /** The id of the latest message that was delivered. */
  latest = '';
  /** The time until which a duplicate or superseded receive may be waiting, on the broker's monotonic clock. */
  overlapsUntil = -1;
  /** The latest deadline of any receive. */
  private lastDeadline = -1;
  /** The groups that have a message in flight. */
  private readonly busy = new Set<string>();
  /** The ascending sequence numbers of the waiting messages of priority 0 up to `skippedUpTo`, by group. */
  private readonly skipped = new Map<string, number[]>();
  private skippedUpTo = 0;

  /** Notes a receive. It `overlaps` if an earlier one of its session is still waiting. */
  received(deadline: Micros, overlaps: boolean): void {
    this.lastDeadline = Math.max(this.lastDeadline, deadline);
    if (overlaps) this.overlapsUntil = this.lastDeadline;
  }

  delivered({ id, group }: QueuedMessage): void {
    this.inFlight++;
    this.latest = id;
    if (group === '') return;
    assert(!this.busy.has(group), 'a group has one message in flight at a time');
    this.busy.add(group);
  }

  /** Notes that a message is no longer in flight. */
  ended({ group }: QueuedMessage): void {
    assert(this.inFlight > 0, 'only a message in flight can end');
    this.inFlight--;
    this.busy.delete(group);
  }

  requeued(message: QueuedMessage): void {
    const { group, priority, sequence } = message;
    this.ended(message);
    if (priority !== 0 || sequence > this.skippedUpTo) return;
    const sequences = this.skipped.getOrInsert(group, []);
    sequences.splice(countBelow(sequences, sequence), 0, sequence);
  }

  /** Returns the index of the first message whose group has no message in flight. Each message is skipped only once. */
  firstFree(ready: readonly QueuedMessage[]): number {
    if (!this.isBlocked(ready[0])) return 0;
    const next = placeOf(ready, 0, this.skippedUpTo + 1);
    let at = next;
    for (const group of this.skipped.keys()) if (!this.busy.has(group)) at = Math.min(at, this.headOf(group, ready));
    if (at < next) return at;
    for (; this.isBlocked(ready[at]); at++) {
      const { group, sequence } = ready[at] as QueuedMessage;
      appendTo(this.skipped, group, sequence);
      this.skippedUpTo = sequence;
    }
    return at;
  }

  private isBlocked(message: QueuedMessage | undefined): boolean {
    return message !== undefined && this.busy.has(message.group);
  }

  /** Returns the index of a group's first skipped message, after forgetting those that have left the queue. */
  private headOf(group: string, ready: readonly QueuedMessage[]): number {
    const sequences = this.skipped.get(group) as number[];
    for (; sequences[0] !== undefined; sequences.shift()) {
      const at = placeOf(ready, 0, sequences[0]);
      if (ready[at]?.sequence === sequences[0]) return at;
    }
    this.skipped.delete(group);
    return Infinity;
  }
}

/** A node belongs to one run, so runs share nothing. */
const indexes = new WeakMap<NodeRef, QueueIndex>();

/** Gives a broker an empty index. Each incarnation needs a new one. */
export function resetIndex(broker: NodeRef): QueueIndex {
  const index = new QueueIndex();
  indexes.set(broker, index);
  return index;
}

export const indexOf = (broker: NodeRef): QueueIndex => indexes.get(broker) ?? resetIndex(broker);

/** Finds a waiting message by its sequence number, with one binary search for each priority. */
export function waitingMessage(ready: readonly QueuedMessage[], sequence: number): QueuedMessage | undefined {
  for (let first = ready[0]; first !== undefined;) {
    const { priority } = first;
    const message = ready[placeOf(ready, priority, sequence)];
    if (message?.sequence === sequence) return message;
    first = ready[partitionPoint(ready, (other) => other.priority >= priority)];
  }
  return undefined;
}
