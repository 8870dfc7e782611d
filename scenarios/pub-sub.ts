/** Two subscribers read one topic, and one of them is down for a second. */
import { crash, holds, messageQueueDelivery, s, violates } from '../sim/index.ts';
import type { Check, QueueContents, RunView } from '../sim/index.ts';
import { ephemeralSubscriber, leadingReplica, type EphemeralSubscriberState } from '../models/index.ts';
import { logCluster, logClusterChecks, logClusterLimits, type LogCluster } from './worlds/log-cluster.ts';
import { HEALING_PROFILES, RECOVERABLE_FAULTS } from './worlds/tolerated-faults.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const SUBSCRIBER = 'audit1';
const EVERY_MESSAGE = 'the subscriber receives every message';

/** Returns the messages that were published before the subscriber received its first one. It cannot expect those. */
function beforeSubscribing({ operations }: RunView): readonly string[] {
  const first = operations.find(({ f, key }) => f === 'process' && key === SUBSCRIBER)?.invokedAt ?? 0;
  return operations
    .filter(({ f, invokedAt }) => f === 'publish' && invokedAt < first)
    .map(({ input }) => String(input));
}

/** Returns the messages that the subscriber has yet to read. */
function unread(view: RunView, { brokers, partitions }: LogCluster): QueueContents | undefined {
  const positions = view.state<EphemeralSubscriberState>(SUBSCRIBER)?.positions;
  const queued: string[] = [];
  for (const partition of partitions) {
    const log = leadingReplica(view, brokers, partition)?.log;
    if (log === undefined || positions === undefined) return undefined;
    for (const { message } of log.slice(positions[partition] ?? log.length)) queued.push(message.id);
  }
  return { queued, dead: [], finished: beforeSubscribing(view) };
}

const receivesAll = (cluster: LogCluster): Check =>
  messageQueueDelivery({ subscriber: SUBSCRIBER, contents: (view) => unread(view, cluster), name: EVERY_MESSAGE });

const design = defineVariants({
  tags: ['queues and logs', 'publish/subscribe', 'topic', 'durable subscription', 'fan-out', 'Kafka'],
  seed: 'pub-sub',
  duration: s(14),
  recovery: '3250ms',
  build({ world, duration }, { isDurable }: { readonly isDurable: boolean }) {
    const billing = { consumers: 1 };
    const groups = isDurable ? { billing, audit: { consumers: 1, role: 'auditor' } } : { billing };
    const cluster = logCluster({ world, duration, rate: 30, groups });
    const { brokers, partitions } = cluster;
    if (!isDurable) world.node(SUBSCRIBER, { actor: ephemeralSubscriber({ brokers, partitions }) });
    return cluster;
  },
  faults: () => [crash({ node: SUBSCRIBER, at: s(2), for: s(1) })],
  checks: logClusterChecks,
  nemesis: {
    profiles: HEALING_PROFILES,
    limits(cluster) {
      const limits = logClusterLimits(cluster);
      return { ...limits, roles: { ...limits.roles, subscriber: RECOVERABLE_FAULTS } };
    },
  },
});

export default linkFixes([
  design({
    name: 'pub-sub-ephemeral',
    title: 'Publish/subscribe with an ephemeral subscription',
    question: 'Does a subscriber receive the messages that were published to its topic while it was down?',
    explanation:
      'An ephemeral subscription keeps no position: after a restart, the subscriber starts at the end of the topic. It never receives the messages that were published while it was down, although the other subscriber does.',
    fixedBy: ['pub-sub-durable'],
    with: { isDurable: false },
    checks: (cluster) => [receivesAll(cluster), ...logClusterChecks(cluster)],
    expect: violates(EVERY_MESSAGE),
  }),
  design({
    name: 'pub-sub-durable',
    title: 'Publish/subscribe with durable subscriptions',
    question: 'Does every subscriber of a topic receive every message when its position is stored?',
    explanation:
      'The topic retains its messages, and each subscription has its own committed position. A subscriber resumes from there after a restart, so both receive every message, independently of each other and of the publishers.',
    with: { isDurable: true },
    expect: holds(),
  }),
]);
