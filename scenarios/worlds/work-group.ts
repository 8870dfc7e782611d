/** A work queue whose consumers write to a store. It is used to test slow messages and poison messages. */
import {
  always,
  crash,
  eventually,
  messageOrder,
  messageQueueDelivery,
  ms,
  pause,
  s,
  uniform,
  type Check,
  type Fault,
  type NodeRef,
} from '../../sim/index.ts';
import {
  effectStore,
  queueConsumer,
  queueProducer,
  workQueue,
  type ConsumerOptions,
  type ConsumerState,
  type EffectStoreProtocol,
  type EffectStoreState,
  type ProducerOptions,
  type ProducerState,
  type QueueProtocol,
  type QueueState,
  type WorkQueueOptions,
} from '../../models/index.ts';
import { queuedMessages } from '../../design/index.ts';
import { RECOVERABLE_FAULTS, healingNemesis, recoverable } from './tolerated-faults.ts';
import { someSuccess } from './stateful-checks.ts';
import type { BuildContext } from './variants.ts';

type Nothing = Record<never, never>;

export interface WorkGroup {
  readonly broker: NodeRef<QueueProtocol>;
  readonly store: NodeRef<EffectStoreProtocol>;
  readonly consumers: readonly NodeRef[];
}

export interface WorkGroupOptions extends BuildContext {
  readonly queue: WorkQueueOptions;
  readonly producer?: Partial<ProducerOptions>;
  readonly consumer: Partial<ConsumerOptions>;
}

/** Adds `broker`, `store`, producers p1 and p2, and consumers w1…w3. Producers stop four seconds before the end. */
export function workGroup({ world, duration, queue, producer = {}, consumer }: WorkGroupOptions): WorkGroup {
  const broker: NodeRef<QueueProtocol> = world.node('broker', { actor: workQueue(queue) });
  const store: NodeRef<EffectStoreProtocol> = world.node('store', { actor: effectStore() });
  const publishing = queueProducer({
    broker,
    every: uniform(ms(40), ms(120)),
    until: duration - s(4),
    ...producer,
  });
  for (const ref of world.refs<Nothing>('p', 2)) world.node<ProducerState, Nothing>(ref, { actor: publishing });
  const working = queueConsumer({ broker, store, concurrency: 2, ...consumer });
  const consumers = world.refs<Nothing>('w', 3);
  for (const ref of consumers) world.node<ConsumerState, Nothing>(ref, { actor: working });
  return { broker, store, consumers };
}

/** Options for eight message groups, with some poison messages that always fail. */
export const GROUPED = {
  queue: { visibilityTimeout: ms(300) },
  producer: { groups: ['g1', 'g2', 'g3', 'g4', 'g5', 'g6', 'g7', 'g8'] },
  consumer: { work: uniform(ms(5), ms(25)), poison: 0.03, idempotent: true },
} as const;

/** Pauses one consumer and crashes another while they hold messages. */
export function workGroupFaults({ consumers }: WorkGroup): Fault[] {
  const [w1, w2] = consumers;
  if (w1 === undefined || w2 === undefined) return [];
  return [pause({ node: w1, at: s(3), for: s(1) }), crash({ node: w2, at: s(4), for: s(1) })];
}

export const workGroupChecks = (group: WorkGroup): readonly Check[] => [
  delivered(group, 'open'),
  ...effectChecks(group),
];

const delivered = ({ broker }: WorkGroup, late: 'open' | 'allowed'): Check =>
  messageQueueDelivery({ late, contents: queuedMessages(broker) });

const effectChecks = ({ store }: WorkGroup): readonly Check[] => [
  always(
    'no effect happens twice',
    (view) => {
      const again = view.state<EffectStoreState>(store)?.again ?? [];
      return again.length === 0 || `${again[0]} took effect a second time`;
    },
    { roles: ['store'] },
  ),
  someSuccess('a message is processed', 'process', { roles: ['consumer'] }),
];

/** Checks that each message group makes progress and is processed in order. */
export const orderedGroupChecks = (group: WorkGroup): readonly Check[] => [
  delivered(group, 'allowed'),
  ...effectChecks(group),
  messageOrder({
    orderingKey: ({ client, key }) => `${client} ${key}`,
    deadLettered: (view) => view.state<QueueState>(group.broker)?.dead.map(({ id }) => id) ?? [],
    name: 'a message group preserves order',
  }),
  eventually(
    'the queue empties',
    // In-flight messages do not count, because a consumer in a crash loop always holds some.
    (view) => view.state<QueueState>(group.broker)?.ready.length === 0,
    { within: s(7), roles: ['broker'] },
  ),
];

export const workGroupNemesis = healingNemesis({
  roles: {
    ...recoverable('broker', 'store', 'consumer'),
    // Producers stop by their own clocks.
    producer: RECOVERABLE_FAULTS.filter((family) => family !== 'clock'),
  },
  quietAfter: s(8),
});
