/** The queue delay checks: messages wait no longer than a limit for their first delivery, and requests for a core. */
import { clientOfRequest } from '../../sim/history/request-ids.ts';
import {
  checkOptions,
  observeCalls,
  type CallScope,
  type Check,
  type Micros,
  type NodeRef,
  type ObservedCall,
  type OptionFields,
} from '../../sim/index.ts';
import { indexOf, waitingMessage } from '../../models/queue/queue-index.ts';
import type { QueuedMessage, QueueState } from '../../models/queue/queue-state.ts';
import { DELAY_OPTIONS, DelayObjective, Delays, type DelayOptions } from './delay-objective.ts';
import { idempotencyKeyOf } from '../observation/received-calls.ts';

/** The options of `queueDelay`. */
export interface QueueDelayOptions extends DelayOptions {
  /** The node of a `workQueue`. */
  readonly queue: NodeRef;
  /**
   * The clients whose messages count. A message belongs to the client whose `requestMix` request caused it.
   * @defaultValue All messages count.
   */
  readonly clients?: readonly NodeRef[];
}

const OPTIONS: OptionFields<QueueDelayOptions> = { ...DELAY_OPTIONS, queue: 'the node of a workQueue', clients: true };

const keyOf = (payload: QueuedMessage): string => idempotencyKeyOf({ message: 'publish', payload }) as string;

/** Follows the state of a queue and records how long each message waits. */
class DelayWatch {
  private readonly queue: NodeRef;
  private readonly delays: Delays;
  private readonly counts: (message: QueuedMessage) => boolean;
  /** The enqueue times of the undelivered messages, by their sequence number. */
  private readonly waiting = new Map<number, Micros>();
  /** The sequence numbers of the undelivered messages that the queue has not acknowledged yet, by idempotency key. */
  private readonly unconfirmed = new Map<string, number>();
  /** The highest sequence number that the queue has acknowledged. */
  private confirmed = 0;
  private arrivals = 0;
  private receipts = 0;

  constructor(queue: NodeRef, delays: Delays, counts: (message: QueuedMessage) => boolean) {
    this.queue = queue;
    this.delays = delays;
    this.counts = counts;
  }

  acknowledged(key: string): void {
    this.confirmed = Math.max(this.confirmed, this.unconfirmed.get(key) ?? 0);
    this.unconfirmed.delete(key);
  }

  observe({ arrivals, receipts, inFlight, ready }: QueueState, now: Micros, end: Micros): void {
    // A crash can lose the latest messages, whose numbers are then used again. An acknowledged one waits forever.
    for (; this.arrivals > arrivals; this.arrivals--) {
      const enqueuedAt = this.waiting.get(this.arrivals);
      if (enqueuedAt !== undefined && this.arrivals <= this.confirmed) this.delays.record(enqueuedAt, end, true);
      this.waiting.delete(this.arrivals);
    }
    this.confirmed = Math.min(this.confirmed, arrivals);
    if (this.arrivals === arrivals && this.receipts === receipts) return;
    const delivered = this.receipts === receipts ? [] : this.deliveredIn(inFlight, receipts);
    let repeated = receipts - this.receipts;
    this.receipts = receipts;
    while (this.arrivals < arrivals) {
      const sequence = ++this.arrivals;
      const isIt = (message: QueuedMessage): boolean => message.sequence === sequence;
      const message = delivered.findLast(isIt) ?? waitingMessage(ready, sequence);
      if (message === undefined || !this.counts(message)) continue;
      this.waiting.set(sequence, now);
      this.unconfirmed.set(keyOf(message), sequence);
    }
    for (const message of delivered) {
      const { sequence } = message;
      const enqueuedAt = this.waiting.get(sequence);
      if (enqueuedAt === undefined) continue;
      this.waiting.delete(sequence);
      this.unconfirmed.delete(keyOf(message));
      this.delays.record(enqueuedAt, now);
      repeated--;
    }
    this.delays.recordRedeliveries(repeated, now);
  }

