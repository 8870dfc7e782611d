/** The queue delay check: messages wait no longer than a limit for their first delivery to a consumer. */
import {
  checkOptions,
  durationText,
  parseDuration,
  checkFraction,
  type Check,
  type Duration,
  type Micros,
  type NodeRef,
  type OptionFields,
  type Verdict,
} from '../../sim/index.ts';
import type { QueueState } from '../../models/queue/queue-state.ts';

/** The options of `queueDelay`. */
export interface QueueDelayOptions {
  /** The name of the check. */
  readonly name: string;
  /** The node of a `workQueue`. */
  readonly queue: NodeRef;
  /** The longest acceptable time from enqueue to first delivery. */
  readonly within: Duration;
  /**
   * The fraction of the messages that must be delivered in time.
   * @defaultValue `0.99`
   */
  readonly share?: number;
}

const OPTIONS: OptionFields<QueueDelayOptions> = {
  name: 'the name of the check',
  queue: 'the node of a workQueue',
  within: 'a duration such as "5s"',
  share: true,
};

/** Follows the state of a queue and records how long each message waits. */
class DelayWatch {
  readonly delays: Micros[] = [];
  /** The enqueue times of the undelivered messages, by their sequence number. */
  readonly waiting = new Map<number, Micros>();
  private arrivals = 0;
  private receipts = 0;

  observe({ arrivals, receipts, inFlight }: QueueState, now: Micros): void {
    // A crash can lose the latest messages, whose numbers are then used again.
    for (; this.arrivals > arrivals; this.arrivals--) this.waiting.delete(this.arrivals);
    while (this.arrivals < arrivals) this.waiting.set(++this.arrivals, now);
    if (receipts === this.receipts) return;
    this.receipts = receipts;
    for (const { message } of Object.values(inFlight)) {
      const enqueuedAt = this.waiting.get(message.sequence);
      if (enqueuedAt === undefined) continue;
      this.waiting.delete(message.sequence);
      this.delays.push(now - enqueuedAt);
    }
  }
}

const percentText = (share: number): string => `${Number((100 * share).toFixed(3))} %`;

/**
 * Checks an SLO on queueing delay: the time from when a message is enqueued to its first delivery.
 * A message that is overdue when the run ends counts as late. One that could still be delivered in time is ignored.
 */
export function queueDelay(options: QueueDelayOptions): Check {
  checkOptions(options, OPTIONS, 'queueDelay');
  const { name, queue } = options;
  const within = parseDuration(options.within, 'queueDelay.within');
  const share = checkFraction(options.share ?? 0.99, 'queueDelay.share');
  const base = { check: name, kind: 'slo' } as const;
  const evaluate = ({ delays, waiting }: DelayWatch, end: Micros): Verdict => {
    const overdue = [...waiting.values()].map((enqueuedAt) => end - enqueuedAt).filter((delay) => delay > within);
    const all = [...delays, ...overdue];
    const pending = waiting.size === 0 ? {} : { pending: waiting.size };
    if (all.length === 0) {
      const message = `not evaluated: ${queue.id} delivered no message`;
      return { ...base, status: 'undecided', unjudged: true, message, ...pending };
    }
    const value = all.filter((delay) => delay <= within).length / all.length;
    const limit = durationText(within);
    const measured = {
      metric: `messages delivered within ${limit}`,
      value,
      comparison: '>=',
      threshold: share,
      unit: 'ratio',
    } as const;
    const longest = durationText(all.reduce((most, delay) => Math.max(most, delay)));
    const message = `${percentText(value)} of ${all.length} messages waited at most ${limit} in ${queue.id}; the longest wait was ${longest}`;
    if (value >= share) return { ...base, status: 'held', message, measured, ...pending };
    const witness = { sentence: message, at: end, operations: [], nodes: [queue.id] };
    return { ...base, status: 'violated', message, measured, witness, ...pending };
  };
  return {
    name,
    kind: 'slo',
    promise: `${percentText(share)} of the messages in ${queue.id} are delivered within ${durationText(within)}`,
    watches: () => [queue.id],
    begin(view) {
      const watch = new DelayWatch();
      return {
        handled() {
          const state = view.state<QueueState>(queue);
          if (state !== undefined) watch.observe(state, view.now);
        },
        finish: () => evaluate(watch, view.end),
      };
    },
  };
}
