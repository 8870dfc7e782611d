/** Reads a work queue's contents for checks. */
import type { NodeRef, QueueContents, RunView } from '../../sim/index.ts';
import { JOURNAL, type JournalRecord, type QueueState } from './queue-state.ts';

/**
 * Reads the ids of the queued and the dead-lettered messages of a `workQueue`, for the check
 * `messageQueueDelivery({ contents: queuedMessages(queue) })`. The result is undefined while the queue is down.
 */
export const queuedMessages =
  (node: NodeRef) =>
  (view: RunView): QueueContents | undefined => {
    const state = view.state<QueueState>(node);
    if (state === undefined) return undefined;
    // An at-most-once queue finishes a message without a `delivered` record, and before any consumer has it.
    const wasAcknowledged = (id: string): boolean => {
      const journal = view.node(node).disk?.log<JournalRecord>(JOURNAL) ?? [];
      const events = journal.flatMap((record) => ('id' in record && record.id === id ? [record.event] : []));
      return events.includes('delivered') && events.includes('finished');
    };
    return {
      queued: [...state.ready.map(({ id }) => id), ...Object.keys(state.inFlight)],
      dead: state.dead.map(({ id }) => id),
      wasAcknowledged,
    };
  };
