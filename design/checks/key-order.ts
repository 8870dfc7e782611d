/** Checks that the messages of each key are processed in order. */
import { held, violated, type CheckOutcome } from '../../models/base/end-check.ts';
import { groupBy } from '../../sim/base/collections.ts';
import { unevaluated } from '../../sim/base/undecided.ts';
import { instantText, type Check, type Micros, type NodeRef, type Operation } from '../../sim/index.ts';
import {
  idempotencyKeyOf,
  originOf,
  receivedCalls,
  requestOf,
  type ReceivedCall,
} from '../observation/received-calls.ts';

/** The options of `keyOrder`. */
export interface KeyOrderOptions {
  /** The name of the check. */
  readonly name: string;
  /** The queue, or the publisher of the log. */
  readonly source: NodeRef;
  /** The key of the consumers' jobs in the history: the name of their queue or their group. */
  readonly jobs: string;
}

const keyOf = (call: ReceivedCall): string | undefined =>
  (requestOf(call) ?? (call.payload as { readonly body?: { readonly key?: string } }).body)?.key;

function outcomeOf(calls: readonly ReceivedCall[], jobs: readonly Operation[]): CheckOutcome {
  const attempts = groupBy(calls, idempotencyKeyOf);
  /** By key, the processed message that was sent last. */
  const latest = new Map<string, { readonly job: Operation; readonly sentAt: Micros }>();
  const done = new Set<string>();
  let compared = 0;
  for (const job of jobs.toSorted((a, b) => a.completed - b.completed)) {
    const id = originOf(String(job.input), attempts);
    const own = attempts.get(id) ?? [];
    const key = own[0] && keyOf(own[0]);
    if (key === undefined || done.has(id)) continue;
    done.add(id);
    const { sentAt } = own[0] as ReceivedCall;
    const newer = latest.get(key);
    if (newer === undefined || newer.sentAt < sentAt) latest.set(key, { job, sentAt });
    if (newer === undefined) continue;
    compared++;
    if (own.every(({ acknowledgedAt }) => acknowledgedAt >= newer.sentAt)) continue;
    const sentence = `the message ${id} for ${key} was processed at ${instantText(job.completedAt)}, after ${String(newer.job.input)}, which was published later`;
    return violated(sentence, {
      at: job.completedAt,
      operations: [newer.job.id, job.id],
      facts: { kind: 'overtaken' },
    });
  }
  return compared === 0
    ? unevaluated('no two processed messages had the same key')
    : held(`${done.size} messages of ${latest.size} keys`);
}

/** Checks that a message is first processed before any message of its key that was sent after its acknowledgement. */
export const keyOrder = ({ name, source, jobs }: KeyOrderOptions): Check => ({
  name,
  kind: 'history',
  promise: 'the messages of each key are processed in order',
  begin(view) {
    const calls = receivedCalls(view, [source]);
    const isDone = ({ f, key, outcome }: Operation): boolean => f === 'process' && key === jobs && outcome === 'ok';
    return { finish: () => ({ check: name, kind: 'history', ...outcomeOf(calls, view.operations.filter(isDone)) }) };
  },
});
