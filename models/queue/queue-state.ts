/** The state of a work queue: its messages and its on-disk journal. */
import { partitionPoint } from '../../sim/base/binary-search.ts';
import { byName, type Context, type DiskView } from '../../sim/index.ts';
import { recoverLog } from '../base/recover-log.ts';
import { evictOldest } from '../base/evict-oldest.ts';

/** A message as the broker stores it. */
export interface QueuedMessage {
  /** A unique id that the producer assigns. */
  readonly id: string;
  readonly body: unknown;
  /** The priority; higher values are delivered first. Always 0 in a message group. */
  readonly priority: number;
  /** The FIFO message group, or '' for none. The messages of a group are delivered one at a time. */
  readonly group: string;
  /** The position in arrival order. */
  readonly sequence: number;
  /** The number of deliveries so far. */
  attempts: number;
}

/** A message that was delivered and is not acknowledged yet. */
export interface Delivery {
  readonly message: QueuedMessage;
  readonly consumer: string;
  /** The receipt handle of this delivery. An acknowledgement with the receipt of an earlier delivery is rejected. */
  readonly receipt: number;
  /** The time at which the visibility timeout expires, on the broker's `clock`. */
  readonly visibleAt: number;
}

/** A message as a consumer receives it. */
export interface Delivered {
  readonly id: string;
  readonly body: unknown;
  readonly receipt: number;
  /** The delivery count, starting at 1. It can be too low after a crash of the broker. */
  readonly attempt: number;
}

/** The last receive request of a session, and its response. */
export interface LastReceive {
  readonly seq: number;
  readonly answer: Delivered | 'none' | 'waits';
}

export interface QueueState {
  /** The waiting messages, in delivery order. */
  ready: QueuedMessage[];
  /** The unacknowledged deliveries, by message id. */
  inFlight: Record<string, Delivery>;
  /**
   * The receipts of ungrouped messages whose visibility timeout has expired, by message id. Each stays valid until the
   * next delivery.
   */
  lapsed: Record<string, number>;
  /** The last receive request of each session. Each worker of a consumer has one session until it crashes. */
  sessions: Record<string, LastReceive>;
  /** The dead-letter queue: messages that exceeded `maxAttempts`. */
  dead: QueuedMessage[];
  /** The number of those that the `deadLetterQueue` has accepted. Absent until there is one. */
  forwarded?: number;
  /** The ids of all messages that are ready, in flight or dead-lettered. */
  known: Set<string>;
  /** The ids of recently acknowledged messages, oldest first. Publishing one of them again has no effect. */
  finished: Set<string>;
  /** The number of messages enqueued so far, which defines the arrival order. */
  arrivals: number;
  receipts: number;
  /** The number of journal records written since the last start. `synced` counts those that are durable. */
  written: number;
  synced: number;
  /** Whether an fsync has failed. The broker then rejects requests until it restarts. */
  broken: boolean;
}

export type QueueContext = Context<QueueState>;

/** One record of the broker's journal. */
export type JournalRecord =
  | { readonly event: 'published'; readonly message: QueuedMessage }
  | { readonly event: 'delivered' | 'finished' | 'dead'; readonly id: string }
  | { readonly event: 'forwarded'; readonly count: number };

export const JOURNAL = 'journal';

/** @throws CallError if the disk is full. */
export function journal(state: QueueState, record: JournalRecord, ctx: QueueContext): void {
  ctx.disk.append(JOURNAL, record);
  state.written++;
}

export const emptyQueue = (): QueueState => ({
  ready: [],
  inFlight: byName(),
  lapsed: byName(),
  sessions: byName(),
  dead: [],
  known: new Set(),
  finished: new Set(),
  arrivals: 0,
  receipts: 0,
  written: 0,
  synced: 0,
  broken: false,
});

/** Returns the index at which a message is, or would be, in order of priority and then arrival. */
export const placeOf = (ready: readonly QueuedMessage[], priority: number, sequence: number): number =>
  partitionPoint(
    ready,
    (other) => other.priority > priority || (other.priority === priority && other.sequence < sequence),
  );

export function enqueue(ready: QueuedMessage[], message: QueuedMessage): void {
  const { priority, sequence } = message;
  const last = ready.at(-1);
  if (last?.priority === priority && last.sequence < sequence) ready.push(message);
  else ready.splice(placeOf(ready, priority, sequence), 0, message);
}

/** Removes a waiting message. Unlike `splice`, `shift` usually moves no other item. */
export function dequeue(ready: QueuedMessage[], at: number): void {
  if (at === 0) ready.shift();
  else ready.splice(at, 1);
}

/** Returns the index of the ungrouped message whose key comes first in `keys`, or undefined if there is none. */
export function mostPreferred(ready: readonly QueuedMessage[], keys: readonly string[]): number | undefined {
  for (const wanted of keys) {
    const at = ready.findIndex(({ group, body }) => group === '' && (body as { key?: string } | null)?.key === wanted);
    if (at >= 0) return at;
  }
  return undefined;
}

/** Adds a finished message to the deduplication window, and evicts the oldest ids beyond its size. */
export function finishedWith(state: QueueState, id: string, window: number): void {
  state.known.delete(id);
  state.finished.add(id);
  evictOldest(state.finished, window);
}

/**
 * Recovers the queue from its journal. Messages that were in flight become ready again, because their outcome is
 * unknown.
 */
export function recoveredQueue(disk: DiskView, window: number, ctx: QueueContext): QueueState {
  const state = emptyQueue();
  const records = recoverLog<JournalRecord>(JOURNAL, disk, ctx);
  const open = new Map<string, QueuedMessage>();
  for (const record of records) {
    if (record.event === 'forwarded') {
      state.forwarded = Math.min(record.count, state.dead.length);
      continue;
    }
    if (record.event === 'published') {
      open.set(record.message.id, record.message);
      state.arrivals = Math.max(state.arrivals, record.message.sequence);
      continue;
    }
    const message = open.get(record.id);
    // A crash can keep a later record and lose an earlier one, so the message may be missing.
    if (record.event === 'finished') finishedWith(state, record.id, window);
    if (message === undefined) continue;
    if (record.event === 'delivered') message.attempts++;
    else {
      open.delete(record.id);
      if (record.event === 'dead') state.dead.push(message);
    }
  }
  for (const message of open.values()) enqueue(state.ready, message);
  for (const { id } of [...state.ready, ...state.dead]) state.known.add(id);
  return state;
}
