/**
 * Measures the lag of a consumer of a log, a stream or an outbox. A message waits from its acknowledgement until the consumer first
 * begins to process it. The observers are outside the nodes, so the lag also grows while the consumer is down.
 */
import { clientOfRequest } from '../../sim/history/request-ids.ts';
import {
  checkOptions,
  s,
  type Audit,
  type Check,
  type Micros,
  type NodeRef,
  type OptionFields,
  type RunView,
} from '../../sim/index.ts';
import { DELAY_OPTIONS, DelayObjective, Delays, type DelayOptions } from './delay-objective.ts';
import { idsIn, unreplicatedIn, type Topic } from '../ledger/backlog.ts';
import { ConsumerProgress, type Partitioning } from '../ledger/consumer-progress.ts';

/** The origin of a consumer's messages. */
export interface LagSource {
  /** The nodes that store the messages: a `logPublisher`, `eventStore`, `eventSource` or `webhookSender`, or each `outboxService`. */
  readonly from: readonly NodeRef[];
  /**
   * The type of the events that the consumer handles.
   * @defaultValue All events.
   */
  readonly type?: string;
  /**
   * Other consumers that remove messages from the same source.
   * @defaultValue None.
   */
  readonly sharedWith?: readonly NodeRef[];
  /**
   * The partitions of the messages. Recovery checks and weak-point scans evaluate each separately.
   * @defaultValue One partition.
   */
  readonly partitions?: Partitioning;
  /**
   * The log that holds the messages. Those that it has lost do not wait.
   * @defaultValue None.
   */
  readonly topic?: Topic;
  /**
   * The remedy for a growing lag.
   * @defaultValue More capacity.
   */
  readonly overloadAdvice?: string;
}

/** The options of `consumerLag`. */
export interface Subscription extends LagSource {
  /** The nodes of the consumer. Each message goes to one of them. */
  readonly consumers: readonly NodeRef[];
}

const SUBSCRIPTION: OptionFields<Subscription> = {
  from: 'a list of the nodes that store the messages',
  consumers: 'a list of the nodes of the consumer',
  type: true,
  sharedWith: true,
  partitions: true,
  topic: true,
  overloadAdvice: true,
};

interface LagListener {
  /** Called when a message begins or stops to wait. */
  changed?(waiting: number): void;
  /** Called with the number of messages that the log has not yet replicated, and so hides from its consumers. */
  withheld?(count: number): void;
  taken(id: string, storedAt: Micros, consumer: NodeRef): void;
}

/** The most times in a run that a log is searched for the messages that wait. */
const SEARCHES = 32;

/** Returns a function that gives the live map of the times at which the waiting messages were stored, oldest first. */
export function followLag(
  view: RunView,
  subscription: Subscription,
  listener: LagListener,
): () => ReadonlyMap<string, Micros> {
  const { from, consumers, type: wanted, sharedWith = [], topic } = subscription;
  const waiting = new Map<string, Micros>();
  // A retry stores a message again, and a consumer can take one before it is acknowledged.
  const taken = new Set<string>();
  let searchedAt = 0;
  const withoutLost = (): ReadonlyMap<string, Micros> => {
    searchedAt = view.now;
    // With `acks: 0`, a younger message can still be on its way to the log.
    const old = [...waiting].filter(([, storedAt]) => view.now - storedAt > s(0.5));
    const kept = topic !== undefined && old.length > 0 ? idsIn(topic, view) : undefined;
    for (const [id] of old) if (kept?.has(id) === false && waiting.delete(id)) listener.changed?.(waiting.size);
    if (topic !== undefined && old.length > 0) listener.withheld?.(unreplicatedIn(topic, view));
    return waiting;
  };
  // Brokers receive calls even after the load has ended.
  for (const { id } of topic?.brokers ?? [])
    view.observe?.(id, () => {
      if (view.now - searchedAt > view.end / SEARCHES) withoutLost();
    });
  for (const node of from)
    view.observeMessages?.(node, (event, id, type) => {
      if (event !== 'stored' || (wanted ?? type) !== type || taken.has(id) || waiting.has(id)) return;
      waiting.set(id, view.now);
      listener.changed?.(waiting.size);
    });
  for (const node of [...consumers, ...sharedWith])
    view.observeMessages?.(node, (event, id) => {
      if (event !== 'taken' || taken.has(id)) return;
      taken.add(id);
      listener.taken(id, waiting.get(id) ?? view.now, node);
      if (waiting.delete(id)) listener.changed?.(waiting.size);
    });
  return withoutLost;
}

/**
 * Records the lag of a consumer under the names that a queue uses: the gauge `waiting` and the histogram `queue.delay` of its first
 * node. Each node counts the messages that it has `consumed`. Pass it to a scenario's `audits`.
 */
export function consumerLag(subscription: Subscription): Audit {
  const { consumers } = checkOptions(subscription, SUBSCRIPTION, 'consumerLag');
  const scope = consumers[0]?.id ?? '';
  return {
    recordsMetrics: true,
    begin(view) {
      const { metrics } = view;
      const length = metrics.gauge(scope, 'waiting', { series: true });
      const delays = metrics.histogram(scope, 'queue.delay');
      const counters = new Map(consumers.map((node) => [node, metrics.counter(node.id, 'consumed', { series: true })]));
      const progress = new ConsumerProgress(view, subscription);
      const waiting = followLag(view, subscription, {
        changed: (size) => length.set(size),
        withheld: (count) => metrics.gauge(scope, 'withheld').set(count),
        taken(id, storedAt, consumer) {
          progress.taken(id, storedAt);
          delays.record(view.now - storedAt);
          counters.get(consumer)?.add();
        },
      });
      metrics.includeOpenWaits(scope, 'queue.delay', waiting());
      return () => ({ progress: () => progress.finish(waiting()) });
    },
  };
}

/** The options of `consumerDelay`. */
export interface ConsumerDelayOptions extends DelayOptions, Subscription {
  /**
   * The clients whose messages count.
   * @defaultValue All messages count.
   */
  readonly clients?: readonly NodeRef[];
}

const OPTIONS: OptionFields<ConsumerDelayOptions> = { ...DELAY_OPTIONS, ...SUBSCRIPTION, clients: true };

/** Checks an SLO on the time for which messages wait for their consumer. A message that is overdue when the run ends counts as late. */
export function consumerDelay(options: ConsumerDelayOptions): Check {
  const { consumers, clients } = checkOptions(options, OPTIONS, 'consumerDelay');
  const nodes = consumers.map(({ id }) => id);
  const name = nodes[0]?.replace(/\.\d+$/, '');
  const counts = (message: string): boolean => clients?.some(({ id }) => id === clientOfRequest(message)) ?? true;
  const objective = new DelayObjective(options, 'consumerDelay', {
    items: 'messages',
    done: 'delivered',
    place: `for ${name}`,
    nothing: `${name} received no message`,
    nodes,
    overloadAdvice: options.overloadAdvice,
  });
  return {
    ...objective.description,
    begin(view) {
      const delays = new Delays(objective, view);
      const waiting = followLag(view, options, {
        taken: (id, storedAt) => void (counts(id) && delays.record(storedAt, view.now)),
      });
      return {
        finish() {
          for (const [id, storedAt] of waiting()) if (counts(id)) delays.recordUnfinished(storedAt, view.end);
          const verdict = objective.verdict(delays);
          return delays.count + delays.pending === 0 ? { ...verdict, irrelevant: true } : verdict;
        },
      };
    },
  };
}
