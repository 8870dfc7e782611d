/** Checks that the messages of each key are processed in order. */
import { eventPlot, withPlot } from '../../sim/check/core/plot.ts';
import type { CheckOutcome } from '../../models/base/end-check.ts';
import { checkMessageOrder, type Publication } from '../../sim/check/invariants/overtaken-message.ts';
import type { Check, Micros, NodeRef, Operation, RunView } from '../../sim/index.ts';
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

function outcomeOf(calls: readonly ReceivedCall[], jobs: readonly Operation[], view: RunView): CheckOutcome {
  const attempts = Map.groupBy(calls, idempotencyKeyOf);
  const attemptsOf = (job: Operation): readonly Publication[] => {
    const id = originOf(String(job.input), attempts);
    const own = attempts.get(id) ?? [];
    return own.map((call) => ({ id, group: keyOf(call), sent: call.sentAt, acknowledged: call.acknowledgedAt }));
  };
  const times: Micros[] = [];
  const order = checkMessageOrder(jobs, attemptsOf, (job) => times.push(job.completedAt));
  const outcome = withPlot(order, view, () => eventPlot('Messages out of order', times));
  // Stored findings identify the violation by its kind.
  return outcome.witness ? { ...outcome, witness: { ...outcome.witness, facts: { kind: 'overtaken' } } } : outcome;
}

/** Checks that a message is first processed before any message of its key that was sent after its acknowledgement. */
export const keyOrder = ({ name, source, jobs }: KeyOrderOptions): Check => ({
  name,
  kind: 'history',
  promise: 'the messages of each key are processed in order',
  begin(view) {
    const calls = receivedCalls(view, [source]);
    const isJob = ({ f, key }: Operation): boolean => f === 'process' && key === jobs;
    return {
      finish: () => ({ check: name, kind: 'history', ...outcomeOf(calls, view.operations.filter(isJob), view) }),
    };
  },
});
