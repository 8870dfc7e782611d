/**
 * A work queue with producers and consumers. Variants differ only in whether the broker syncs before it acknowledges.
 */
import {
  constant,
  crash,
  messageQueueDelivery,
  ms,
  s,
  sometimes,
  type Check,
  type Fault,
  type NodeRef,
} from '../../sim/index.ts';
import {
  queueConsumer,
  queueProducer,
  workQueue,
  type ConsumerState,
  type ProducerState,
  type QueueProtocol,
  type QueueState,
  type WorkQueueOptions,
} from '../../models/index.ts';
import { queuedMessages } from '../../design/index.ts';
import { RECOVERABLE_FAULTS, healingNemesis } from './tolerated-faults.ts';
import { someSuccess } from './stateful-checks.ts';
import type { BuildContext } from './variants.ts';

export interface QueueGroup {
  readonly broker: NodeRef<QueueProtocol>;
  readonly producers: readonly NodeRef[];
  readonly consumers: readonly NodeRef[];
}

export interface QueueGroupOptions extends BuildContext {
  readonly fsync: NonNullable<WorkQueueOptions['fsync']>;
  readonly producers: number;
  readonly consumers: number;
}

/** Adds `broker`, producers p1… and consumers w1…. Producers stop four seconds before the end. */
export function queueGroup({
  world,
  fsync,
  producers: publishing,
  consumers: working,
  duration,
}: QueueGroupOptions): QueueGroup {
  // A crash is a power failure: all unsynced data is lost.
  const broker = world.node('broker', { actor: workQueue({ fsync }), disk: { crashKeeps: 'nothing' } });
  const producer = queueProducer({ broker, until: duration - s(4) });
  const consumer = queueConsumer({ broker, idempotent: true, work: constant(ms(12)) });
  const producers = world.refs<Record<never, never>>('p', publishing);
  for (const ref of producers) world.node<ProducerState, Record<never, never>>(ref, { actor: producer });
  const consumers = world.refs<Record<never, never>>('w', working);
  for (const ref of consumers) world.node<ConsumerState, Record<never, never>>(ref, { actor: consumer });
  return { broker, producers, consumers };
}

/** Crashes a consumer so that a backlog builds up, then crashes the broker. */
export function queueGroupFaults({ broker, consumers }: QueueGroup): Fault[] {
  const [w1] = consumers;
  if (w1 === undefined) return [];
  return [crash({ node: w1, at: s(4), for: s(3) }), crash({ node: broker, at: s(5), for: ms(500) })];
}

export const queueGroupChecks = ({ broker }: QueueGroup): readonly Check[] => [
  messageQueueDelivery({ contents: queuedMessages(broker) }),
  sometimes('a backlog builds up', (view) => (view.state<QueueState>(broker)?.ready.length ?? 0) >= 10, {
    roles: ['broker'],
  }),
  someSuccess('a message is processed', 'process', { roles: ['consumer'] }),
];

export const queueGroupNemesis = healingNemesis({
  roles: {
    // All messages are on the broker's only disk, so the broker must restart and its disk must honour fsync.
    broker: RECOVERABLE_FAULTS,
    consumer: RECOVERABLE_FAULTS,
    // Producers stop by their own clocks. With a frozen clock, one would publish until the end and leave messages in
    // flight.
    producer: RECOVERABLE_FAULTS.filter((family) => family !== 'clock'),
  },
  // Consumers that were down since the first fault need this long. They process only 40 % faster than messages arrive,
  // and a message sent over a broken link is redelivered only after its visibility timeout.
  quietAfter: s(7),
});
