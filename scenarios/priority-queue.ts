/** Urgent messages share a work queue with bulk messages, which pile up while the consumer is down. */
import { always, constant, crash, holds, messageQueueDelivery, ms, s, violates } from '../sim/index.ts';
import type { Check, NodeRef } from '../sim/index.ts';
import { queuedMessages } from '../design/index.ts';
import { queueConsumer, queueProducer, workQueue } from '../models/index.ts';
import type { QueueProtocol, QueueState } from '../models/index.ts';
import { someSuccess } from './worlds/stateful-checks.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';
import { workGroupNemesis } from './worlds/work-group.ts';

const MAX_AHEAD = 5;
const NOT_STUCK = `no urgent message waits behind more than ${MAX_AHEAD} bulk messages`;

/** The ID of a message starts with the name of its producer. */
const isUrgent = ({ id }: { readonly id: string }): boolean => id.startsWith('urgent');

const urgentFirst = (broker: NodeRef): Check =>
  always(
    NOT_STUCK,
    (view) => {
      let ahead = 0;
      for (const message of view.state<QueueState>(broker)?.ready ?? []) {
        if (!isUrgent(message)) ahead++;
        else if (ahead > MAX_AHEAD)
          return { sentence: `${message.id} waits behind ${ahead} bulk messages`, nodes: [broker.id] };
      }
      return true;
    },
    { roles: ['broker'] },
  );

const design = defineVariants({
  tags: ['queues and logs', 'priority queue', 'work queue', 'producer/consumer', 'head-of-line blocking', 'backlog'],
  seed: 'priority-queue',
  duration: s(14),
  recovery: s(2),
  build({ world, duration }, { priorities }: { readonly priorities: boolean }) {
    const actor = workQueue({ priorities, visibilityTimeout: ms(300), maxAttempts: 50 });
    const broker: NodeRef<QueueProtocol> = world.node('broker', { actor });
    const until = duration - s(4);
    world.node('bulk', { actor: queueProducer({ broker, every: constant(ms(80)), until }) });
    world.node('urgent', { actor: queueProducer({ broker, every: constant(ms(700)), priorities: [1], until }) });
    world.node('worker', { actor: queueConsumer({ broker, work: constant(ms(10)) }) });
    return { broker };
  },
  faults: () => [crash({ node: 'worker', at: s(2), for: s(1.5) })],
  checks: ({ broker }) => [
    urgentFirst(broker),
    messageQueueDelivery({ contents: queuedMessages(broker) }),
    someSuccess('a message is processed', 'process', { roles: ['consumer'] }),
  ],
  nemesis: workGroupNemesis,
});

export default linkFixes([
  design({
    name: 'priority-queue-fifo',
    title: 'Urgent messages behind a backlog',
    question: 'Does an urgent message wait behind a backlog when the queue delivers in order of arrival?',
    explanation:
      'Bulk messages pile up while the consumer is down. The queue delivers in order of arrival, so an urgent message joins the end of the backlog and waits for all of it.',
    fixedBy: ['priority-queue'],
    with: { priorities: false },
    expect: violates(NOT_STUCK),
  }),
  design({
    name: 'priority-queue',
    title: 'Priority queue',
    question: 'Does an urgent message overtake a backlog when the queue delivers by priority?',
    explanation:
      'The queue delivers the highest priority first, and uses the order of arrival only within a priority. Urgent messages overtake the backlog, and bulk messages would starve only if urgent ones used all the capacity.',
    with: { priorities: true },
    expect: holds(),
  }),
]);
