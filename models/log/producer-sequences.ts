/**
 * Deduplication for idempotent producers (KIP-98). The leader rejects a gap in the sequence numbers, and recognises the
 * last few as duplicates. This state derives from the log, so a new leader can rebuild it.
 */
import { reject } from '../../sim/index.ts';
import type { LogMessage, LogRecord } from './log-record.ts';
import type { ProducerProgress } from './replica-state.ts';

/**
 * The number of sequence numbers remembered per producer, which limits its messages in flight (Kafka's
 * `max.in.flight.requests.per.connection`).
 */
export const REMEMBERED_SEQUENCES = 5;

type Producers = Record<string, ProducerProgress>;

/**
 * Returns the offset of a duplicate message, or undefined if the message is new. Rejects a message whose predecessor is
 * missing.
 */
export function knownOffset(producers: Producers, { stamp }: LogMessage): number | undefined {
  if (stamp === null) return undefined;
  const { producerId, sequence } = stamp;
  const progress = producers[producerId];
  const last = progress?.sequence ?? -1;
  if (sequence > last + 1)
    throw reject('out-of-order-sequence', `${producerId} sent ${sequence}, and the last one was ${last}`);
  if (sequence === last + 1) return undefined;
  const at = (progress?.offsets.length ?? 0) - 1 - (last - sequence);
  const offset = progress?.offsets[at];
  if (offset === undefined)
    throw reject('duplicate-sequence', `${producerId} sent ${sequence} long ago`, undefined, false);
  return offset;
}

/** Updates the producer's sequence number for an appended record. */
export function noteSequence(producers: Producers, { offset, message: { stamp } }: LogRecord): void {
  if (stamp === null) return;
  const progress = (producers[stamp.producerId] ??= { sequence: -1, offsets: [] });
  progress.sequence = stamp.sequence;
  progress.offsets.push(offset);
  if (progress.offsets.length > REMEMBERED_SEQUENCES) progress.offsets.shift();
}

/** Rebuilds the state of all producers from a log. */
export function sequencesOf(log: readonly LogRecord[]): Producers {
  const producers: Producers = {};
  for (const record of log) noteSequence(producers, record);
  return producers;
}