  /** Returns the messages in flight that may be new. Most events deliver only one. */
  private deliveredIn(inFlight: QueueState['inFlight'], receipts: number): readonly QueuedMessage[] {
    const latest = inFlight[indexOf(this.queue).latest];
    if (receipts === this.receipts + 1 && latest?.receipt === receipts) return [latest.message];
    return Object.values(inFlight).map(({ message }) => message);
  }

  finish(end: Micros): Delays {
    for (const enqueuedAt of this.waiting.values()) this.delays.recordUnfinished(enqueuedAt, end);
    return this.delays;
  }
}

/**
 * Checks an SLO on queueing delay: the time from when a message is enqueued to its first delivery.
 * A message that is lost, or overdue when the run ends, counts as late. One that could still be delivered in time is ignored.
 */
export function queueDelay(options: QueueDelayOptions): Check {
  const { queue, clients } = checkOptions(options, OPTIONS, 'queueDelay');
  const ids = clients?.map(({ id }) => id);
  const objective = new DelayObjective(options, 'queueDelay', {
    items: 'messages',
    done: 'delivered',
    place: `in ${queue.id}`,
    nothing: `${queue.id} delivered no message${ids === undefined ? '' : ` of ${ids.join(', ')}`}`,
    nodes: [queue.id],
  });
  return {
    ...objective.description,
    watches: () => [queue.id],
    begin(view) {
      const watch = new DelayWatch(
        queue,
        new Delays(objective, view),
        (one) => ids?.includes(clientOfRequest(one.id)) ?? true,
      );
      view.observe?.(queue, (event, call) => event === 'replied' && watch.acknowledged(idempotencyKeyOf(call) ?? ''));
      return {
        handled() {
          const state = view.state<QueueState>(queue);
          if (state !== undefined) watch.observe(state, view.now, view.end);
        },
        finish: () => objective.verdict(watch.finish(view.end)),
      };
    },
  };
}

/** The options of `requestQueueDelay`. */
export interface RequestQueueDelayOptions extends DelayOptions {
  /** The requests to measure. */
  readonly calls: CallScope;
}

const REQUEST_OPTIONS: OptionFields<RequestQueueDelayOptions> = {
  ...DELAY_OPTIONS,
  calls: 'the calls to measure, such as { nodes: [server] }',
};

/**
 * Checks an SLO on the time from the arrival of a request at a server until it first gets a core, which includes waiting for a thread.
 * A request that is dropped from the queue counts with the time that it waited, and one that is overdue when the run ends counts as late.
 * A request that is rejected on arrival does not count.
 */
export function requestQueueDelay(options: RequestQueueDelayOptions): Check {
  const { calls } = checkOptions(options, REQUEST_OPTIONS, 'requestQueueDelay');
  const objective = new DelayObjective(options, 'requestQueueDelay', {
    items: 'requests',
    done: 'started',
    place: 'in the queue',
    nothing: 'no request used a core',
    nodes: calls.nodes.map(({ id }) => id),
  });
  return {
    ...objective.description,
    watches: () => calls.nodes.map(({ id }) => id),
    begin(view) {
      const delays = new Delays(objective, view);
      const waiting = new Map<ObservedCall, Micros>();
      const lives = new Map<string, number>();
      const leave = (call: ObservedCall, at: Micros, counts: (since: Micros) => boolean): void => {
        const since = waiting.get(call);
        if (since !== undefined && counts(since)) delays.record(since, at);
        waiting.delete(call);
      };
      observeCalls(view, calls, (event, call, at) => {
        if (event === 'arrived') waiting.set(call, at);
        else if (event === 'got core') leave(call, at, () => true);
        else if (event === 'rejected') leave(call, at, (since) => at > since);
        else if (event === 'replied') waiting.delete(call);
      });
      return {
        // A crash drops the queue.
        handled({ id, life }) {
          if (life === (lives.get(id) ?? 0)) return;
          lives.set(id, life);
          for (const call of waiting.keys()) if (call.to.id === id) leave(call, view.now, () => true);
        },
        finish() {
          for (const since of waiting.values()) delays.recordUnfinished(since, view.end);
          return objective.verdict(delays);
        },
      };
    },
  };
}
